/** Redis has a replication id and an offset, but no timeline, and a restart loses or rolls back both. The agent keeps what is missing in a file. */
import type { Holdings, Position, Reload } from '@corral/failover';
import { AgentSetupError, readIfExists, writeDurably } from '@corral/run';
import { NOWHERE, type RedisInfo } from './info.js';

/** A snapshot is rarely older than this many promotions, and one that is has no position. */
const STREAMS_MAX = 16;

export interface Lineage {
  /** The process whose memory has all that this server ever acknowledged, and nothing from outside the group. Absent while it catches up. */
  readonly runId?: string;
  readonly timeline: number;
  /** The replication id that it had before it was told to follow `next`. */
  readonly replicationId: string;
  /** The last replication id that the agent could account for. Absent in the files of older agents. */
  readonly streamId?: string;
  /** The primary that it was told to follow, and that primary's offsets at its promotion and at that moment. */
  readonly next?: {
    readonly timeline: number;
    readonly forkOffset: string;
    readonly offset: string;
    readonly runId: string;
    readonly upstream?: string;
    readonly streamId?: string;
  };
  /** Set from a promotion by hand until it follows again: where that process left `timeline`. */
  readonly stray?: { readonly runId: string; readonly forkOffset: string };
  /** Set while it is the last primary, if its append-only file has every write. */
  readonly durable?: { readonly hasKeys: boolean };
  /** Set while its append-only file holds this lineage, except perhaps for the last writes. */
  readonly logged?: { readonly hasKeys: boolean };
  /** How far that file is known to reach. It is recorded when a primary ends, and not with every write. */
  readonly loggedOffset?: string;
  /** Where the last primary stood when it was detached. It takes no write until it gets a new lineage or a new replication id. */
  readonly end?: { readonly streamId: string; readonly offset: string };
  /** Set once it has been seen as a primary after a restart. Clients may then have written to it. */
  readonly wasWritable?: true;
  /** Set while it is the last primary and no replica acknowledges: the end of the last write that a replica may have confirmed. */
  readonly aloneSinceOffset?: string;
  /** The timelines of the group's replication ids that it has had, oldest first. Its snapshot may be from before a promotion. */
  readonly streams?: readonly { readonly id: string; readonly timeline: number }[];
}

/** Returns `lineage` with the streams of `former`, and with its own stream if the server has reached that stream's timeline. */
export function withStreams(lineage: Lineage, former: Lineage | undefined): Lineage {
  const { next, runId, streamId: id, timeline } = lineage;
  const streams = former?.streams ?? [];
  const hasReached = next === undefined || (next.runId === runId && next.timeline === timeline);
  // A promotion is recorded before Redis takes its new id, so only the first timeline of an id is right.
  if (id === undefined || !hasReached || streams.some((stream) => stream.id === id)) return { ...lineage, streams };
  return { ...lineage, streams: [...streams, { id, timeline }].slice(-STREAMS_MAX) };
}

/** The lineage after what has happened to the server since it was last seen. */
export function observed(lineage: Lineage, info: RedisInfo): Lineage {
  if (info.isLoading) return lineage;
  const { next, runId } = lineage;
  if (runId !== info.runId && next?.runId !== info.runId) {
    if (info.isPrimary) return { ...lineage, wasWritable: true };
    // It has restarted. A copy from another server replaces its append-only file.
    return info.isLinkUp ? { ...lineage, durable: undefined, streamId: undefined } : lineage;
  }
  if (hasStrayed(lineage, info)) return strayed(lineage, info);
  return advanced({ ...lineage, streamId: info.replicationId }, info);
}

