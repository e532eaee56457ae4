import { formatHost } from '@corral/client/internal';
import { Failover } from '@corral/failover';
import { isLoopback } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { RateLimiter } from '@corral/serving';
import type { INestApplication } from '@nestjs/common';
import type { Logger } from 'pino';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { PlatformCallers } from '../../features/registry/callers/platform-callers.js';
import { RegistryFeeds } from '../../features/registry/registry-feeds.js';
import { DnsAnswers } from './dns-answers.js';
import { DnsForwarder, type Resolver } from './dns-forwarder.js';
import { DnsServer } from './dns-server.js';
import { FollowedGroups } from './followed-groups.js';
import { HostAddresses } from './host-addresses.js';

const PORT_DEFAULT = 8600;
const RESOLVER_PORT_DEFAULT = 53;

/** Gives the server its queries, and resolves with the port. */
export type ListenDns = (server: DnsServer, address: string, port: number) => Promise<number>;

/** DNS that runs. */
export interface RunningDns {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Starts DNS beside an application of the platform. `undefined`: it is off, or its port was not chosen and is taken.
 * @throws DnsBindError
 */
export async function startDns(
  application: INestApplication,
  config: PlatformConfig,
  log: Logger,
  listen: ListenDns,
): Promise<RunningDns | undefined> {
  const ensemble = application.get(Ensemble);
  const metrics = application.get(PlatformMetrics);
  const registry = application.get(Registry);
  const groups = new FollowedGroups(application.get(Failover), ensemble);
  const resolvers = config.dnsResolvers.map(resolverOf);
  const hosts = new HostAddresses(resolvers, config.dnsTtlSeconds, ensemble.clock);
  const consulDatacenter = config.consulEnabled ? config.consulDatacenter : undefined;
  const answers = new DnsAnswers(
    {
      registry,
      services: application.get(RegistryFeeds),
      callers: application.get(PlatformCallers),
      groups,
      hosts,
      ensemble,
      log,
    },
    { domain: config.dnsDomain, ttlS: config.dnsTtlSeconds, address: config.dnsAddress, consulDatacenter },
  );
  const limiter = new RateLimiter(config.dnsQueriesPerSecondMax);
  const server = new DnsServer({
    answers,
    forwarder: new DnsForwarder(resolvers),
    isAllowed: (address) => limiter.take(address, ensemble.clock.nowMs()) === 0,
    onAnswer: (transport, rcode) => metrics.dnsQuery(transport, rcode),
  });
  const { dnsAddress, dnsPort = PORT_DEFAULT } = config;
  const place = formatHost({ host: dnsAddress, port: dnsPort });
  try {
    const port = await listen(server, dnsAddress, dnsPort);
    log.info(`DNS at ${place.replace(/\d+$/, `${port}`)} for names below ${config.dnsDomain}`);
    if (!isLoopback(dnsAddress))
      log.warn({ address: dnsAddress }, 'DNS has no authentication: every host that reaches it can look up instances');
    return { port, close: () => server.close().finally(() => answers.close()) };
  } catch (cause) {
    answers.close();
    if (config.dnsPort !== undefined || config.dnsEnabled === true) throw new DnsBindError(place, { cause });
    log.warn(
      { address: place, err: (cause as Error).message },
      'DNS is off: its port is taken; platform.dns.port chooses another',
    );
    return undefined;
  }
}

/** The port of DNS cannot be had. */
export class DnsBindError extends Error {
  override readonly name = 'DnsBindError';

  constructor(place: string, options: { readonly cause: unknown }) {
    super(`failed to listen for DNS at ${place}: ${(options.cause as Error).message}`, options);
  }
}

/** `10.0.0.2`, `10.0.0.2:5353`, `[fd00::2]:53` */
function resolverOf(text: string): Resolver {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? [];
  return { host: bracketed ?? plain ?? text, port: port === undefined ? RESOLVER_PORT_DEFAULT : Number(port) };
}
