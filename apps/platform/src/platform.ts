import { KeyRingError } from '@corral/live-config';
import { TlsFilesError } from '@corral/net';
import { describeSystemError, errorCodeOf, formatHost } from '@corral/primitives';
import { LeaseKeeper, SessionlessSubscribers } from '@corral/serving';
import { offLoop } from '@corral/timing';
import type { INestApplication } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { RequestListener, Server } from 'node:http';
import type { Server as HttpsServer } from 'node:https';
import type { Logger } from 'pino';
import type { Host } from './core/host/host.js';
import { SYSTEM_HOST } from './core/host/system-host.js';
import { InitialLoad } from './core/initial-load.js';
import { ConnectionBacklog } from './core/limits/connection-backlog.js';
import { OpenConnections } from './core/limits/open-connections.js';
import { PlatformMetrics } from './core/metrics/platform-metrics.js';
import { PortTls } from './core/security/port-tls.js';
import { TokenFileError } from './core/security/token-store.js';
import type { PlatformConfig } from './core/settings/load-platform-configuration.js';
import { servesDns } from './core/settings/serves-dns.js';
import { createApplication } from './create-application.js';
import { EnsembleAccess } from './features/admin/ensemble-access.js';
import { ProbeGuard } from './features/background/probe-guard.js';
import { LinkSockets } from './features/link/link-sockets.js';
import { RepeatedMessages } from './features/link/repeated-messages.js';
import { type Listeners, SOCKET_LISTENERS } from './listeners.js';
import { PlatformModule } from './platform.module.js';
import type { RunningDns } from './protocols/dns/start-dns.js';
import { connectGrpc } from './transport/grpc/connect-grpc.js';
import { GrpcBindError } from './transport/grpc/grpc-transport.js';
import { trackConnections } from './transport/http/track-connections.js';

/** A request must have sent its headers and body within this time. */
const REQUEST_MS_MAX = 30_000;
const HEADERS_MS_MAX = 10_000;

/** A platform that has started, with the ports that it listens on. */
export interface RunningPlatform {
  readonly httpPort: number;
  /** The gRPC port, or `undefined` if gRPC is off. */
  readonly grpcPort: number | undefined;
  /** The DNS port, or `undefined` if DNS is off. */
  readonly dnsPort: number | undefined;
  /** The port of Consul's API. It is absent if that API is off. */
  readonly consulPort?: number | undefined;
  /** Drains requests, hands leases over, and closes the connection to the ensemble. */
  close(): Promise<void>;
}

/**
 * Starts a platform, which listens once it has loaded the fleet, or after `closedAtStartMsMax`. If the ensemble is unreachable, it listens
 * after five seconds, and answers requests with 503. @throws PlatformStartError
 */
export function startPlatform(settings: PlatformConfig, log: Logger): Promise<RunningPlatform> {
  return startPlatformOn(SYSTEM_HOST, SOCKET_LISTENERS, settings, log);
}

/** Works like `startPlatform`, on the given host and listeners. @throws PlatformStartError */
export async function startPlatformOn(
  host: Host,
  listeners: Listeners,
  settings: PlatformConfig,
  log: Logger,
): Promise<RunningPlatform> {
  try {
    // Loading modules and reading files take real time, in which the clock of a simulated host must stand still.
    const built = await offLoop(build(host, settings, log));
    const { application } = built;
    try {
      const initialized = offLoop(application.init());
      const load = (): Promise<void> => initialized.then(() => loadFleet(application));
      const open = (): Promise<RunningPlatform> => initialized.then(() => offLoop(openPorts(built, listeners, log)));
      const opened = application.get(InitialLoad).run(load, open, settings.closedAtStartMsMax);
      const [running] = await Promise.all([opened, initialized]);
      return running;
    } catch (error) {
      await application.close();
      throw error;
    }
  } catch (error) {
    throw platformStartFailureOf(error, settings);
  }
}

interface BuiltPlatform {
  readonly application: NestFastifyApplication;
  readonly config: PlatformConfig;
  readonly tls: PortTls | undefined;
  readonly createConsulServer: (() => Server) | undefined;
}

async function build(host: Host, settings: PlatformConfig, log: Logger): Promise<BuiltPlatform> {
  const config = await withTracing(settings, log);
  const tls = PortTls.open(config, log);
  const consul = config.consulEnabled ? await (await import('./protocols/consul.module.js')).loadConsul() : undefined;
  const root = PlatformModule.forRoot(config, log, host, consul && [consul.module]);
  const application = await createApplication(root, config, log, tls);
  return {
    application,
    config,
    tls,
    createConsulServer: consul && (() => application.get(consul.ConsulServer).create(tls)),
  };
}

/** Resolves when heartbeats and streams that resume can be answered from memory. */
async function loadFleet(application: INestApplication): Promise<void> {
  if ((await application.get(EnsembleAccess).check()) === 'denied')
    throw new Error('the ensemble denies this platform access');
  await Promise.all([application.get(LeaseKeeper).loaded(), application.get(SessionlessSubscribers).joined()]);
}

async function openPorts(
  { application, config, createConsulServer, tls }: BuiltPlatform,
  listeners: Listeners,
  log: Logger,
): Promise<RunningPlatform> {
  const grpcPort = config.grpcEnabled ? await connectGrpc(application, config, tls, listeners.grpc) : undefined;
  const httpPort = await listenHttp(application, config, listeners);
  useCertificates(application, tls);
  const consulServer = createConsulServer?.();
  const consulPort = consulServer && (await listenConsul(consulServer, application, config, log, listeners));
  const dns = await openDns(application, config, log, listeners);
  const guard = application.get(ProbeGuard);
  for (const port of [httpPort, grpcPort, consulPort, dns?.port]) if (port !== undefined) guard.addOwnPort(port);
  logAddresses(config, { httpPort, grpcPort }, log);
  const close = async (): Promise<void> => {
    await dns?.close();
    await application.close().finally(() => tls?.close());
    await config.tracing?.close();
  };
  return { httpPort, grpcPort, dnsPort: dns?.port, consulPort, close };
}

