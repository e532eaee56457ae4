import type { Logger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type ConsulStatus, escapeConsulId, ownTaggedAddresses, type TaggedAddresses } from '../consul-fields.js';
import { BRIDGE_MARK, type BridgeSettings, type Original, type Side, type Write } from './mirror.js';

/** This metadata entry holds a digest of the original. It shows whether a copy is current, even one from an earlier run. */
const DIGEST = `${BRIDGE_MARK}-digest`;
/** Consul's limits for metadata. The number of entries leaves room for the bridge's own two. */
const META = { key: /^[\w-]{1,128}$/, valueBytesMax: 512, entriesMax: 62 };
/** The catalog is read again after this time, because a change of only a node moves neither of the compared indexes. */
const REREAD_MS = 30_000;
const READS_AT_ONCE = 16;

interface ConsulService {
  readonly ID: string;
  readonly Service: string;
  readonly Kind?: string;
  readonly Address: string;
  readonly Port?: number;
  readonly Tags: readonly string[] | null;
  readonly Meta: Readonly<Record<string, string>> | null;
  readonly Weights?: { readonly Passing: number; readonly Warning?: number };
  readonly TaggedAddresses?: TaggedAddresses | null;
  readonly EnableTagOverride?: boolean;
}

interface HealthEntry {
  readonly Node: { readonly Node: string; readonly Address: string };
  readonly Service: ConsulService;
  readonly Checks: readonly { readonly Status: string }[];
}

function originalOf({ Checks, Node, Service }: HealthEntry): Original {
  const problems = Checks.filter(({ Status }) => Status !== 'passing');
  const isWarning = problems.every(({ Status }) => Status === 'warning');
  const address = Service.Address || Node.Address;
  return {
    service: Service.Service,
    id: `${escapeConsulId(Service.ID)}@${escapeConsulId(Node.Node)}`,
    address,
    port: Service.Port === 0 ? undefined : Service.Port,
    tags: Service.Tags ?? [],
    meta: Service.Meta ?? {},
    weight: Service.Weights?.Passing ?? 1,
    extras: {
      taggedAddresses: ownTaggedAddresses(Service.TaggedAddresses ?? {}, address, Service.Port ?? 0),
      warningWeight: Service.Weights?.Warning,
      enableTagOverride: Service.EnableTagOverride === true || undefined,
    },
    status: problems.length === 0 ? 'passing' : isWarning ? 'warning' : 'critical',
  };
}

/** Reads Consul's catalog, and keeps copies at one agent. Their TTL checks make them expire without the bridge. */
export class ConsulSide implements Side {
  readonly name = 'Consul';
  #read: { readonly indexes: string; readonly atMs: number; readonly originals: readonly Original[] } | undefined;
  /** The last report for each copy. */
  readonly #reports = new Map<string, { readonly status: ConsulStatus; readonly atMs: number }>();
  #wasFiltered = false;

  constructor(
    private readonly consul: ConsulClient,
    private readonly bridge: BridgeSettings,
    private readonly clock: HostClock,
    private readonly logger: Logger,
  ) {}

