import type { Metrics } from '@corral/member';
import type { ActivityFigures, DurationFigures } from '@corral/net';
import type { Logger } from '@corral/primitives';

const MS_PER_SECOND = 1_000;

/** Seconds: from a read out of memory to a disk that has trouble. */
const DURATION_BOUNDS = [
  0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
];
const BATCH_BOUNDS = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 2_048, 4_096];
const BYTES_BOUNDS = [256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216];
const RECORDS_BOUNDS = [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000];

/** Until when a port's certificate holds. */
export interface CertificateFigures {
  /** The port, such as `client port`. */
  readonly name: string;
  readonly expiresAtMs: number;
}

/** What the member reports while it works. Called once per turn of its loop, per write to disk and per transaction; allocates nothing. */
export class MemberMetrics implements Metrics, ActivityFigures {
  readonly readLatencySeconds = new Histogram(DURATION_BOUNDS);
  readonly writeLatencySeconds = new Histogram(DURATION_BOUNDS);
  readonly logSyncSeconds = new Histogram(DURATION_BOUNDS);
  readonly logSyncTransactions = new Histogram(BATCH_BOUNDS);
  readonly logSyncBytes = new Histogram(BYTES_BOUNDS);
  readonly treeFlushSeconds = new Histogram(DURATION_BOUNDS);
  readonly treeFlushRecords = new Histogram(RECORDS_BOUNDS);
  /** How often a log sync took longer than the configuration finds normal. */
  slowLogSyncs = 0;
  /** How often a tree from the leader could not be stored, and when last; 0 if never. */
  snapshotsFailed = 0;
  snapshotFailedAtMs = 0;
  /** Comparisons with the tree of another member, and how many found a difference. */
  treesCompared = 0;
  treesDifferent = 0;
  /** Complete passes over the tree's file. */
  treeScrubs = 0;
  /** How often this member has found its own tree corrupt, and when last; 0 if never. */
  treeCorruptions = 0;
  treeCorruptedAtMs = 0;
  /** The age of the oldest read transaction at the last flush of the tree. */
  oldestReaderAgeMs = 0;
  /** Those of the ports with TLS. */
  readonly certificates: CertificateFigures[] = [];
  /** From losing or not finding a leader to leading or following one. */
  readonly electionSeconds = new Histogram(DURATION_BOUNDS);
  lookingCount = 0;
  commitCount = 0;
  diffCount = 0;
  snapshotCount = 0;
  revalidateCount = 0;
  connectionRevalidateCount = 0;
  #lookingSinceMs: number | undefined;

  readonly #log: Logger;
  readonly #logSyncWarningMs: number;

  constructor(log: Logger, logSyncWarningMs: number) {
    this.#log = log;
    this.#logSyncWarningMs = logSyncWarningMs;
  }

  logSynced(durationMs: number, transactions: number, sizeBytes: number): void {
    this.logSyncSeconds.observe(durationMs / MS_PER_SECOND);
    this.logSyncTransactions.observe(transactions);
    this.logSyncBytes.observe(sizeBytes);
    if (durationMs < this.#logSyncWarningMs) return;
    this.slowLogSyncs += 1;
    this.#log('warn', 'the transaction log was slow to reach the disk, and every write waits for it', {
      durationMs: Math.round(durationMs),
      transactions,
    });
  }

  requestsAnswered(kind: 'read' | 'write', latencyMs: number, count: number): void {
    const histogram = kind === 'read' ? this.readLatencySeconds : this.writeLatencySeconds;
    histogram.observe(latencyMs / MS_PER_SECOND, count);
  }

  snapshotFailed(): void {
    this.snapshotsFailed += 1;
    this.snapshotFailedAtMs = Date.now();
  }

  treeCompared(isSame: boolean): void {
    this.treesCompared += 1;
    if (!isSame) this.treesDifferent += 1;
  }

  treeScrubbed(): void {
    this.treeScrubs += 1;
  }

  readonly readerObserved = (ageMs: number): void => {
    this.oldestReaderAgeMs = ageMs;
  };

  treeCorrupted(): void {
    this.treeCorruptions += 1;
    this.treeCorruptedAtMs = Date.now();
  }

  committed(): void {
    this.commitCount += 1;
  }

  stateChanged(doing: Parameters<Metrics['stateChanged']>[0], nowMs: number): void {
    if (doing === 'looking') {
      if (this.#lookingSinceMs !== undefined) return;
      this.#lookingSinceMs = nowMs;
      this.lookingCount += 1;
    } else if (this.#lookingSinceMs !== undefined) {
      this.electionSeconds.observe((nowMs - this.#lookingSinceMs) / MS_PER_SECOND);
      this.#lookingSinceMs = undefined;
    }
  }

  learnerSynchronized(by: 'snapshot' | 'log'): void {
    if (by === 'snapshot') this.snapshotCount += 1;
    else this.diffCount += 1;
  }

  sessionRevalidated(reconnectedTo: 'member' | 'learner'): void {
    if (reconnectedTo === 'member') this.connectionRevalidateCount += 1;
    else this.revalidateCount += 1;
  }

  get logSyncs(): DurationFigures {
    return durationsOf(this.logSyncSeconds);
  }

  get treeFlushes(): DurationFigures {
    return durationsOf(this.treeFlushSeconds);
  }

  get elections(): DurationFigures {
    return durationsOf(this.electionSeconds);
  }

  treeFlushed(durationMs: number, records: number): void {
    this.treeFlushSeconds.observe(durationMs / MS_PER_SECOND);
    this.treeFlushRecords.observe(records);
  }
}

function durationsOf({ count, max, min, sum }: Histogram): DurationFigures {
  return { count, minMs: min * MS_PER_SECOND, maxMs: max * MS_PER_SECOND, totalMs: sum * MS_PER_SECOND };
}

/** Counts values in buckets, several equal values at once. It does not know Prometheus. */
export class Histogram {
  /** The upper bounds of the buckets, going up; what lies above the last is only in `count`. */
  readonly bounds: readonly number[];
  readonly #counts: Float64Array;
  #count = 0;
  #sum = 0;
  #min = Infinity;
  #max = 0;

  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.#counts = new Float64Array(bounds.length);
  }

  /** Notes `count` occurrences of a value. */
  observe(value: number, count = 1): void {
    this.#count += count;
    this.#sum += value * count;
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
    for (let bucket = 0; bucket < this.bounds.length; bucket += 1) {
      if (value <= (this.bounds[bucket] ?? Infinity)) {
        this.#counts[bucket] = (this.#counts[bucket] ?? 0) + count;
        return;
      }
    }
  }

  get count(): number {
    return this.#count;
  }

  get sum(): number {
    return this.#sum;
  }

  /** The smallest value; 0 if there is none. */
  get min(): number {
    return this.#count === 0 ? 0 : this.#min;
  }

  get max(): number {
    return this.#max;
  }

  /** For each bound, how many values were not above it. */
  cumulativeCounts(): number[] {
    let total = 0;
    return Array.from(this.#counts, (count) => (total += count));
  }
}
