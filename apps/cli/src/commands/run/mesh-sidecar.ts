/** Implements `corral run --mesh`, which runs Envoy as a companion of the program. */
import { newIncarnation } from '@corral/recipes/internal';
import type { RunSettings } from '@corral/run';
import { INBOUND_LISTENER, OUTBOUND_LISTENER, upstreamListenerName } from '@corral/xds';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { UsageError } from '../../command.js';
import { variablesOf } from '../../ensemble/connection-options.js';
import { hostLogger } from '../../host/host-logger.js';
import { hostOf } from '../../host/system-host.js';
import {
  type BootstrapSettings,
  ENVOY_DRAIN_ARGUMENTS,
  envoyBootstrap,
  type HostPort,
  type Inbound,
  rereadablePath,
  type SocketPath,
} from '../../mesh/bootstrap-files.js';
import { type ListenerPort, type PortWatch, reservePorts } from '../../mesh/free-ports.js';
import { hostPort, ipPort, upstreamOf } from '../../mesh/sidecar-flags.js';
import { bypassOf, findEnvoy, sidecarHealth } from '../../mesh/supervise-sidecar.js';
import { tokenOf } from '../../platform/with-platform.js';
import type { RunFlags } from './run-flags.js';
import { type Place, runOptionsOf } from './run-options.js';

const LOOPBACK = '127.0.0.1';
const INBOUND_PORT = 15_006;
const GRPC_PORT = 8182;
const ID_LENGTH_MAX = 128;
/** This is the limit of macOS. Linux allows four more bytes. */
const SOCKET_PATH_BYTES_MAX = 103;

/** The concurrency is fixed, because Envoy by default starts a worker for each core of the host. */
const ENVOY_ARGUMENTS = [
  '--disable-hot-restart',
  '--concurrency',
  '2',
  '--log-level',
  'warn',
  ...ENVOY_DRAIN_ARGUMENTS,
];

export interface MeshRun {
  readonly flags: RunFlags;
  readonly command: readonly string[];
  readonly place: Place;
  /** The URLs of the platforms. They are absent if the run uses the ensemble. */
  readonly urls: readonly string[] | undefined;
}

/** Calls `run` with settings that start Envoy, and register its port in place of the program's. @throws UsageError, CommandFailedError */
export async function withSidecar(mesh: MeshRun, run: (settings: RunSettings) => Promise<number>): Promise<number> {
  const { command, flags, place } = mesh;
  const { service, zone, ...unregistered } = flags;
  if (service === undefined) throw new UsageError('--mesh requires --service, which is the identity of the program');
  const inbound = inboundOf(flags, place.address);
  // The program is checked at the address where Envoy calls it. A program without a port only makes calls, and is not registered.
  const settings = runOptionsOf(inbound ? flags : unregistered, command, { ...place, address: LOOPBACK });
  const instanceId =
    settings.instance?.id ?? settings.config?.instanceId ?? flags.id ?? `${place.hostname}-${place.pid}`;
  const incarnation = newIncarnation();
  const token = tokenOf(flags);
  const admin = flags.meshAdmin === undefined ? undefined : ipPort('--mesh-admin', flags.meshAdmin);
  const bootstrap: BootstrapSettings = {
    service,
    zone,
    inbound,
    hasIdentity: true,
    id: `${service.slice(0, 24)}-${instanceId}`.replaceAll(/[^\w.-]/g, '-').slice(0, ID_LENGTH_MAX),
    process: { name: instanceId, incarnation, host: place.host ?? place.hostname },
    namespace: flags.meshNamespace ?? 'default',
    configNamespace: settings.config?.namespace,
    platforms: flags.meshPlatform?.map((text) => hostPort('--mesh-platform', text)) ?? platformsOf(mesh.urls),
    listen: ipPort('--mesh-listen', flags.meshListen ?? `${LOOPBACK}:15001`),
    upstreams: flags.upstream?.filter((text) => text.includes('=')).map(upstreamOf),
    token: typeof token === 'function' ? token() : token,
    tokenFile: rereadablePath(flags.tokenFile),
    caFile: undefined,
  };
  checkBootstrap(bootstrap, admin);
  const host = hostOf(flags);
  const logger = hostLogger(host, 'run');
  const envoy = await findEnvoy(flags.envoy ?? (process.env['CORRAL_ENVOY'] || 'envoy'), logger);
  const ports = listenerPortsOf(bootstrap);
  const releasePorts = await reservePorts([...ports, ...(admin ? [{ ...admin, flag: '--mesh-admin' }] : [])]);
  const ended = new AbortController();
  const watch: PortWatch = {
    clock: host.clock,
    connect: ({ host: name, port }, signal) => host.probes.tcpProbe({ host: name, port })(signal),
    signal: ended.signal,
  };
  // Only this user can enter the directory, because the bootstrap file holds the token, and the admin socket has no authentication.
  const directory = mkdtempSync(join(tmpdir(), 'corral-envoy-'));
  try {
    const file = join(directory, 'envoy.yaml');
    const checked = [bootstrap.listen, ...(inbound ? [inbound.listen] : [])];
    const bypass = inbound && !flags.insecure ? bypassOf(inbound) : undefined;
    const sidecar = { admin: admin ?? adminSocketIn(directory), ports, checked, bypass };
    const text = envoyBootstrap({ ...bootstrap, admin: sidecar.admin, ...platformTls(mesh, directory) });
    writeFileSync(file, text, { mode: 0o600 });
    const envoyCommand = [envoy, '--config-path', file, ...ENVOY_ARGUMENTS];
    return await run({
      ...settings,
      incarnation,
      instance: settings.instance && inbound && withSidecarAddress(inbound, settings.instance),
      companions: [{ name: 'envoy', command: envoyCommand, ...sidecarHealth(sidecar, watch) }],
    });
  } finally {
    ended.abort();
    releasePorts();
    rmSync(directory, { recursive: true, force: true });
  }
}

