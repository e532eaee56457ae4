import type { CallerReportDto } from '@corral/api/internal';
import { ownHostAddresses } from '@corral/recipes/internal';
import { type CallEdge, Registry } from '@corral/registry';
import {
  type CallerAnswer,
  type CallerQuestion,
  type CallerRelay,
  type CallerRow,
  type CallerUsage,
  type InstanceSelector,
  NO_ANSWER,
  sumEdges,
  usageOf,
} from '@corral/registry/internal';
import { HostClock } from '@corral/timing';
import type { ProxyCaller } from '@corral/xds';
import { Inject, Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { PLATFORM_CONFIG } from '../../../core/core.tokens.js';
import type { PlatformConfig } from '../../../core/settings/load-platform-configuration.js';
import { servesDns } from '../../../core/settings/serves-dns.js';
import { ServiceHistories } from '../history/service-histories.js';
import { CallerReports, type StoredReport, weightOf } from './caller-reports.js';
import type { StreamCaller } from './stream-caller.js';

/** How long a client counts as a caller after it has read the instances. */
const READ_MS = 60_000;
/**
 * A caller stays listed for this long after its stream or platform has ended, because it may be reconnecting to another platform, and still
 * uses the instances that it had.
 */
const RECONNECT_MS = 5000;
const SERVICES_MAX = 20_000;
const READERS_MAX = 20;
const READ_USAGES_MAX = 50;
const REPORTS_MAX = 100_000;

interface TrackedCallers {
  readonly streams: Set<StreamCaller>;
  /** The clients without an open stream that may still use what they have read, by name. */
  readonly readers: Map<string, { readonly kind: CallerRow['kind']; untilMs: number }>;
  /** The filters that the `readers` have used, by selector. */
  readonly readUsages: Map<string, { readonly usage: CallerUsage; readonly untilMs: number }>;
}

/** Tracks the callers that this platform serves. A stream costs one entry, and a change of instances costs nothing. */
@Injectable()
export class PlatformCallers implements CallerRelay, OnApplicationShutdown {
  readonly #services = new Map<string, TrackedCallers>();
  /** Each of these functions adds the streams and reports of a service that nobody has asked for yet. */
  readonly #sources = new Map<string, () => void>();
  readonly #proxies = new Set<ProxyCaller>();
  readonly #stopSweeping: () => void;
  /** The TTL of this platform's DNS answers; 0 if it serves none. */
  readonly #dnsTtlMs: number;
  /**
   * Until this time, clients may still cache DNS answers of a platform that has stopped. That platform's TTL is assumed to equal this
   * one's.
   */
  #foreignAnswersUntilMs = -Infinity;
  readonly #reports = new CallerReports(REPORTS_MAX);
  #gap = { reason: '', untilMs: -Infinity };

  constructor(
    { localCallers, membership }: Registry,
    private readonly clock: HostClock,
    @Inject(PLATFORM_CONFIG) config: PlatformConfig,
    private readonly histories: ServiceHistories,
  ) {
    this.#dnsTtlMs = servesDns(config) ? config.dnsTtlSeconds * 1000 : 0;
    localCallers.relayFor(this, {
      dnsTtlMs: this.#dnsTtlMs,
      address: ['0.0.0.0', '::'].includes(config.httpAddress) ? undefined : config.httpAddress,
      hostAddresses: ownHostAddresses(),
    });
    this.#stopSweeping = clock.background.every(READ_MS, () => this.#sweep());
    membership.onChange(() => {
      this.#foreignAnswersUntilMs = clock.nowMs() + this.#dnsTtlMs;
      this.#reportGapFor(RECONNECT_MS, 'a platform has just started or stopped, and callers may be reconnecting');
    });
  }

  /** Lists the caller until the returned function is called, and for a while after its last request. */
  addStream(service: string, caller: StreamCaller): (absentMs?: number) => void {
    const { kind, name } = caller;
    if (kind === 'observer') return () => undefined;
    const { readers, streams } = this.#of(service);
    streams.add(caller);
    if (caller.key !== undefined) readers.delete(name);
    return (absentMs = 0) => {
      streams.delete(caller);
      if (absentMs < RECONNECT_MS) this.sawRead(service, kind, name, kind === 'poll' ? READ_MS : RECONNECT_MS);
    };
  }

  /** Calls `introduce` before the callers of the service are listed, until the returned function is called. */
  addSource(service: string, introduce: () => void): () => void {
    this.#sources.set(service, introduce);
    return () => this.#sources.delete(service);
  }

  addProxy(proxy: ProxyCaller): () => void {
    this.#proxies.add(proxy);
    return () => {
      this.#proxies.delete(proxy);
      this.#reportGapFor(RECONNECT_MS, 'a proxy has just disconnected, and may be reconnecting');
    };
  }

  /** Records that a client has read the instances. Such a client cannot confirm a drain. */
  sawRead(service: string, kind: CallerRow['kind'], name: string, forMs = READ_MS): void {
    if (this.#services.size >= SERVICES_MAX && !this.#services.has(service)) {
      return this.#reportGapFor(forMs, 'clients read more services than a platform keeps track of');
    }
    const { readers } = this.#of(service);
    // DNS clients share one entry, which must keep its kind: a drain waits for their TTL.
    const key = kind === 'dns' || readers.size < READERS_MAX || readers.has(name) ? name : 'further clients';
    const untilMs = this.clock.nowMs() + forMs;
    const known = readers.get(key);
    if (known === undefined) readers.set(key, { kind, untilMs });
    else known.untilMs = Math.max(known.untilMs, untilMs);
  }

  /**
   * Records that a DNS client has asked for a service without instances. Anyone can ask for any name, so such names may fill only half of
   * the table, which leaves room for the real services.
   */
  sawLookupOfMissing(service: string): void {
    if (this.#services.size < SERVICES_MAX / 2 || this.#services.has(service))
      this.sawRead(service, 'dns', 'DNS clients');
  }

  /** Records that a client which `sawRead` has listed has read only some of the instances. */
  sawFilter(service: string, name: string, selector: InstanceSelector, forMs = READ_MS): void {
    const [usage] = usageOf(name, selector);
    const readUsages = this.#services.get(service)?.readUsages;
    if (usage === undefined || readUsages === undefined) return;
    const key = JSON.stringify(selector);
    if (readUsages.size < READ_USAGES_MAX || readUsages.has(key))
      readUsages.set(key, { usage, untilMs: this.clock.nowMs() + forMs });
  }

  /** @throws ProblemError */
  report(service: string, owner: string, key: string, report: CallerReportDto): StoredReport {
    const stored = { ...report, service, owner, key, untilMs: this.clock.nowMs() + READ_MS };
    this.#reports.add(stored);
    return stored;
  }

  /** Repeats a report in place, because a copy for each message would live long enough to burden the garbage collector. */
  renew(report: StoredReport, sequence: number): boolean {
    return this.#reports.renew(report, sequence, this.clock.nowMs() + READ_MS);
  }

  callersOf(service: string, question: CallerQuestion): CallerAnswer {
    this.#sources.get(service)?.();
    const { readers = [], streams = [] } = this.#services.get(service) ?? {};
    const nowMs = this.clock.nowMs();
    const rows = [...this.#proxies].flatMap((proxy) => proxy.describe(service, question) ?? []);
    const serviceOf = this.#serviceFinder();
    for (const { kind, selector: _selector, ...caller } of streams) {
      const confirms = caller.key !== undefined;
      if (kind !== 'observer')
        rows.push({
          ...caller,
          // A drain asks many times a second, and needs no names.
          service: question.ids.length === 0 ? serviceOf(caller) : caller.service,
          kind,
          confirms,
          hasReleased: false,
          revision: confirms ? undefined : question.revision,
        });
    }
    const listed = new Set(rows.map(({ name }) => name));
    // Consul's names ignore case, so the readers of the lower-case name count too.
    const folded = this.#services.get(service.toLowerCase())?.readers ?? [];
    for (const [name, { kind, untilMs }] of new Map([...folded, ...readers])) {
      if (untilMs <= nowMs || listed.has(name)) continue;
      const dnsTtlMs = kind === 'dns' ? this.#dnsTtlMs : undefined;
      rows.push({ name, kind, dnsTtlMs, confirms: false, hasReleased: false });
    }
    const evidence = this.#reports
      .of(service)
      .map(({ confirms = true, hasEnded, key, released = [], revision, sequence, setAside }) => ({
        setAside,
        key,
        sequence,
        hasEnded,
        revision,
        confirms,
        hasReleased: question.ids.every((id) => released.includes(id)),
      }));
    const gaps = this.#gap.untilMs > nowMs ? [this.#gap.reason] : [];
    const cacheMs = Math.max(0, Math.ceil(this.#foreignAnswersUntilMs - nowMs));
    const usages = question.ids.length === 0 ? this.#usagesOf(service) : undefined;
    return { ...NO_ANSWER, rows, evidence, gaps, cacheMs, usages };
  }

  #usagesOf(service: string): CallerUsage[] {
    const { readUsages = [], streams = [] } = this.#services.get(service) ?? {};
    const folded = this.#services.get(service.toLowerCase())?.readUsages ?? [];
    const nowMs = this.clock.nowMs();
    return [
      ...[...this.#proxies].flatMap((proxy) => proxy.usages(service)),
      ...[...streams].flatMap(({ name, selector }) => usageOf(name, selector)),
      ...[...new Map([...folded, ...readUsages])].flatMap(([, { untilMs, usage }]) => (untilMs > nowMs ? usage : [])),
    ];
  }

  edges(): CallEdge[] {
    for (const introduce of this.#sources.values()) introduce();
    const nowMs = this.clock.nowMs();
    const edges = [...this.#proxies].flatMap((proxy) => proxy.edges());
    const serviceOf = this.#serviceFinder();
    for (const [to, { readers, streams }] of this.#services) {
      const failing = this.#failingKeysOf(to);
      for (const caller of streams)
        edges.push({ from: serviceOf(caller), to, callers: 1, failing: Number(failing.has(caller.key)) });
      for (const { untilMs } of readers.values()) if (untilMs > nowMs) edges.push({ to, callers: 1 });
    }
    return sumEdges(edges);
  }

  #failingKeysOf(service: string): Set<string | undefined> {
    const wallClockMs = this.clock.wallClockMs();
    const reports = this.#reports.of(service).filter(({ failingUntilMs = 0 }) => failingUntilMs > wallClockMs);
    return new Set(reports.map(({ key }) => key));
  }

  onApplicationShutdown(): void {
    this.#stopSweeping();
  }

  /** A process may begin to call before it registers, so one that has named no service belongs to that of its instance. */
  #serviceFinder(): (caller: Pick<StreamCaller, 'incarnation' | 'service'>) => string | undefined {
    let services: Map<string | undefined, string> | undefined;
    return ({ incarnation, service }) => {
      if (service !== undefined || incarnation === undefined) return service;
      services ??= new Map([...this.histories.instances()].map((each) => [each.incarnation, each.service]));
      return services.get(incarnation);
    };
  }

  #of(service: string): TrackedCallers {
    let tracked = this.#services.get(service);
    if (tracked === undefined)
      this.#services.set(service, (tracked = { streams: new Set(), readers: new Map(), readUsages: new Map() }));
    return tracked;
  }

  #reportGapFor(ms: number, reason: string): void {
    this.#gap = { reason, untilMs: Math.max(this.#gap.untilMs, this.clock.nowMs() + ms) };
  }

  #sweep(): void {
    const nowMs = this.clock.nowMs();
    const open = new Set<string>();
    for (const [service, { readers, readUsages, streams }] of this.#services) {
      for (const [key, { untilMs }] of readUsages) if (untilMs <= nowMs) readUsages.delete(key);
      for (const [name, { untilMs }] of readers) if (untilMs <= nowMs) readers.delete(name);
      for (const { key } of streams) if (key !== undefined) open.add(`${service}/${key}`);
      if (readers.size + streams.size === 0) this.#services.delete(service);
    }
    // A caller keeps repeating a report that names released instances. If the repeats have stopped, the report was replaced at another
    // platform.
    this.#reports.removeWhere(
      (report) => report.untilMs <= nowMs && !(open.has(`${report.service}/${report.key}`) && weightOf(report) === 1),
    );
  }
}