/** Whether a `REPLICAOF` by hand has put it on a history that the group did not begin. Its offset then says nothing about the group's writes. */
function hasStrayed({ next, streamId }: Lineage, info: RedisInfo): boolean {
  if (info.isPrimary && next !== undefined) return true;
  if (streamId === undefined || streamId === info.replicationId) return false;
  // A primary without a backlog takes a new id when its first replica connects. Unlike a promotion, that leaves no former id.
  const isNewBacklog = info.formerId === '';
  // The last primary has every write of its timeline for as long as it continues its own history.
  if (next === undefined)
    return !((isNewBacklog || info.formerId === streamId) && (info.isPrimary || info.upstream === NOWHERE));
  if (info.replicationId === next.streamId) return false;
  return !(isNewBacklog && [next.upstream ?? info.upstream, NOWHERE].includes(info.upstream));
}

function strayed({ next, replicationId, runId, streamId, timeline }: Lineage, info: RedisInfo): Lineage {
  // One that got the new id from its own primary may have acknowledged writes after the fork.
  const hasLeft = info.isPrimary || ![next?.upstream, NOWHERE].includes(info.upstream);
  const isForkKnown = hasLeft && runId === info.runId && info.formerId === streamId;
  const stray = isForkKnown ? { runId: info.runId, forkOffset: String(info.forkOffset) } : undefined;
  return { timeline, replicationId, next: next && { ...next, runId: '' }, stray };
}

/** A replica takes its primary's id on connecting, and is on that timeline only from the fork on. */
function advanced(lineage: Lineage, info: RedisInfo): Lineage {
  const { next } = lineage;
  if (next?.runId !== info.runId || info.replicationId === lineage.replicationId) return lineage;
  const neededOffset = lineage.runId === info.runId ? next.forkOffset : next.offset;
  return info.offset >= BigInt(neededOffset) ? { ...lineage, runId: info.runId, timeline: next.timeline } : lineage;
}

/** The lineage of a server that is about to follow `primary`. */
export function following(
  lineage: Lineage | undefined,
  own: RedisInfo,
  primary: RedisInfo,
  active: { readonly timeline: number; readonly upstream: string },
): Lineage {
  return {
    runId: lineage?.runId,
    timeline: lineage?.timeline ?? 0,
    // A replica of this same primary has its id already.
    replicationId: own.replicationId === primary.replicationId ? '' : own.replicationId,
    streamId: own.replicationId,
    next: {
      ...active,
      forkOffset: String(primary.forkOffset),
      offset: String(primary.offset),
      runId: own.runId,
      streamId: primary.replicationId,
    },
  };
}

/** After a full copy from another server, the append-only file holds the old data until a rewrite has finished. Later rewrites leave it whole. */
export function durabilityOf(info: RedisInfo, wasDurable: boolean): Lineage['durable'] {
  return info.isAofOn && (wasDurable || !info.isAofPending) ? { hasKeys: info.hasKeys } : undefined;
}

export function holdingsOf(lineage: Lineage | undefined, info: RedisInfo): Holdings {
  if (lineage === undefined) return info.hasKeys ? { timeline: 0, offset: info.offset } : 'unknown';
  if (lineage.runId === info.runId) return { timeline: lineage.timeline, offset: info.offset };
  if (lineage.stray?.runId === info.runId) {
    const history = [{ timeline: lineage.timeline, offset: BigInt(lineage.stray.forkOffset) }];
    return { timeline: lineage.timeline + 1, offset: info.offset, history, isStray: true };
  }
  return lineage.durable !== undefined && info.isAofOn && (info.hasKeys || !lineage.durable.hasKeys)
    ? 'complete'
    : 'unknown';
}

