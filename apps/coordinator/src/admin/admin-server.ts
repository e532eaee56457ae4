/** Admin HTTP. Imported only once clients are served, because Nest is slow to load. */
import 'reflect-metadata';
import { guardServer, plainAddress, subjectOf, type TlsIdentity } from '@corral/net';
import { type Audit, ConnectionRoom, errorCodeOf, isForeignWrite, isOwnHost, type Logger } from '@corral/primitives';
import { NestLogger } from '@corral/server-kit';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type IncomingMessage, type Server, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Server as HttpsServer, ServerOptions } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { TLSSocket } from 'node:tls';
import { auditRejected } from '../audit/audit-rejected.js';
import type { CoordinatorConfig } from '../configuration/coordinator-config.js';
import { adminTlsOf } from '../configuration/tls-problems.js';
import type { Coordinator } from '../server/coordinator.js';
import { listenHostOf } from '../server/ports/listen-with-retry.js';
import { openIdentity, rulesOf } from '../server/security/port-tls.js';
import { AdminModule } from './admin.module.js';

const REQUEST_MS_MAX = 10_000;
/** As long as Node lets a path become, so that an unknown command is answered as one. */
const PATH_PART_LENGTH_MAX = 16_384;

/** No route has a schema. Fastify's own compilers would load 150 files of Ajv for nothing. */
const NO_SCHEMAS = {
  compilersFactory: { buildValidator: () => () => () => true, buildSerializer: () => () => JSON.stringify },
};

/** A running admin server. */
export interface AdminServer {
  readonly port: number;
  close(): Promise<void>;
}

/** Listens. `undefined`: the port is taken, and the configuration does not require this one. */
export async function startAdminServer(
  config: CoordinatorConfig,
  coordinator: Coordinator,
  log: Logger,
): Promise<AdminServer | undefined> {
  const identity = config.adminHttpsEnabled ? openIdentity(adminTlsOf(config), 'admin port', log) : undefined;
  const application = await NestFactory.create<NestFastifyApplication>(
    AdminModule.forRoot(coordinator),
    createAdapter(config, coordinator, identity),
    // A client that keeps its connection open does not hold up the stop.
    { logger: new NestLogger(log), bodyParser: false, abortOnError: false, forceCloseConnections: true },
  );
  try {
    const server = application.getHttpServer() as unknown as HttpsServer;
    if (identity !== undefined) guardServer(server, identity, auditRejected(coordinator.audit, 'admin'));
    identity?.onReload((credentials) => server.setSecureContext({ ...rulesOf(adminTlsOf(config)), ...credentials }));
    const close = (): Promise<void> => application.close().finally(() => identity?.close());
    return { port: await listen(application, config), close };
  } catch (error) {
    await application.close();
    identity?.close();
    if (config.adminRequired || errorCodeOf(error) !== 'EADDRINUSE') throw error;
    log('warn', 'failed to open admin pages: the port is taken; admin.serverPort names another', {
      port: config.adminPort,
    });
    return undefined;
  }
}

function createAdapter(
  config: CoordinatorConfig,
  { audit }: Coordinator,
  identity: TlsIdentity | undefined,
): FastifyAdapter {
  const adapter = new FastifyAdapter({
    ...(identity && { https: httpsOptionsOf(config, identity) }),
    schemaController: NO_SCHEMAS as object,
    routerOptions: { caseSensitive: false, ignoreTrailingSlash: true, maxParamLength: PATH_PART_LENGTH_MAX },
    skipMiddie: true,
  });
  const server = adapter.getInstance();
  // No command has a body, so nothing reads one.
  server.removeAllContentTypeParsers();
  server.addContentTypeParser('*', (_request, _body, done) => done(null));
  server.addHook('onRequest', (request, reply, done) => {
    const rejection = rejectionOf(request.raw, config);
    if (rejection === undefined) done();
    else void reply.code(rejection.status).send({ error: rejection.error });
  });
  server.addHook('onResponse', (request, reply, done) => {
    auditAdmin(audit, request.raw, reply.statusCode);
    done();
  });
  return adapter;
}

function httpsOptionsOf(config: CoordinatorConfig, identity: TlsIdentity): ServerOptions {
  const tls = adminTlsOf(config);
  const isRequired = config.adminClientAuthRequired;
  return { ...rulesOf(tls), ...identity.credentials, requestCert: isRequired, rejectUnauthorized: isRequired };
}

async function listen(application: NestFastifyApplication, { adminAddress, adminPort }: CoordinatorConfig) {
  const server: Server = application.getHttpServer();
  keepRoom(server);
  server.requestTimeout = REQUEST_MS_MAX;
  server.headersTimeout = REQUEST_MS_MAX;
  await application.listen(adminPort, listenHostOf(adminAddress) ?? everyAddress());
  return (server.address() as AddressInfo).port;
}

/** Fastify takes no host for `localhost`. `::` takes connections over IPv4 as well. */
function everyAddress(): string {
  const addresses = Object.values(networkInterfaces()).flat();
  return addresses.some((address) => address?.family === 'IPv6') ? '::' : '0.0.0.0';
}

// What keeps strangers from using the admin pages through a browser, and from closing the port with idle connections.

const CONNECTIONS_MAX = 100;

/** Why a request is rejected. */
export interface Rejection {
  readonly status: number;
  readonly error: string;
}

/** Checks the headers that a browser sends; `undefined`: the request may go on. */
export function rejectionOf({ headers, method }: IncomingMessage, config: CoordinatorConfig): Rejection | undefined {
  if (!isOwnHost(headers.host, hostNamesOf(config))) {
    const error = `the server is not called ${headers.host}; admin.hostNames lists the names of its own`;
    return { status: 421, error };
  }
  if (!isForeignWrite(method, headers)) return undefined;
  return { status: 403, error: 'a browser sent this for a page of another origin, which may not change anything' };
}

/** Closes idle connections when there are too many. */
export function keepRoom(server: Server): void {
  const room = new ConnectionRoom<Socket>(CONNECTIONS_MAX);
  // The sockets of an HTTPS server's requests are those after the handshake.
  const event = ('setSecureContext' in server ? 'secureConnection' : 'connection') as 'connection';
  server.on(event, (socket) => {
    socket.once('close', () => room.closed(socket));
    room.opened(socket);
  });
  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    room.requestBegan(socket);
    response.once('close', () => room.requestEnded(socket));
  });
}

/** Members call each other by the names in the configuration. */
function hostNamesOf({ adminHostNames, ensemble }: CoordinatorConfig): readonly string[] {
  const members = ensemble?.members.flatMap(({ addresses }) => addresses.map(({ host }) => host)) ?? [];
  return [...adminHostNames, ...members, hostname()];
}

const REFUSALS: ReadonlySet<number> = new Set([403, 421]);

/** Records a request that changes something, and one that was refused. */
export function auditAdmin(audit: Audit, { method = '', socket, url }: IncomingMessage, status: number): void {
  const isRead = method === 'GET' || method === 'HEAD';
  if (isRead && !REFUSALS.has(status)) return;
  audit({
    port: 'admin',
    principals: principalsOf(socket),
    address: plainAddress(socket.remoteAddress),
    operation: method,
    path: url,
    ...(status < 400 ? { result: 'success' } : { result: 'failure', error: STATUS_CODES[status] }),
  });
}

function principalsOf(socket: Socket): string[] {
  const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
  return certificate === undefined ? [] : [`x509:${subjectOf(certificate.raw)}`];
}