function adminSocketIn(directory: string): SocketPath {
  const path = join(directory, 'admin');
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return { path };
  throw new UsageError(`${path} is too long for a socket; set TMPDIR to a shorter path, or use --mesh-admin`);
}

function inboundOf({ meshPort, meshProtocol, port }: RunFlags, address: string): Inbound | undefined {
  if (port === undefined) {
    if ((meshPort ?? meshProtocol) === undefined) return undefined;
    throw new UsageError('--mesh-port and --mesh-protocol require --port');
  }
  if (isIP(address) === 0)
    throw new UsageError('--mesh requires an IP address for --address: proxies resolve no names');
  const listen = { host: address, port: meshPort ?? INBOUND_PORT };
  if (listen.port < 1 || listen.port > 65_535) throw new UsageError('--mesh-port must be from 1 to 65535');
  return { listen, app: { host: LOOPBACK, port }, protocol: meshProtocol ?? 'http' };
}

/** Rejects an invalid service name and duplicate ports, which Envoy would report only in its log, and retry forever. */
function checkBootstrap(
  { inbound, listen, service, upstreams = [] }: BootstrapSettings,
  admin: HostPort | undefined,
): void {
  if (!/^[A-Za-z0-9][\w.-]*$/.test(service)) {
    throw new UsageError('--mesh requires a --service of A-Z a-z 0-9 . _ - that begins with a letter or digit');
  }
  const local = upstreams.map(({ port }) => ({ host: listen.host, port }));
  const addresses = [listen, admin, inbound?.listen, inbound?.app, ...local].flatMap((each) =>
    each === undefined ? [] : `${each.host}:${each.port}`,
  );
  const twice = addresses.find((address, index) => addresses.indexOf(address) !== index);
  if (twice === undefined) return;
  throw new UsageError(`${twice} is used twice among --port, --mesh-port, --mesh-listen, --mesh-admin and --upstream`);
}

function listenerPortsOf({ inbound, listen, upstreams = [] }: BootstrapSettings): ListenerPort[] {
  return [
    { ...listen, name: OUTBOUND_LISTENER, flag: '--mesh-listen' },
    ...(inbound ? [{ ...inbound.listen, name: INBOUND_LISTENER, flag: '--mesh-port or --address' }] : []),
    ...upstreams.map(({ port }) => ({
      host: listen.host,
      port,
      name: upstreamListenerName({ address: listen.host, port }),
      flag: '--upstream',
    })),
  ];
}

function withSidecarAddress<I extends NonNullable<RunSettings['instance']>>({ app, listen }: Inbound, instance: I): I {
  const metadata = { ...instance.metadata, meshPort: String(listen.port), meshAppPort: String(app.port) };
  return { ...instance, address: listen.host, port: listen.port, metadata };
}

function platformsOf(urls: readonly string[] | undefined): HostPort[] {
  const hosts = (urls ?? [])
    .filter((url) => URL.canParse(url))
    .map((url) => new URL(url).hostname.replace(/^\[|\]$/g, ''));
  return [...new Set(hosts.length === 0 ? [LOOPBACK] : hosts)].map((host) => ({ host, port: GRPC_PORT }));
}

/** Derives the TLS of the gRPC port from the HTTP URLs, because a platform has TLS on both of its ports or on neither. */
function platformTls({ flags, urls }: MeshRun, directory: string): Partial<BootstrapSettings> {
  let caFile = flags.caFile ?? (variablesOf(flags)['CORRAL_CA_FILE'] || undefined);
  if (!(urls === undefined ? caFile !== undefined : urls.some((url) => /^https:/i.test(url)))) return {};
  if (caFile === undefined) {
    caFile = join(directory, 'public-roots.pem');
    writeFileSync(caFile, rootCertificates.join('\n'));
  }
  return { caFile, clientCertificateFile: flags.certFile ?? (variablesOf(flags)['CORRAL_CERT_FILE'] || undefined) };
}
