import { type CallOptions, type Client, ConnectionLossError, SessionExpiredError } from '@corral/client';
import { type EventKind, type EventPage, gapEvent, isOfKind, type TimelineEvent } from '../../contract/events/event.js';
import { EVENT_PATHS } from './event-paths.js';
import { decodeLogHead, type EventBatch, type LogHead, type Segment, segmentsOf, unpackLists } from './log-format.js';

const LIMIT_DEFAULT = 100;
/** Bounds the work for one page when a filter matches little. */
const SCANNED_EVENTS_MAX = 20_000;
const CACHED_EVENTS_MAX = 20_000;
/** Events and segments take their times from different clocks. */
const CLOCK_SKEW_MS_MAX = 600_000;

export interface EventQuery extends EventFilter {
  /** The page begins behind this id, in the direction of `order`. */
  readonly cursor?: number | undefined;
  readonly order?: 'newest' | 'oldest' | undefined;
  readonly limit?: number | undefined;
}

/** The ids that a segment must hold. The span before the first segment has none. */
interface Span {
  readonly name: string | undefined;
  readonly firstId: number;
  readonly lastId: number;
  readonly endedAtMs: number;
}

/**
 * Reads the timeline.
 *
 * @example
 * for await (const { events } of new EventLog(client).follow({ service: 'billing' }, signal)) console.log(events);
 */
export class EventLog {
  readonly #client: Client;
  /** By segment, the least recently used first. */
  readonly #cache = new Map<string, { readonly batches: readonly EventBatch[]; readonly count: number }>();
  #cachedCount = 0;
  #listed: { readonly pzxid: number; readonly segments: readonly Segment[] } | undefined;

  constructor(client: Client) {
    this.#client = client;
  }

  async page(query: EventQuery, call: CallOptions = {}): Promise<EventPage> {
    const { head, isRecording, spans } = await this.#index(call);
    const { lastId } = head;
    const isBackward = query.order === 'newest';
    const { cursor: from = isBackward ? lastId + 1 : 0, limit = LIMIT_DEFAULT, sinceMs = 0 } = query;
    const events: TimelineEvent[] = [];
    const pageTo = (cursor: number, hasMore: boolean): EventPage => ({ events, cursor, hasMore, lastId, isRecording });
    if (!isBackward && from > lastId) {
      const text = `The timeline ends before event ${from}: it was restored or deleted`;
      events.push({ id: lastId, atMs: head.atMs, ...gapEvent(text) });
      return pageTo(lastId, false);
    }
    const isAhead = (id: number): boolean => (isBackward ? id < from : id > from);
    const wanted = spans.filter(
      (span) => (isAhead(span.firstId) || isAhead(span.lastId)) && span.endedAtMs + CLOCK_SKEW_MS_MAX >= sinceMs,
    );
    let scannedCount = 0;
    for (const span of isBackward ? wanted.reverse() : wanted) {
      if (scannedCount >= SCANNED_EVENTS_MAX) return pageTo(isBackward ? span.lastId + 1 : span.firstId - 1, true);
      const batches = await this.#batches(span, call);
      const found = batches.flatMap((batch) => selectEvents(batch, query)).filter(({ id }) => isAhead(id));
      for (const event of isBackward ? found.reverse() : found) {
        if (events.length === limit) return pageTo(events.at(-1)!.id, true);
        events.push(event);
      }
      for (const batch of batches) scannedCount += batch.length;
    }
    return pageTo(isBackward ? 0 : lastId, false);
  }

  /** Pages until the signal aborts; only the first may be empty. Without `cursor` and `sinceMs`, it begins at the end. */
  async *follow(query: Omit<EventQuery, 'order'>, signal?: AbortSignal): AsyncGenerator<EventPage> {
    let cursor = query.cursor ?? (query.sinceMs === undefined ? undefined : 0);
    let isFirst = true;
    for await (const _head of this.#client.watchData(EVENT_PATHS.log, { signal })) {
      for (let hasMore = true; hasMore;) {
        try {
          cursor ??= await this.lastId({ signal });
          const page = await this.page({ ...query, cursor }, { signal });
          ({ cursor, hasMore } = page);
          if (isFirst || page.events.length > 0) yield page;
          isFirst = false;
        } catch (error) {
          if (signal?.aborted === true) return;
          if (!(error instanceof ConnectionLossError || error instanceof SessionExpiredError)) throw error;
        }
      }
    }
  }

