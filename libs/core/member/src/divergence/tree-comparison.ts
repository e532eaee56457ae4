import type { TransactionHeader } from '@corral/model';
import { formatZxid, type Logger, type ServerId, type Zxid } from '@corral/primitives';
import type { QuorumMessage, TreeDigestMessage } from '@corral/zab';
import type { TreeStore } from '@corral/znode';
import type { Metrics } from '../status/status.js';
import { ALL_BUCKETS, contentOf, isList, messageOf, REPORT, type TreeChecksums, VERDICT } from './tree-checksums.js';
import type { TreeVerdicts } from './tree-verdicts.js';

/** Znodes are summed up in so many groups, by the hashes of their paths. A difference is then looked for in one group. */
const BUCKETS = 1024;
/** How long the tree of a comparison is kept for questions, unless all learners report sooner. It keeps pages of the tree's file from being used again. */
const KEPT_MS = 120_000;
/** How long transactions may wait for a flush to end, once for each comparison. */
const HELD_MS_MAX = 100;
/** The share of a tick that reading the tree may take. */
const SLICE_MS = 2;
const PATHS_SHOWN = 5;
/** More members do not ask at the same time. */
const QUESTIONS_MAX = 64;

/** A connection to another member. */
export interface ComparisonLink {
  /** Whether the other member is a learner of this one. */
  readonly isIncoming: boolean;
  readonly name: string;
  /** Known for a learner. */
  readonly serverId?: ServerId | undefined;
}

export interface TreeComparisonInputs<Link extends ComparisonLink> {
  /** Wall clock; 0 turns comparisons off. */
  readonly intervalMs: number;
  readonly openChecksums: () => TreeChecksums;
  readonly store: () => TreeStore;
  readonly monotonicMs: () => number;
  /** The learners that compare trees; none while this member does not lead. */
  readonly learners: () => readonly Link[];
  readonly send: (link: Link, message: QuorumMessage) => void;
  readonly sendToLeader: (message: QuorumMessage) => void;
  readonly verdicts: TreeVerdicts;
  readonly logger: Logger;
  readonly metrics: Metrics | undefined;
}

/** The tree that is compared. */
interface Comparison {
  readonly checksums: TreeChecksums;
  readonly sums: number[];
  /** All sums are final. */
  isComplete: boolean;
  /** This member has other sums than its leader, and waits for the znodes behind them. */
  isDisputed: boolean;
  keptUntilMs: number;
  /** The learners that got the leader's sums and have not reported their own. */
  readonly awaited: Set<ServerId | undefined>;
}

type Entry = readonly [path: string, checksum: number];

/**
 * Compares the trees of the members while they serve. All members take the first transaction of a new interval, by the time that its leader gave it, and sum up
 * their trees as of there. The leader tells its learners its sums. A learner with others asks for the znodes behind them, and logs their paths.
 * Each learner then reports its own sums, and `TreeVerdicts` decides which tree is wrong.
 */
export class TreeComparison<Link extends ComparisonLink> {
  readonly #in: TreeComparisonInputs<Link>;
  /** The next interval, on the leader's wall clock. */
  #dueAtMs: number;
  /** The tree is to be compared as of this transaction, once it is flushed. */
  #target: Zxid | undefined;
  #heldSinceMs = 0;
  /** Whether transactions wait, because a flush is under way that lacks the last one. */
  isHolding = false;
  #comparison: Comparison | undefined;
  /** The leader's sums, if they came first. */
  #leaderSums: TreeDigestMessage | undefined;
  readonly #work: Iterator<void>[] = [];

  constructor(inputs: TreeComparisonInputs<Link>) {
    this.#in = inputs;
    this.#dueAtMs = inputs.intervalMs === 0 ? Infinity : 0;
  }

  /** A transaction is applied, and the next one is not. */
  applied({ timeMs, zxid }: TransactionHeader): void {
    if (timeMs < this.#dueAtMs) return;
    const { intervalMs, monotonicMs, store } = this.#in;
    const isFirst = this.#dueAtMs === 0;
    this.#dueAtMs = (Math.floor(timeMs / intervalMs) + 1) * intervalMs;
    // Another member may have seen earlier ones of this interval.
    if (isFirst || this.#isBusy) return;
    this.#target = zxid;
    this.isHolding = store().isFlushing === true;
    this.#heldSinceMs = monotonicMs();
    if (!this.isHolding) store().flush();
  }

  /** A tree is being read, or the leader is asked about a difference. */
  get #isBusy(): boolean {
    return this.#work.length > 0 || this.#comparison?.isDisputed === true;
  }

  /** A flush has ended, and the next one has not begun. */
  treeFlushed(): void {
    const { flushedZxid } = this.#in.store();
    if (this.isHolding) {
      this.isHolding = false;
      this.#in.store().flush();
    } else if (this.#target !== undefined && flushedZxid >= this.#target) {
      if (flushedZxid === this.#target) this.#begin();
      this.#target = undefined;
    }
  }

  #begin(): void {
    this.reset();
    const checksums = this.#in.openChecksums();
    this.#comparison = {
      checksums,
      sums: Array.from({ length: BUCKETS }, () => 0),
      isComplete: false,
      isDisputed: false,
      keptUntilMs: Infinity,
      awaited: new Set(),
    };
    this.#work.push(this.#sumUp(this.#comparison));
  }

