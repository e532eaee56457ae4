import { formatHost } from '@corral/primitives';
import type { ProcessIdentity } from '@corral/recipes';
import { statSync } from 'node:fs';
import { isIPv4, isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { stringify } from 'yaml';
import { UsageError } from '../command.js';
import { CERTIFICATE_FILES } from './certificate-file-names.js';

/** A host with a port. */
export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** A Unix socket. */
export interface SocketPath {
  readonly path: string;
}

/** What a bootstrap file says: where the platforms are, and who the proxy is. */
export interface BootstrapSettings {
  /** Any of them will do; gRPC takes the first that it reaches. */
  readonly platforms: readonly HostPort[];
  readonly id: string;
  /** The service that the proxy or program belongs to. */
  readonly service: string;
  /** The process that a sidecar belongs to. */
  readonly process?: Pick<ProcessIdentity, 'host' | 'incarnation' | 'name'> | undefined;
  readonly namespace: string;
  /** The namespace of the program's configuration, whose instances it calls. */
  readonly configNamespace?: string | undefined;
  readonly zone: string | undefined;
  /** Where Envoy takes the requests of the program beside it. */
  readonly listen: HostPort;
  /** The certificate authority of the platforms; without it connections have no TLS. */
  readonly caFile: string | undefined;
  /** Envoy's certificate and key in one file, for platforms that require one. */
  readonly clientCertificateFile?: string | undefined;
  readonly token: string | undefined;
  /** An absolute path. Where Envoy can read it, its token replaces `token`. */
  readonly tokenFile?: string | undefined;
  /** What proxyless gRPC uses for a `tls` policy, since it reads no files that a policy names. */
  readonly instanceTls?: InstanceTls | undefined;
  /** Whether it has a SPIFFE identity, and uses mutual TLS. */
  readonly hasIdentity?: boolean | undefined;
  /** Where proxyless gRPC finds the files of `corral mesh certificate`. */
  readonly identityDirectory?: string | undefined;
  readonly inbound?: Inbound | undefined;
  readonly upstreams?: readonly Upstream[] | undefined;
  /** Envoy's admin interface, which has no authentication. */
  readonly admin?: HostPort | SocketPath | undefined;
}

/** Where Envoy accepts calls for the program beside it, and where it forwards them. */
export interface Inbound {
  readonly listen: HostPort;
  readonly app: HostPort;
  readonly protocol: 'http' | 'tcp';
}

/** A local TCP port that leads to a service, or to the active of a failover group. */
export type Upstream = { readonly port: number } & ({ readonly service: string } | { readonly failover: string });

/** The certificate authority of the called instances, and the caller's own certificate for mutual TLS. */
export interface InstanceTls {
  readonly caFile: string;
  readonly certificateFile: string | undefined;
  readonly keyFile: string | undefined;
}

const PLATFORM = 'corral';
const HTTP_OPTIONS = 'envoy.extensions.upstreams.http.v3.HttpProtocolOptions';
const TLS_CONTEXT = 'envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext';

/** By default, an Envoy would take up to 30 s to come back to a platform that was restarted. */
const RETRIES = { retry_back_off: { base_interval: '0.5s', max_interval: '5s' } };

/** By default, Envoy keeps the connections of a replaced listener, such as those to a former active, for ten minutes. */
export const ENVOY_DRAIN_ARGUMENTS = ['--drain-time-s', '5', '--drain-strategy', 'immediate'];

const SERVER_LISTENER = 'grpc/server?xds.resource.listening_address=%s';
/** Well below the half of the shortest lifetime, at which a certificate is renewed. */
const IDENTITY_REFRESH = '2s';

/** The bootstrap file of Envoy, as YAML. */
export function envoyBootstrap(settings: BootstrapSettings): string {
  const { admin, caFile, inbound, listen, platforms, token, tokenFile, upstreams } = settings;
  const fromPlatform = { ads: {}, resource_api_version: 'V3' };
  const service = {
    envoy_grpc: { cluster_name: PLATFORM, retry_policy: RETRIES },
    ...(token && { initial_metadata: [bearer(token)] }),
  };
  const file = {
    node: nodeOf(settings, {
      listenAddress: listen.host,
      listenPort: listen.port,
      listenExclusive: true,
      inbound: inbound && inboundOf(inbound),
      upstreams,
      process: settings.process,
      configNamespace: settings.configNamespace,
    }),
    admin: admin && { address: 'path' in admin ? { pipe: admin } : socketAddress(admin) },
    dynamic_resources: {
      ads_config: { api_type: 'DELTA_GRPC', transport_api_version: 'V3', grpc_services: [service] },
      cds_config: fromPlatform,
      lds_config: fromPlatform,
    },
    static_resources: {
      clusters: [
        {
          name: PLATFORM,
          type: 'STRICT_DNS',
          // By default Envoy ignores the IPv4 addresses of a name that also has an IPv6 address, such as localhost.
          dns_lookup_family: 'ALL',
          connect_timeout: '5s',
          load_assignment: {
            cluster_name: PLATFORM,
            endpoints: [
              { lb_endpoints: platforms.map((platform) => ({ endpoint: { address: socketAddress(platform) } })) },
            ],
          },
          typed_extension_protocol_options: {
            [HTTP_OPTIONS]: {
              '@type': `type.googleapis.com/${HTTP_OPTIONS}`,
              // A platform that vanished without a word is noticed.
              explicit_http_config: {
                http2_protocol_options: { connection_keepalive: { interval: '10s', timeout: '5s' } },
              },
              http_filters: tokenFile && tokenFilters(tokenFile),
            },
          },
          ...(caFile && { transport_socket: tlsTo(settings, caFile) }),
        },
      ],
    },
  };
  const mustDrain = upstreams !== undefined || inbound !== undefined;
  const advice = mustDrain ? `# Start Envoy with: ${ENVOY_DRAIN_ARGUMENTS.join(' ')}\n` : '';
  return advice + stringify(file, { aliasDuplicateObjects: false });
}

/** The file that `GRPC_XDS_BOOTSTRAP` names for proxyless gRPC, as JSON. */
export function grpcBootstrap(settings: BootstrapSettings): string {
  return grpcFile(settings, settings.platforms.map(formatHost));
}

/** The same for gRPC for Node, which knows one server only, but tries all addresses of it. @throws UsageError for several host names */
export function grpcNodeBootstrap(settings: BootstrapSettings): string {
  const { platforms } = settings;
  if (platforms.length === 1) return grpcBootstrap(settings);
  const scheme = platforms.every(({ host }) => isIPv4(host)) ? 'ipv4' : 'ipv6';
  if (scheme === 'ipv6' && !platforms.every(({ host }) => isIPv6(host))) {
    throw new UsageError(
      '--platform: gRPC for Node takes several IPv4 or several IPv6 addresses, or one host name with the addresses of all platforms',
    );
  }
  return grpcFile(settings, [`${scheme}:${platforms.map(formatHost).join()}`]);
}

function grpcFile(settings: BootstrapSettings, targets: readonly string[]): string {
  const { caFile, identityDirectory, instanceTls, token } = settings;
  const credentials = caFile ? { type: 'tls', config: { ca_certificate_file: caFile } } : { type: 'insecure' };
  const servers = targets.map((target) => ({
    server_uri: target,
    channel_creds: [credentials],
    server_features: ['xds_v3'],
  }));
  // gRPC has no place for a header here, so the platform takes the token from the metadata.
  const node = nodeOf(settings, token ? { authorization: bearer(token).value } : {});
  const providers = {
    default: instanceTls && certificateProvider(instanceTls, '60s'),
    'corral-identity': identityDirectory && certificateProvider(identityFiles(identityDirectory), IDENTITY_REFRESH),
  };
  const file = {
    xds_servers: servers,
    node,
    certificate_providers: (instanceTls ?? identityDirectory) && providers,
    server_listener_resource_name_template: identityDirectory && SERVER_LISTENER,
  };
  return `${JSON.stringify(file, undefined, 2)}\n`;
}

function identityFiles(directory: string): InstanceTls {
  const { bundle, certificate, key } = CERTIFICATE_FILES;
  return {
    caFile: resolve(directory, bundle),
    certificateFile: resolve(directory, certificate),
    keyFile: resolve(directory, key),
  };
}

function inboundOf({ app, listen, protocol }: Inbound): object {
  return { address: listen.host, port: listen.port, appAddress: app.host, appPort: app.port, protocol };
}

function certificateProvider({ caFile, certificateFile, keyFile }: InstanceTls, refresh: string): object {
  const files = { ca_certificate_file: caFile, certificate_file: certificateFile, private_key_file: keyFile };
  return { plugin_name: 'file_watcher', config: { ...files, refresh_interval: refresh } };
}

function nodeOf({ hasIdentity, id, namespace, service, zone }: BootstrapSettings, metadata: object): object {
  // gRPC for Node wants a locality, even if it says nothing.
  return {
    id,
    cluster: service,
    locality: zone ? { zone } : {},
    metadata: { namespace, ...(hasIdentity && { identity: true }), ...metadata },
  };
}

function bearer(token: string): { readonly key: string; readonly value: string } {
  return { key: 'authorization', value: `Bearer ${token}` };
}

function socketAddress({ host, port }: HostPort): object {
  return { socket_address: { address: host, port_value: port } };
}

function tlsTo({ clientCertificateFile, platforms }: BootstrapSettings, caFile: string): object {
  const hosts = [...new Set(platforms.map(({ host }) => host))];
  const validation = {
    trusted_ca: { filename: caFile },
    match_typed_subject_alt_names: hosts.map((host) => ({
      san_type: /^[\d.]+$|:/.test(host) ? 'IP_ADDRESS' : 'DNS',
      matcher: { exact: host },
    })),
  };
  const own = { filename: clientCertificateFile };
  const context = {
    sni: hosts[0],
    common_tls_context: {
      tls_params: { tls_maximum_protocol_version: 'TLSv1_3' },
      validation_context: validation,
      ...(own.filename && { tls_certificates: [{ certificate_chain: own, private_key: own }] }),
    },
  };
  return {
    name: 'envoy.transport_sockets.tls',
    typed_config: { '@type': `type.googleapis.com/${TLS_CONTEXT}`, ...context },
  };
}

const FILTERS = 'type.googleapis.com/envoy.extensions.filters.http';

/** The path at which Envoy can read a token file again, unless it is a pipe or a descriptor of this process. */
export function rereadablePath(file: string | undefined): string | undefined {
  if (file === undefined || /^\/(?:dev\/(?:fd\/|stdin)|proc\/)/.test(resolve(file))) return undefined;
  return statSync(file).isFile() ? resolve(file) : undefined;
}

/**
 * Filters for Envoy's connection to the platforms, which give each new xDS stream the token that the file has then. While the file is
 * missing or empty, the last token stays. A half-written one is rejected, and Envoy tries again.
 */
function tokenFilters(path: string): object[] {
  // Lua escapes bytes in decimal.
  const literal = path.replaceAll(/["\\\p{Cc}]/gu, (character) =>
    Array.from(Buffer.from(character), (byte) => `\\${String(byte).padStart(3, '0')}`).join(''),
  );
  const script = `local token
function envoy_on_request(request)
  local file = io.open("${literal}", "rb")
  if file then
    local found = (file:read("*a") or ""):gsub("[^!-~]", "")
    file:close()
    if found ~= "" then token = found end
  end
  if token then request:headers():replace("authorization", "Bearer " .. token) end
end
`;
  return [
    {
      name: 'token',
      typed_config: { '@type': `${FILTERS}.lua.v3.Lua`, default_source_code: { inline_string: script } },
    },
    { name: 'codec', typed_config: { '@type': `${FILTERS}.upstream_codec.v3.UpstreamCodec` } },
  ];
}