  async lastId(call: CallOptions = {}): Promise<number> {
    return (await this.#index(call)).head.lastId;
  }

  async #index(call: CallOptions): Promise<{ head: LogHead; spans: Span[]; isRecording: boolean }> {
    const client = this.#client;
    // A cursor may come from a platform whose member is ahead of this one.
    await client.sync(EVENT_PATHS.log, call);
    const [znode, election] = await Promise.all([
      client.getOrUndefined(EVENT_PATHS.log, call),
      client.exists(EVENT_PATHS.recorder, call),
    ]);
    const head = (znode && decodeLogHead(znode.data)) ?? { lastId: 0, throughZxid: 0, atMs: 0 };
    if (znode !== undefined && znode.stat.pzxid !== this.#listed?.pzxid)
      this.#listed = { pzxid: znode.stat.pzxid, segments: segmentsOf(await client.children(EVENT_PATHS.log, call)) };
    const segments = this.#listed?.segments.filter(({ firstId }) => firstId <= head.lastId) ?? [];
    const spans = [{ name: undefined, firstId: 1 }, ...segments].map(({ firstId, name }, index) => {
      const next = segments[index];
      return {
        name,
        firstId,
        lastId: next ? next.firstId - 1 : head.lastId,
        endedAtMs: next?.createdAtMs ?? head.atMs,
      };
    });
    const isRecording = (election?.numChildren ?? 0) > 0;
    return { head, isRecording, spans: spans.filter(({ firstId, lastId }) => firstId <= lastId) };
  }

  /** With a gap for ids that have expired, or whose segment is damaged. */
  async #batches({ endedAtMs, firstId, lastId, name }: Span, call: CallOptions): Promise<EventBatch[]> {
    const stored = name === undefined ? [] : await this.#read(name, lastId - firstId + 1, call);
    const batches = stored.filter(([first]) => first !== undefined && first.id <= lastId);
    const missingId = (batches.at(-1)?.at(-1)?.id ?? firstId - 1) + 1;
    if (missingId > lastId) return batches;
    const gap = gapEvent(`Events ${missingId} to ${lastId} are no longer stored`);
    return [...batches, [{ id: lastId, atMs: endedAtMs, ...gap }]];
  }

  /** A segment only grows, so a copy with `count` events is valid. */
  async #read(name: string, count: number, call: CallOptions): Promise<readonly EventBatch[]> {
    let entry = this.#cache.get(name);
    if (entry?.count !== count) {
      const znode = await this.#client.getOrUndefined(`${EVENT_PATHS.log}/${name}`, call);
      const batches = znode === undefined ? [] : unpackLists<TimelineEvent>(znode.data);
      entry = { batches, count: batches.reduce((sum, batch) => sum + batch.length, 0) };
    }
    this.#forget(name);
    this.#cache.set(name, entry);
    this.#cachedCount += entry.count;
    while (this.#cachedCount > CACHED_EVENTS_MAX) this.#forget(this.#cache.keys().next().value!);
    return entry.batches;
  }

  #forget(name: string): void {
    this.#cachedCount -= this.#cache.get(name)?.count ?? 0;
    this.#cache.delete(name);
  }
}

/** This many events of one kind in one batch count as a storm, and are summarized. */
export const STORM_EVENTS_MIN = 20;

interface EventFilter {
  readonly sinceMs?: number | undefined;
  /** Also selects the applications and groups of this name, and the defaults of namespaces. */
  readonly service?: string | undefined;
  /** A host name, or the address of an instance. */
  readonly host?: string | undefined;
  /** Kinds or families of kinds. */
  readonly kinds?: readonly string[] | undefined;
  /** Lists the events of a storm instead of its summary. */
  readonly expand?: boolean | undefined;
  /** This filter applies before storms are summarized, so that a summary counts nothing that its reader may not see. */
  readonly mayRead?: ((event: TimelineEvent) => boolean) | undefined;
}