  *#sumUp(comparison: Comparison): Iterator<void> {
    const { checksums, sums } = comparison;
    yield* checksums.read(({ checksum, pathHash }) => {
      sums[pathHash % BUCKETS]! += checksum;
    });
    comparison.isComplete = true;
    comparison.keptUntilMs = this.#in.monotonicMs() + KEPT_MS;
    const message = messageOf(checksums.zxid, ALL_BUCKETS, sums);
    this.#in.verdicts.summedUp(message);
    const learners = this.#in.learners();
    for (const { serverId } of learners) comparison.awaited.add(serverId);
    for (const link of learners) this.#in.send(link, message);
    this.#compare();
  }

  /** Handles a message of another member. */
  received(link: Link, message: TreeDigestMessage): void {
    const { bucket, zxid } = message;
    if (!link.isIncoming && !isList(message)) return;
    if (bucket === REPORT || bucket === VERDICT) {
      if (bucket === VERDICT && !link.isIncoming) this.#in.verdicts.receivedVerdict(message);
      if (bucket === REPORT && link.serverId !== undefined) this.#reported(link.serverId, message);
      return;
    }
    if (!link.isIncoming && bucket === ALL_BUCKETS) {
      // The leader has moved on, and will not answer the question about an earlier tree.
      if (this.#comparison?.isDisputed === true && this.#work.length === 0) this.#report(this.#comparison);
      this.#leaderSums = message;
      this.#compare();
      return;
    }
    const comparison = this.#comparison;
    if (comparison === undefined || comparison.checksums.zxid !== zxid || !comparison.isComplete) return;
    if (this.#work.length < QUESTIONS_MAX)
      this.#work.push(link.isIncoming ? this.#tell(link, comparison, bucket) : this.#locate(comparison, message));
  }

  /** A learner that has reported has no more questions. */
  #reported(serverId: ServerId, report: TreeDigestMessage): void {
    const comparison = this.#comparison;
    const isAwaited = comparison?.checksums.zxid === report.zxid && comparison.awaited.delete(serverId);
    if (isAwaited && comparison.awaited.size === 0) comparison.keptUntilMs = -Infinity;
    this.#in.verdicts.receivedReport(serverId, report);
  }

  #compare(): void {
    const comparison = this.#comparison;
    const message = this.#leaderSums;
    if (message === undefined || comparison?.isComplete !== true || comparison.checksums.zxid !== message.zxid) return;
    const { logger, metrics, sendToLeader } = this.#in;
    this.#leaderSums = undefined;
    const theirs = contentOf<number[]>(message);
    const bucket = comparison.sums.findIndex((sum, at) => sum !== theirs[at]);
    metrics?.treeCompared(bucket === -1);
    if (bucket === -1) {
      this.#report(comparison);
      return;
    }
    comparison.isDisputed = true;
    logger('error', "found a difference to the leader's tree; looking for the znode", {
      zxid: formatZxid(message.zxid),
    });
    sendToLeader(messageOf(message.zxid, bucket, null));
  }

  /** The leader tells a learner the znodes of a bucket in which they differ. */
  *#tell(link: Link, comparison: Comparison, bucket: number): Iterator<void> {
    const { logger, metrics, send } = this.#in;
    metrics?.treeCompared(false);
    logger('error', "found a difference to a member's tree; its log names the znode", {
      member: link.name,
      zxid: formatZxid(comparison.checksums.zxid),
    });
    const entries: Entry[] = [];
    yield* this.#readBucket(comparison, bucket, entries);
    send(link, messageOf(comparison.checksums.zxid, bucket, entries));
  }

  /** A learner finds the znodes that differ. */
  *#locate(comparison: Comparison, message: TreeDigestMessage): Iterator<void> {
    const own: Entry[] = [];
    yield* this.#readBucket(comparison, message.bucket, own);
    const theirs = new Map(contentOf<Entry[]>(message));
    const paths = own.filter(([path, checksum]) => theirs.get(path) !== checksum).map(([path]) => path);
    const known = new Set(own.map(([path]) => path));
    for (const path of theirs.keys()) if (!known.has(path)) paths.push(path);
    this.#in.logger(
      'error',
      "znode differs from the leader's; the majority decides which tree is wrong, so delete nothing",
      {
        path: paths.slice(0, PATHS_SHOWN).join(' '),
        zxid: formatZxid(message.zxid),
      },
    );
    this.#report(comparison);
  }

  #report({ checksums, sums }: Comparison): void {
    this.#in.verdicts.report(checksums.zxid, sums);
    this.reset();
  }

  *#readBucket({ checksums }: Comparison, bucket: number, entries: Entry[]): Iterable<void> {
    yield* checksums.read((znode) => {
      if (znode.pathHash % BUCKETS === bucket) entries.push([znode.path, znode.checksum]);
    });
  }

  /** Goes on with reading, for a small part of the time. */
  tick(nowMs: number): void {
    if (this.isHolding && nowMs - this.#heldSinceMs > HELD_MS_MAX) {
      this.isHolding = false;
      this.#target = undefined;
    }
    const [work] = this.#work;
    if (work !== undefined) {
      const endMs = nowMs + SLICE_MS;
      let isDone: boolean;
      do isDone = work.next().done === true;
      while (!isDone && this.#in.monotonicMs() < endMs);
      if (isDone && this.#work[0] === work) this.#work.shift();
    } else if (this.#comparison !== undefined && nowMs > this.#comparison.keptUntilMs) {
      this.reset();
    }
  }

  /** Ends the comparison. */
  reset(): void {
    this.isHolding = false;
    this.#target = undefined;
    this.#comparison?.checksums.close();
    this.#comparison = undefined;
    this.#work.length = 0;
  }
}