/** Adds tracing to the configuration. OpenTelemetry is loaded only if an endpoint is set. */
async function withTracing(config: PlatformConfig, log: Logger): Promise<PlatformConfig> {
  const { tracingEndpoint } = config;
  if (tracingEndpoint === undefined) return config;
  const { openTracing } = await import('./transport/tracing/open-tracing.js');
  return { ...config, tracing: openTracing(tracingEndpoint, config, log) };
}

/**
 * Starts DNS, whose code is loaded only if it is on. DNS clients have no tokens, so a token file turns DNS off unless the configuration
 * enables it.
 */
async function openDns(
  application: INestApplication,
  config: PlatformConfig,
  log: Logger,
  listeners: Listeners,
): Promise<RunningDns | undefined> {
  if (!servesDns(config)) return undefined;
  const { startDns } = await import('./protocols/dns/start-dns.js');
  return startDns(application, config, log, listeners.dns);
}

/** Keeps the certificates current, and shows when they expire. */
function useCertificates(application: NestFastifyApplication, tls: PortTls | undefined): void {
  if (tls === undefined) return;
  const server = application.getHttpServer() as unknown as HttpsServer;
  tls.keepCurrent(server);
  tls.guard(server, 'http');
  const help = 'When the first certificate of HTTP and gRPC expires, in seconds since 1970.';
  application.get(PlatformMetrics).gauge('certificate_expiry_seconds', help, () => tls.expiresAtMs / 1000);
}

function listenHttp(
  application: NestFastifyApplication,
  config: PlatformConfig,
  listeners: Listeners,
): Promise<number> {
  const server = application.getHttpServer();
  const [fastify] = server.listeners('request') as [RequestListener];
  // Only Fastify's hooks give a request its span.
  if (config.tracing === undefined)
    server.off('request', fastify).on('request', application.get(RepeatedMessages).before(fastify));
  application.get(LinkSockets).listen(server);
  limitConnections(server, application, config);
  return listeners.http(application, config.httpAddress, config.httpPort);
}

async function listenConsul(
  server: Server,
  application: INestApplication,
  config: PlatformConfig,
  log: Logger,
  listeners: Listeners,
): Promise<number> {
  const host = config.consulAddress ?? config.httpAddress;
  limitConnections(server, application, config);
  const port = await listeners.consul(server, host, config.consulPort).catch((cause: Error) => {
    const remedy = 'platform.consul.port sets another port';
    throw new PlatformStartError(`failed to listen for Consul's API: ${cause.message}; ${remedy}`, { cause });
  });
  log.info(`Consul API at ${formatHost({ host, port })}`);
  return port;
}

function limitConnections(server: Server, application: INestApplication, config: PlatformConfig): void {
  trackConnections(server, config.connectionsMax, application.get(OpenConnections));
  server.on('connection', application.get(ConnectionBacklog).accepted);
  server.requestTimeout = REQUEST_MS_MAX;
  server.headersTimeout = HEADERS_MS_MAX;
}

function logAddresses(
  config: PlatformConfig,
  { httpPort, grpcPort }: { httpPort: number; grpcPort: number | undefined },
  log: Logger,
): void {
  const host = config.httpAddress.includes(':') ? `[${config.httpAddress}]` : config.httpAddress;
  const scheme = config.tlsCertFile === undefined ? 'http' : 'https';
  if (grpcPort !== undefined) log.info(`gRPC at ${config.grpcAddress}:${grpcPort}`);
  if (config.tokenFile === undefined) log.info('authentication is off: every caller has every role');
  // This line is logged last, so a program that waits for it finds all ports open.
  const url = `${scheme}://${host}:${httpPort}`;
  log.info(`platform at ${url}, with its web console; its documentation at ${url}/docs`);
}

/** The platform could not start, for a reason that an operator can fix. */
export class PlatformStartError extends Error {
  override readonly name = 'PlatformStartError';
}

/** Turns what went wrong into a sentence for the person at the terminal; a bug comes back as it is, with its stack. */
export function platformStartFailureOf(error: unknown, config: PlatformConfig): unknown {
  if (!(error instanceof Error) || error instanceof PlatformStartError) return error;
  if (error instanceof TokenFileError || error instanceof TlsFilesError || error instanceof KeyRingError) {
    const cause = error.cause instanceof Error ? `: ${error.cause.message}` : '';
    return new PlatformStartError(error.message + cause, { cause: error });
  }
  if (error.name === 'DnsBindError') return new PlatformStartError(error.message, { cause: error });
  const fault = error instanceof GrpcBindError ? error.fault : error;
  const sentence = describeSystemError(fault, `${config.httpAddress}:${config.httpPort}`);
  if (sentence !== undefined) {
    const setting = error instanceof GrpcBindError ? 'platform.grpc.port' : 'platform.http.port';
    const remedy = errorCodeOf(fault) === 'EADDRINUSE' ? `; ${setting} sets another port` : '';
    return new PlatformStartError(sentence + remedy, { cause: error });
  }
  return error instanceof GrpcBindError ? new PlatformStartError(error.message, { cause: error }) : error;
}
