import { consulStatusOf } from '@corral/consul';
import type { Registry, ServiceInstance } from '@corral/registry';
import type { DnsFilter } from '@corral/registry/internal';
import { type Endpoint, endpointsOf, isOfferedAt } from '@corral/serving';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import type { Answer, Question } from 'dns-packet';
import { isIP } from 'node:net';
import type { Logger } from 'pino';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import type { AwaitedServices } from '../../features/registry/awaited-services.js';
import type { PlatformCallers } from '../../features/registry/callers/platform-callers.js';
import type { RegistryFeeds } from '../../features/registry/registry-feeds.js';
import type { DnsReply } from './dns-message.js';
import {
  CONSUL_DOMAIN,
  consulEndpointOf,
  type ConsulReading,
  consulReadings,
  type DnsSubject,
  isAtOrBelow,
  isConsulParent,
  type ServiceSubject,
  subjectOf,
} from './dns-name.js';
import type { FollowedGroups } from './followed-groups.js';
import type { HostAddresses } from './host-addresses.js';
import {
  addressRecords,
  chooseInstances,
  type RecordOptions,
  type Records,
  serviceRecords,
} from './service-records.js';

/**
 * A DNS client counts as a caller for this long beyond the TTL, because many clients keep an address, or a connection to it, after it has
 * expired.
 */
const DNS_CACHE_S = 600;

/** The sources in which names are looked up. */
export interface DnsSources {
  readonly registry: Registry;
  readonly services: RegistryFeeds;
  readonly awaited: Pick<AwaitedServices, 'names'>;
  readonly callers: PlatformCallers;
  readonly groups: FollowedGroups;
  readonly hosts: HostAddresses;
  readonly ensemble: Ensemble;
  readonly log: Logger;
}

/** The domain, and how it is served. */
export interface DnsZone {
  readonly domain: string;
  readonly ttlS: number;
  /** The address that the server listens on. */
  readonly address: string;
  /** If this is set, Consul's names are served too. */
  readonly consulDatacenter?: string | undefined;
}

const WATCH_RETRY_MS = 5_000;
/** A longer chain of aliases is taken for a loop. */
const ALIASES_MAX = 8;
const ROLES_BY_TAG = new Map<string | undefined, readonly ('active' | 'standby')[]>([
  [undefined, ['active', 'standby']],
  ['primary', ['active']],
  ['replica', ['standby']],
]);

/** Answers queries for the names in one domain, from the current state of the registry and the failover groups. */
export class DnsAnswers {
  readonly #sources: DnsSources;
  readonly #address: string;
  readonly #domain: string;
  readonly #consulDatacenter: string | undefined;
  readonly #ttlS: number;
  readonly #ownAddresses: readonly string[];
  readonly #random: () => number;
  readonly #closed = new AbortController();
  /** The names of the services, keyed by their lower-case form, because DNS ignores case. */
  #serviceNames: ReadonlyMap<string, string> | undefined;

  constructor(sources: DnsSources, { domain, ttlS, address, consulDatacenter }: DnsZone) {
    this.#consulDatacenter = consulDatacenter;
    this.#sources = sources;
    this.#address = address;
    this.#domain = domain.toLowerCase();
    this.#ttlS = ttlS;
    this.#random = sources.ensemble.client.lifetime.host.random;
    this.#ownAddresses = isIP(address) === 0 || address === '0.0.0.0' || address === '::' ? [] : [address];
    void this.#followServices();
  }

  close(): void {
    this.#closed.abort();
    this.#sources.groups.close();
  }

  /** Whether a name is the domain or below it. */
  covers(name: string): boolean {
    return isAtOrBelow(name, this.#domainOf(name));
  }

  #domainOf(name: string): string {
    return this.#consulDatacenter === undefined || isAtOrBelow(name, this.#domain) ? this.#domain : CONSUL_DOMAIN;
  }