/** Releases, failovers and servers are rare, and each matters, so they are never summarized. */
const STORMS: Partial<Record<EventKind, readonly [noun: string, predicate: string]>> = {
  'instance.registered': ['instances', 'registered'],
  'instance.left': ['instances', 'left'],
  'instance.lost': ['instances', 'were lost'],
  'instance.replaced': ['instances', 'were replaced'],
  'instance.revoked': ['instances', 'were revoked'],
  'instance.gone': ['instances', 'are gone'],
  'instance.draining': ['instances', 'are draining'],
  'instance.down': ['instances', 'were set down'],
  'instance.up': ['instances', 'were set up'],
  'check.failing': ['instances', 'fail their checks'],
  'check.warning': ['instances', 'have a warning'],
  'check.passing': ['instances', 'pass their checks'],
  'check.unknown': ['instances', 'have no check result'],
  'check.flapping': ['instances', 'keep changing'],
  'preservation.started': ['instances', 'are kept by self-preservation'],
  'preservation.ended': ['instances', 'are no longer kept by self-preservation'],
  'release.rejected': ['subscribers', 'rejected a release'],
  'shards.moved': ['assignments', 'changed'],
};

/** The events of a batch that a reader gets. A summary takes the id and the place of its first event. */
function selectEvents(batch: EventBatch, filter: EventFilter): TimelineEvent[] {
  const events = batch.filter((event) => matches(event, filter));
  if (filter.expand === true || events.length < STORM_EVENTS_MIN) return events;
  const byKind = new Map(Object.keys(STORMS).map((kind) => [kind, [] as TimelineEvent[]]));
  for (const event of events) byKind.get(event.kind)?.push(event);
  return events.flatMap((event) => {
    const storm = byKind.get(event.kind) ?? [];
    if (storm.length < STORM_EVENTS_MIN) return event;
    return storm[0] === event ? summaryOf(storm) : [];
  });
}

function matches(event: TimelineEvent, { host, kinds, mayRead, service, sinceMs = 0 }: EventFilter): boolean {
  if (event.atMs < sinceMs) return false;
  // A gap is always included, because the missing events might have matched any filter.
  if (event.kind === 'timeline.gap') return true;
  if (service !== undefined && !isAbout(event, service)) return false;
  if (host !== undefined && event.host !== host && event.address !== host) return false;
  return kinds?.some((kind) => isOfKind(event.kind, kind)) !== false && mayRead?.(event) !== false;
}

function isAbout({ subject: { kind, name } }: TimelineEvent, service: string): boolean {
  if (kind === 'application') return name.endsWith(`/${service}`) || name.endsWith('/_defaults');
  if (kind === 'job') return name.startsWith(`${service}.`);
  return name === service && (kind === 'service' || kind === 'failover-group' || kind === 'shard-group');
}

function summaryOf(storm: readonly TimelineEvent[]): TimelineEvent {
  const first = storm[0]!;
  const { atMs, id, kind, subject } = first;
  const [noun, predicate] = STORMS[kind]!;
  const { size } = new Set(storm.map((event) => event.subject.name));
  const whose = size === 1 ? subject.name : `${size.toLocaleString('en-US')} ${subject.kind.replace('-', ' ')}s`;
  const common = (['author', 'host', 'reason', 'release'] as const).filter(
    (field) => first[field] !== undefined && storm.every((event) => event[field] === first[field]),
  );
  return {
    id,
    atMs,
    kind,
    count: storm.length,
    subject: size === 1 ? subject : { kind: subject.kind, name: '*' },
    text: `${storm.length.toLocaleString('en-US')} ${noun} of ${whose} ${predicate}`,
    ...Object.fromEntries(common.map((field) => [field, first[field]])),
  };
}
