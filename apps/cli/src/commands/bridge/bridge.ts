import { Option } from '@commander-js/extra-typings';
import { type ConsulAccess, ConsulClient, ConsulSide, CorralSide, Mirror } from '@corral/consul';
import { decodeText } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs } from '../../command-line/parsers.js';
import { CommandFailedError, UsageError } from '../../command.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import { hostLogger } from '../../host/host-logger.js';
import { hostOf } from '../../host/system-host.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { withRegistry } from '../service/with-registry.js';

const INTERVAL_MS = 500;
const TTL_MS = { default: 30_000, min: 3_000, max: 86_400_000 };
const HOLD_MS = { default: 900_000, min: 3_000 };

const DESCRIPTION = `Mirror instances between Corral and Consul until Ctrl-C or SIGTERM, which removes the copies.
It changes only its own copies, and mirrors none. If it dies, they expire.
It reads CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE, CONSUL_CACERT, CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY.`;

const added = (name: string, before: readonly string[] = []): readonly string[] => [...before, name];

/** `corral bridge consul ADDRESS` */
export const bridge: DefineCommand = (group) => {
  viaPlatform(group.command('consul'))
    .summary('mirror instances between Corral and Consul')
    .description(DESCRIPTION)
    .argument('<agent>', 'HOST:PORT or URL of one Consul agent, not of a load balancer')
    .option('--service <name>', 'only this service, or those that match PREFIX*; repeatable', added)
    .addOption(new Option('--only-to <side>', 'mirror in one direction').choices(['corral', 'consul'] as const))
    .option('--name <name>', 'unique among the bridges that run; by default the host name')
    .option('--ttl <duration>', 'how long copies outlast a dead bridge; 30s by default', durationMs)
    .option('--hold <duration>', 'how long copies outlast an unreachable source; 15m by default', durationMs)
    .addHelpText('after', notes({ examples: ['corral bridge consul 127.0.0.1:8500 --service "shop-*"'] }))
    .action(async (agent, options) => {
      const { hold: holdMs = HOLD_MS.default, name = hostname(), onlyTo, service = ['*'] } = options;
      const { ttl: ttlMs = TTL_MS.default } = options;
      if (!/^[\w.-]{1,64}$/.test(name)) throw new UsageError('--name must be 1 to 64 of A-Z a-z 0-9 . _ -');
      if (ttlMs < TTL_MS.min || ttlMs > TTL_MS.max) throw new UsageError('--ttl must be from 3s to 24h');
      if (holdMs < HOLD_MS.min) throw new UsageError('--hold must be at least 3s');
      const isSelected = (each: string): boolean =>
        service.some((wanted) => (wanted.endsWith('*') ? each.startsWith(wanted.slice(0, -1)) : each === wanted));
      const settings = { name, ttlMs, isSelected };
      const host = hostOf(options);
      const client = new ConsulClient(accessTo(agent), host);
      await checkAgent(client, agent);
      await untilStopped(host, (signal) =>
        withRegistry(options, async (registry) => {
          // This first read makes a wrong address or token end the command, instead of being retried forever.
          await registry.services({});
          const { clock } = host;
          const logger = hostLogger(host, 'bridge');
          const corral = new CorralSide(registry, settings, clock, signal);
          const consul = new ConsulSide(client, settings, clock, logger);
          const mirroring = { intervalMs: INTERVAL_MS, holdMs, clock, logger, signal };
          const mirrors = [
            ...(onlyTo === 'consul' ? [] : [new Mirror(consul, corral, mirroring)]),
            ...(onlyTo === 'corral' ? [] : [new Mirror(corral, consul, mirroring)]),
          ];
          await Promise.all(mirrors.map((mirror) => mirror.run()));
        }),
      );
    });
};

function accessTo(agent: string): ConsulAccess {
  const address = agent.includes('://') ? agent : `http://${agent}`;
  if (!/^https?:\/\/[^?#]+$/.test(address) || !URL.canParse(address))
    throw new UsageError(`the agent must be HOST:PORT or a URL, not ${JSON.stringify(agent)}`);
  return {
    url: new URL(address),
    token: fileIn('CONSUL_HTTP_TOKEN_FILE')?.trim() ?? process.env['CONSUL_HTTP_TOKEN'],
    tls: { ca: fileIn('CONSUL_CACERT'), cert: fileIn('CONSUL_CLIENT_CERT'), key: fileIn('CONSUL_CLIENT_KEY') },
  };
}

function fileIn(variable: string): string | undefined {
  const path = process.env[variable];
  try {
    return path ? decodeText(readFileSync(path), path) : undefined;
  } catch (cause) {
    throw new CommandFailedError(`failed to read the file in ${variable}: ${(cause as Error).message}`, { cause });
  }
}

async function checkAgent(client: ConsulClient, agent: string): Promise<void> {
  await client.get('agent/services').catch((cause: Error) => {
    throw new CommandFailedError(`failed to read from the Consul agent at ${agent}: ${cause.message}`, { cause });
  });
  // A failure is ignored, because the token need not be allowed to read `agent/self`.
  const self = await client.get<{ Config?: { Revision?: string } }>('agent/self').catch(() => undefined);
  if (self?.value.Config?.Revision === 'corral')
    throw new UsageError(`${agent} is the Consul port of a Corral platform; name a Consul agent`);
}