  /** The answer to a question about a name that the domain covers. Never rejects. */
  async answer({ name, type }: Question): Promise<DnsReply> {
    if (this.#serviceNames === undefined) return { rcode: 'server failure' };
    try {
      return await this.#follow(name, type, []);
    } catch {
      // The name's data was never read and the ensemble is unreachable, or its instances have yet to return after a restore.
      return { rcode: 'server failure' };
    }
  }

  /**
   * Resolves a name and follows its aliases, because dnsmasq and the C library do not. Without the addresses of an alias they conclude that
   * the host has none (RFC 2308, section 2.2). `aliases` are the records that have led to `name`, which decides the response code (RFC
   * 6604).
   */
  async #follow(name: string, type: string, aliases: readonly Answer[]): Promise<DnsReply> {
    const options = { name, domain: this.#domainOf(name), ttlS: this.#ttlS };
    const isOwn = this.covers(name);
    const records = isOwn
      ? await this.#ownRecords(type, options)
      : addressRecords(await this.#sources.hosts.find(name, type as 'A' | 'AAAA'), type as 'A' | 'AAAA', options);
    const [alias] = records?.answers ?? [];
    if (alias?.type === 'CNAME' && (type === 'A' || type === 'AAAA')) {
      if (aliases.length === ALIASES_MAX) return { rcode: 'server failure' };
      return this.#follow(alias.data.replace(/\.$/, ''), type, [...aliases, alias]);
    }
    return {
      rcode: records === undefined ? 'no such name' : 'ok',
      isAuthoritative: true,
      isStale: !this.#sources.ensemble.isConnected,
      ...records,
      answers: [...aliases, ...(records?.answers ?? [])],
      authorities: isOwn && alias === undefined ? [this.#authority(options.domain)] : [],
    };
  }

  async #ownRecords(type: string, options: RecordOptions): Promise<Records | undefined> {
    const labels = options.name.toLowerCase().slice(0, -options.domain.length).split('.').filter(Boolean);
    const datacenter = options.domain === CONSUL_DOMAIN ? this.#consulDatacenter : undefined;
    if (datacenter !== undefined && labels.length > 0) {
      const readings = consulReadings(labels, datacenter);
      // Known names are tried first, because looking for a group that is not followed yet requires the ensemble.
      const isKnown = ({ name }: ConsulReading): boolean =>
        this.#serviceNamed(name) !== undefined || this.#sources.groups.isFollowed(name);
      for (const reading of readings.some(isKnown) ? readings.filter(isKnown) : readings) {
        const endpoints = await this.#consulEndpoints(reading, type);
        if (endpoints !== undefined) return endpointRecords(endpoints, type, options);
      }
      if (isConsulParent(labels, datacenter)) return { answers: [] };
    }
    const subject = subjectOf(labels, (lowerCaseName) => this.#serviceNamed(lowerCaseName));
    const records = (await this.#records(subject, type, options)) ?? (await this.#parent(labels));
    // A service without instances has no name in DNS, but the lookup is recorded, so that the alert about its callers goes on.
    if (records === undefined && subject.kind === 'unknown' && labels.at(-1) === 'service')
      this.#sources.callers.sawLookupOfMissing(labels.at(-2)!);
    return records;
  }

  /** Returns the records of a subject, or `undefined` if there is no such name. */
  async #records(subject: DnsSubject, type: string, options: RecordOptions): Promise<Records | undefined> {
    switch (subject.kind) {
      case 'unknown':
        return undefined;
      case 'domain':
        return { answers: options.name.toLowerCase() === options.domain ? this.#apex(type, options.domain) : [] };
      case 'name server':
        return ofType(type, (family) => addressRecords(this.#ownAddresses, family, options));
      case 'address':
        return ofType(type, (family) => addressRecords([subject.address], family, options));
      case 'active':
      case 'standby':
        return this.#group(subject.group, subject.kind, type, options);
      case 'service':
        return this.#service(subject, type, options);
    }
  }

  /** Returns an empty answer if there are names below this one, as there are below a part of a dotted service name. */
  async #parent(labels: readonly string[]): Promise<Records | undefined> {
    const parent = labels.slice(0, -1).join('.');
    const part = labels.at(-1);
    const isParent =
      part === 'service'
        ? [...(this.#serviceNames?.keys() ?? [])].some((service) => isAtOrBelow(service, parent))
        : part === 'failover' &&
          (await this.#sources.groups.some((group) =>
            ['active', 'standby'].some((role) => isAtOrBelow(`_tcp.${role}.${group}`, parent)),
          ));
    return isParent ? { answers: [] } : undefined;
  }

  #apex(type: string, domain: string): Answer[] {
    const nameServer: Answer = { type: 'NS', name: domain, ttl: this.#ttlS, data: `ns.${domain}` };
    return [this.#authority(domain), nameServer].filter((record) => type === 'ANY' || type === record.type);
  }

  #offered(instances: ReadonlyMap<string, ServiceInstance> | undefined): ServiceInstance[] {
    return [...(instances?.values() ?? [])].filter((each) => isOfferedAt(this.#address, each));
  }

  #serviceNamed(lowerCaseName: string): string | undefined {
    return this.#serviceNames?.get(lowerCaseName) ?? this.#sources.awaited.names.get(lowerCaseName);
  }

  /** A resolver keeps its last answer after a failure, but would cache an empty one. */
  #throwIfAwaited(service: string, chosen: readonly ServiceInstance[]): void {
    if (chosen.length === 0 && this.#sources.awaited.names.has(service.toLowerCase()))
      throw new Error(`the instances of ${service} have not returned since the restore`);
  }

  #service(subject: ServiceSubject, type: string, options: RecordOptions): Promise<Records> {
    const { services, ensemble, registry } = this.#sources;
    return services.during(subject.service, ensemble.deadline(), async ({ state }) => {
      const instances = chooseInstances(this.#offered(state?.instances), subject, this.#random, registry.region);
      this.#throwIfAwaited(subject.service, instances);
      // A client can ask for any filter, so only one that has found something is remembered.
      if (state?.instances.size) this.#sawRead(subject.service, instances.length > 0 ? subject : undefined);
      else this.#sources.callers.sawLookupOfMissing(subject.service);
      if (type === 'SRV') return serviceRecords(instances, subject.portName, options);
      if (subject.portName !== undefined) return { answers: [] };
      const addresses = instances.map(({ address }) => address);
      return ofType(type, (family) => addressRecords(addresses, family, options));
    });
  }

  async #group(
    group: string,
    role: 'active' | 'standby',
    type: string,
    options: RecordOptions,
  ): Promise<Records | undefined> {
    const status = await this.#sources.groups.find(group);
    if (status === undefined) return undefined;
    return endpointRecords(this.#rotated(endpointsOf(status, role)), type, options);
  }

  /** Rotates the endpoints by a random offset, because most clients take the first record. */
  #rotated(endpoints: Endpoint[]): Endpoint[] {
    endpoints.push(...endpoints.splice(0, Math.floor(this.#random() * endpoints.length)));
    return endpoints;
  }

  /** Returns the endpoints for one of Consul's names, or `undefined` if neither a service nor a failover group has the name. */
  async #consulEndpoints({ name, tag }: ConsulReading, type: string): Promise<Endpoint[] | undefined> {
    const { ensemble, groups, registry, services } = this.#sources;
    const service = this.#serviceNamed(name);
    const instances =
      service === undefined
        ? undefined
        : await services.during(service, ensemble.deadline(), async ({ state }) => {
            const usable = this.#offered(state?.instances).filter((each) => consulStatusOf(each) !== 'critical');
            const filter = { tags: tag === undefined ? [] : [tag] };
            const chosen = chooseInstances(usable, filter, this.#random, registry.region);
            this.#throwIfAwaited(service, chosen);
            this.#sawRead(service, chosen.length > 0 ? filter : undefined);
            return chosen.map((instance) => consulEndpointOf(instance, type));
          });
    const roles = ROLES_BY_TAG.get(tag) ?? [];
    if (instances !== undefined && (instances.length > 0 || roles.length === 0)) return instances;
    const status = await groups.find(name);
    return status === undefined ? instances : this.#rotated(roles.flatMap((role) => endpointsOf(status, role)));
  }

  #sawRead(service: string, { metadata, tags, version, zone }: DnsFilter = {}): void {
    const { callers } = this.#sources;
    const forMs = (this.#ttlS + DNS_CACHE_S) * 1000;
    callers.sawRead(service, 'dns', 'DNS clients', forMs);
    if (version !== undefined || zone !== undefined || tags?.length || metadata?.length)
      callers.sawFilter(service, 'DNS clients', { dns: { metadata, tags, version, zone } }, forMs);
  }

  /** Returns the SOA record, which tells callers how long they may cache a negative answer. */
  #authority(domain: string): Answer {
    const data = {
      mname: `ns.${domain}`,
      rname: `hostmaster.${domain}`,
      serial: 1,
      refresh: 3_600,
      retry: 600,
      expire: 86_400,
      minimum: this.#ttlS,
    };
    return { type: 'SOA', name: domain, ttl: this.#ttlS, data };
  }

  async #followServices(): Promise<void> {
    const { signal } = this.#closed;
    const { ensemble, log, registry } = this.#sources;
    const retries: RetryPolicy = {
      timers: ensemble.clock.background,
      signal,
      pauseMs: WATCH_RETRY_MS,
      isEndless: true,
      log: (err, retryMs) => log.warn({ err, retryMs }, 'failed to watch the services for DNS'),
    };
    await keepTrying(retries, async () => {
      for await (const { services } of registry.watchServices({ signal })) {
        this.#serviceNames = new Map(services.map((service) => [service.toLowerCase(), service]));
      }
    });
  }
}

function endpointRecords(endpoints: readonly Endpoint[], type: string, options: RecordOptions): Records {
  if (type === 'SRV') return serviceRecords(endpoints, undefined, options);
  const addresses = endpoints.map(({ address }) => address);
  return ofType(type, (family) => addressRecords(addresses, family, options));
}

/** Returns the address records of the family that the type asks for, and none for other types. */
function ofType(type: string, records: (family: 'A' | 'AAAA') => Records): Records {
  if (type === 'A' || type === 'AAAA') return records(type);
  if (type !== 'ANY') return { answers: [] };
  return { answers: [...records('A').answers, ...records('AAAA').answers] };
}