  /**
   * Reads the catalog again when one of two indexes has changed, which together cover all services and checks. A blocking query for each
   * service would exceed Consul's 200 connections per client.
   */
  async originals(): Promise<readonly Original[]> {
    const { consul } = this;
    const checks = await consul.get('health/state/warning');
    const services = await consul.get<object>('catalog/services');
    const [indexes, atMs] = [`${checks.index} ${services.index}`, this.clock.nowMs()];
    if (this.#read?.indexes === indexes && atMs - this.#read.atMs < REREAD_MS) return this.#read.originals;
    const names = Object.keys(services.value).filter((name) => name !== 'consul' && this.bridge.isSelected(name));
    const lists: ConsulList<HealthEntry[]>[] = [];
    const read = (name: string) => consul.get<HealthEntry[]>(`health/service/${encodeURIComponent(name)}`);
    while (names.length > 0) lists.push(...(await Promise.all(names.splice(0, READS_AT_ONCE).map(read))));
    this.#noteFiltering([services, ...lists].some(({ isFiltered }) => isFiltered));
    const originals = lists
      .flatMap(({ value }) => value)
      .filter(({ Service }) => !Service.Kind && Service.Meta?.[BRIDGE_MARK] === undefined)
      .map(originalOf);
    this.#read = { indexes, atMs, originals };
    return originals;
  }

  async plan(originals: readonly Original[]): Promise<Write[]> {
    const { value: present } = await this.consul.get<Record<string, ConsulService>>('agent/services');
    const wanted = new Map(originals.map((each) => [this.#idOf(each), each]));
    for (const id of this.#reports.keys()) if (!wanted.has(id)) this.#reports.delete(id);
    const outdated = Object.values(present).filter((each) => this.#isOwn(each) && !wanted.has(each.ID));
    return [
      ...[...wanted].map(([id, original]) => ({
        what: `copy ${JSON.stringify(id)} to Consul`,
        run: () => this.#copy(id, original, present[id]),
      })),
      ...outdated.map(({ ID }) => ({
        what: `remove ${JSON.stringify(ID)} from Consul`,
        run: () => this.consul.put(`agent/service/deregister/${encodeURIComponent(ID)}`),
      })),
    ];
  }

  /**
   * Logs when ACLs begin or cease to filter the lists. A filtered list looks complete, so the operator would otherwise learn of it only
   * from consumers that miss an instance.
   */
  #noteFiltering(isFiltered: boolean): void {
    if (isFiltered === this.#wasFiltered) return;
    this.#wasFiltered = isFiltered;
    if (!isFiltered) return this.logger('info', "resumed reading all of Consul's instances", {});
    this.logger('warn', "Consul's ACLs hide services or nodes from the bridge, so their instances are not mirrored", {
      remedy: 'give the token in CONSUL_HTTP_TOKEN read access to every node and to the services that it mirrors',
    });
  }

  #idOf({ id, service }: Original): string {
    return `${this.bridge.name}@${escapeConsulId(service)}@${id}`;
  }

  #isOwn({ Meta }: ConsulService): boolean {
    return Meta?.[BRIDGE_MARK] === this.bridge.name;
  }

  async #copy(id: string, original: Original, present: ConsulService | undefined): Promise<void> {
    if (present !== undefined && !this.#isOwn(present)) throw new Error('another service has this id');
    const { status, ...fields } = original;
    const digest = hash('sha256', JSON.stringify([fields, this.bridge.ttlMs])).slice(0, 16);
    if (present?.Meta?.[DIGEST] !== digest) await this.#register(id, original, digest);
    const [last, atMs] = [this.#reports.get(id), this.clock.nowMs()];
    if (last?.status === status && atMs - last.atMs < this.bridge.ttlMs / 3) return;
    await this.consul.put(`agent/check/update/${encodeURIComponent(`service:${id}`)}`, { Status: status });
    this.#reports.set(id, { status, atMs });
  }

  #register(id: string, { address, extras, meta, port, service, status, tags, weight }: Original, digest: string) {
    const { name, ttlMs } = this.bridge;
    const entries = Object.entries(meta)
      .filter(([key, value]) => META.key.test(key) && Buffer.byteLength(value) <= META.valueBytesMax)
      .slice(0, META.entriesMax);
    return this.consul.put('agent/service/register', {
      ID: id,
      Name: service,
      Address: address,
      Port: port,
      Tags: tags,
      Meta: { ...Object.fromEntries(entries), [BRIDGE_MARK]: name, [DIGEST]: digest },
      TaggedAddresses: extras.taggedAddresses,
      EnableTagOverride: extras.enableTagOverride,
      Weights: { Passing: weight, Warning: extras.warningWeight ?? 1 },
      Check: { Name: 'Health in Corral', TTL: `${ttlMs}ms`, Status: status, DeregisterCriticalServiceAfter: '1m' },
    });
  }
}

const TIMEOUT_MS = 10_000;

export interface ConsulAccess {
  readonly url: URL;
  readonly token: string | undefined;
  /** The certificates and the key, in PEM format. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string };
}

interface ConsulList<T> {
  readonly index: string;
  readonly value: T;
  /** Whether Consul's ACLs have removed entries from the list. Consul answers with status 200 in that case too. */
  readonly isFiltered: boolean;
}

/** Sends requests to a Consul agent. Paths are relative to `/v1/`, and any status but 200 is an error. */
export class ConsulClient {
  constructor(
    private readonly access: ConsulAccess,
    private readonly host: {
      readonly clock: HostClock;
      readonly createConnection?: (target: { host: string; port: number }) => Duplex;
    },
  ) {}

  async get<T>(path: string): Promise<ConsulList<T>> {
    const { body, headers } = await this.#send('GET', path);
    // Consul does not tell a caller without a token what it has removed, but it does say that it denies by default.
    const isFiltered = this.access.token
      ? headers['x-consul-results-filtered-by-acls'] === 'true'
      : headers['x-consul-default-acl-policy'] === 'deny';
    return { index: String(headers['x-consul-index']), value: JSON.parse(body) as T, isFiltered };
  }

  async put(path: string, body?: object): Promise<void> {
    await this.#send('PUT', path, body && JSON.stringify(body));
  }

  async #send(method: string, path: string, content?: string): Promise<{ body: string; headers: IncomingHttpHeaders }> {
    const { tls, token, url } = this.access;
    const { clock, createConnection: connect } = this.host;
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(
      `${url.href.replace(/\/$/, '')}/v1/${path}`,
      {
        ...tls,
        method,
        headers: token === undefined ? {} : { 'X-Consul-Token': token },
        createConnection: connect && (() => connect({ host: url.hostname, port: Number(url.port) })),
      },
    );
    const timer = clock.setTimeout(() => request.destroy(new Error(`no answer within ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
    try {
      // An error after the response headers can be ignored here, because it also reaches the reader of the body.
      request.on('error', () => undefined).end(content);
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      const body = await text(response);
      if (response.statusCode === 200) return { body, headers: response.headers };
      throw new Error(`Consul answered ${response.statusCode}: ${JSON.stringify(body.trim().slice(0, 200))}`);
    } finally {
      clock.clearTimeout(timer);
    }
  }
}