/** What a server without a position has read from its files. `loggedOffset` is how far the agent has seen its append-only file reach. */
export function reloadOf(lineage: Lineage | undefined, info: RedisInfo, loggedOffset?: bigint): Reload | undefined {
  // Without a `streamId`, the server was changed by hand, and its data may come from anywhere.
  if (lineage?.streamId === undefined) return undefined;
  const { aloneSinceOffset, logged, timeline } = lineage;
  if (info.isAofOn && logged !== undefined) {
    if (logged.hasKeys && !info.hasKeys) return undefined;
    const offset = loggedOffset ?? (lineage.loggedOffset === undefined ? undefined : BigInt(lineage.loggedOffset));
    const position = offset === undefined ? undefined : { timeline, offset };
    return { source: 'log', position, isAheadOfStandbys: aloneSinceOffset !== undefined };
  }
  const offset = snapshotOffsetOf(lineage, info);
  if (offset === undefined && !info.hasKeys) return undefined;
  // A primary whose offset was 0 when it became alone has never had a replica.
  const isAheadOfStandbys = aloneSinceOffset !== undefined && (offset ?? 0n) >= BigInt(aloneSinceOffset);
  const position = offset === undefined ? earlierPositionOf(lineage, info) : { timeline, offset };
  return { source: 'snapshot', position, isAheadOfStandbys };
}

/** The position of a snapshot that was taken before the server's last change of its replication id. */
function earlierPositionOf({ streams = [] }: Lineage, info: RedisInfo): Position | undefined {
  const stream = streams.find(({ id }) => id === info.replicationId);
  return stream && { timeline: stream.timeline, offset: info.offset };
}

/** A snapshot has the replication id and the offset at which it was taken. A server that starts as a primary keeps them as its former ones. */
function snapshotOffsetOf({ next, streamId, timeline }: Lineage, info: RedisInfo): bigint | undefined {
  // A replica that has not reached the next timeline already has that timeline's id.
  if (next !== undefined && next.timeline !== timeline) return undefined;
  if (info.replicationId === streamId) return info.offset;
  return info.formerId === streamId ? info.forkOffset : undefined;
}

/** Whether following the primary could drop data that it does not have. */
export function mayHaveDiverged(own: RedisInfo, primary: RedisInfo): boolean {
  if (!own.hasKeys) return false;
  if (own.replicationId === primary.replicationId) return own.offset > primary.offset;
  return own.replicationId !== primary.formerId || own.offset > primary.forkOffset;
}

/**
 * Whether a restarted server has loaded nothing that the primary lacks. An append-only file has no replication id, so the lineage must say
 * which stream is in the file, and how far that stream can reach.
 */
export function hasLoadedPartOf(lineage: Lineage | undefined, own: RedisInfo, primary: RedisInfo): boolean {
  if (lineage?.logged === undefined || lineage.streamId === undefined || lineage.wasWritable === true) return false;
  if (lineage.runId === own.runId || !own.isAofOn) return false;
  const { end, next, streamId } = lineage;
  // A replica is never ahead of the primary that still writes its stream.
  if (next !== undefined) return streamId === primary.replicationId;
  if (end?.streamId !== streamId) return false;
  return !mayHaveDiverged({ ...own, replicationId: streamId, offset: BigInt(end.offset) }, primary);
}

/** The `stateFile`. It holds `null` until the server has had a role in a group. */
export class LineageFile {
  readonly #path: string;
  #lineage: Lineage | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  get lineage(): Lineage | undefined {
    return this.#lineage;
  }

  /** @throws AgentSetupError */
  read(): Lineage | undefined {
    return this.#explained(() => (JSON.parse(readIfExists(this.#path) ?? 'null') as Lineage | null) ?? undefined);
  }

  /** Loads the file, or creates it. @throws AgentSetupError */
  open(): void {
    this.#lineage = this.read();
    this.#explained(() => writeDurably(this.#path, JSON.stringify(this.#lineage ?? null)));
  }

  record(changed: Lineage): void {
    const lineage = withStreams(changed, this.#lineage);
    const text = JSON.stringify(lineage);
    if (text === JSON.stringify(this.#lineage)) return;
    writeDurably(this.#path, text);
    this.#lineage = lineage;
  }

  #explained<T>(step: () => T): T {
    try {
      return step();
    } catch (cause) {
      throw new AgentSetupError(`redis.stateFile ${this.#path} cannot be used: ${(cause as Error).message}`);
    }
  }
}
