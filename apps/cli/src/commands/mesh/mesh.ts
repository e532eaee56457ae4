import { type Command, Option } from '@commander-js/extra-typings';
import { nearest } from '@corral/primitives';
import { once } from 'node:events';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { listed } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { ensembleNames } from '../../completion/ensemble-names.js';
import { namesServer } from '../../ensemble/connect-options.js';
import { connected, type ConnectionOptions, DEFAULT_SERVER } from '../../ensemble/connection-options.js';
import {
  type BootstrapSettings,
  envoyBootstrap,
  grpcBootstrap,
  grpcNodeBootstrap,
  type InstanceTls,
  rereadablePath,
} from '../../mesh/bootstrap-files.js';
import { hostPort, ipPort, upstreamOf } from '../../mesh/sidecar-flags.js';
import { readTextFile } from '../../read-text-file.js';
import { defineCheck } from './check.js';
import { defineIdentityCommands } from './identity.js';

const DESCRIPTION = `Print the file that Envoy or a program with proxyless gRPC starts with. It then reaches
every service of the registry by its name: through Envoy with the header "Host:
pricing", with gRPC as xds:///pricing. GRPC_XDS_BOOTSTRAP names the file to gRPC.`;

const PRINTERS = { envoy: envoyBootstrap, grpc: grpcBootstrap, 'grpc-node': grpcNodeBootstrap };
const DEFAULT_PLATFORMS = ['127.0.0.1:8182'];

/** `corral mesh bootstrap|certificate|ca` */
export const mesh: DefineCommand = (group) => {
  defineBootstrap(group);
  defineCheck(group);
  defineIdentityCommands(group);
};

function defineBootstrap(group: Command): void {
  connected(group.command('bootstrap'))
    .summary('print the bootstrap file of Envoy or gRPC')
    .description(DESCRIPTION)
    .argument('<service>', 'the service that uses the proxy')
    .addOption(
      new Option('--for <proxy>', 'the kind of client')
        .choices(['envoy', 'grpc', 'grpc-node'] as const)
        .default('envoy'),
    )
    .option('--platform <host:port,...>', `gRPC ports of platforms, by default ${DEFAULT_PLATFORMS.join()}`, listed)
    .option('--namespace <name>', 'namespace of the traffic policies', 'default')
    .option('--zone <zone>', 'availability zone')
    .option('--id <id>', 'unique among all proxies; service and host name by default')
    .option('--listen <host:port>', 'where Envoy listens', '127.0.0.1:15001')
    .option('--ca <file>', "certificate authority of the platforms' TLS")
    .option('--token-file <file>', 'token for the platforms; it becomes part of the output, and Envoy follows the file')
    .option('--identity', "Envoy: get the service's certificate, and call others with mutual TLS")
    .option('--identity-dir <directory>', 'gRPC: the same, with the files of corral mesh certificate')
    .option('--inbound <ip:port>', 'Envoy: accept calls to the service here; implies --identity')
    .option('--app <ip:port>', 'Envoy: where inbound calls are forwarded')
    .addOption(
      new Option('--protocol <name>', 'Envoy: of inbound calls; http by default').choices(['http', 'tcp'] as const),
    )
    .option('--upstream <port=target,...>', 'Envoy: a local TCP port for SERVICE or failover:GROUP', listed)
    .option('--admin <ip:port>', "Envoy's admin interface; it has no authentication")
    .option('--instance-ca <file>', 'gRPC: certificate authority of the instances, for tls policies')
    .option('--certificate <file>', "gRPC: the caller's certificate, for tls policies with certificateFile")
    .option('--key <file>', 'gRPC: the private key of --certificate')
    .addHelpText(
      'after',
      notes({
        examples: [
          'corral mesh bootstrap shop --platform 127.0.0.1:8182,127.0.0.2:8182',
          'corral mesh bootstrap shop --for grpc --zone eu-1',
        ],
      }),
    )
    .action(async (service, options) => {
      const { ca: caFile, id = `${service}-${hostname()}`, listen, namespace, tokenFile, zone } = options;
      const file = PRINTERS[options.for]({
        platforms: (options.platform ?? DEFAULT_PLATFORMS).map((text) => hostPort('--platform', text)),
        listen: hostPort('--listen', listen),
        token: tokenFile === undefined ? undefined : readTextFile(tokenFile).trim(),
        tokenFile: rereadablePath(tokenFile),
        instanceTls: instanceTlsOf(options),
        ...identityOf(options),
        service,
        id,
        namespace,
        zone,
        caFile,
      });
      process.stdout.write(file);
      const similar = await similarService(service, options);
      if (similar === undefined) return;
      console.error(`corral: warning: no service ${service} is registered; did you mean ${similar}?`);
    });
}

interface IdentityOptions {
  readonly for: string;
  readonly identity?: true;
  readonly identityDir?: string;
  readonly inbound?: string;
  readonly app?: string;
  readonly protocol?: 'http' | 'tcp';
  readonly upstream?: readonly string[];
  readonly admin?: string;
}

function identityOf(options: IdentityOptions): Partial<BootstrapSettings> {
  const { admin, app, identity, identityDir, inbound, protocol, upstream } = options;
  if (options.for !== 'envoy') {
    if ((inbound ?? app ?? protocol ?? upstream ?? admin) !== undefined) {
      throw new UsageError('--inbound, --app, --protocol, --upstream and --admin require --for envoy');
    }
    if (identityDir === '' || (identity && identityDir === undefined)) {
      throw new UsageError(
        'gRPC reads its identity from files: give --identity-dir, and run `corral mesh certificate`',
      );
    }
    return { hasIdentity: identityDir !== undefined, identityDirectory: identityDir };
  }
  if (identityDir !== undefined) throw new UsageError('--identity-dir requires --for grpc; for Envoy, use --identity');
  if ((inbound === undefined) !== (app === undefined)) throw new UsageError('give both --inbound and --app');
  if (protocol !== undefined && inbound === undefined) throw new UsageError('--protocol requires --inbound');
  return {
    hasIdentity: identity ?? inbound !== undefined,
    inbound:
      inbound === undefined || app === undefined
        ? undefined
        : { listen: ipPort('--inbound', inbound), app: ipPort('--app', app), protocol: protocol ?? 'http' },
    upstreams: upstream?.map(upstreamOf),
    admin: admin === undefined ? undefined : ipPort('--admin', admin),
  };
}

interface TlsOptions {
  readonly for: string;
  readonly instanceCa?: string;
  readonly certificate?: string;
  readonly key?: string;
}

function instanceTlsOf({ for: reader, instanceCa, certificate, key }: TlsOptions): InstanceTls | undefined {
  if ((instanceCa ?? certificate ?? key) === undefined) return undefined;
  if (reader === 'envoy') {
    throw new UsageError(
      '--instance-ca, --certificate and --key require --for grpc; Envoy reads the files of the tls policy',
    );
  }
  if ((certificate === undefined) !== (key === undefined)) throw new UsageError('give both --certificate and --key');
  if (instanceCa === undefined) throw new UsageError('--certificate requires --instance-ca');
  return { caFile: instanceCa, certificateFile: certificate, keyFile: key };
}

/** The registered service that a name is probably meant for; `undefined` if it is registered itself, or no ensemble answers. */
async function similarService(service: string, options: ConnectionOptions): Promise<string | undefined> {
  // The file may be written where there is no ensemble, and a client would try for seconds.
  if (!namesServer(options) && !(await isDefaultServerUp())) return undefined;
  const services = await ensembleNames.namesBelow('/services', options);
  return services.includes(service) ? undefined : nearest(service, services);
}

async function isDefaultServerUp(): Promise<boolean> {
  const [host, port] = DEFAULT_SERVER.split(':');
  const socket = connect({ host: host!, port: Number(port), timeout: 1000 });
  socket.once('timeout', () => socket.destroy(new Error('no answer')));
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
