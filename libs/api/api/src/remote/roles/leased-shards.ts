import { describeError } from '@corral/primitives';
import type { ServeOptions, ShardHandler, Worker } from '@corral/sharding';
import { type Leftovers, ShardRuns } from '@corral/sharding/internal';
import { onAbort } from '@corral/timing';
import type { WorkerLease } from '../../contract/sharding/responses.js';
import { GrantExpiry, keepRenewing, type Renewal } from '../grant-renewal.js';
import { endLease, type RoleContext } from './retries.js';

/** The lease outlasts two reports that wait for a change, and leaves time for about eight repetitions of the second one. */
export const WORKER_TTL_MS = 15_000;
const WAIT_MS = 3000;
const ANSWER_MS = 3000;
/** A report is sent again when its answer is this late. */
const REPEAT_MS = 1000;
/** A platform takes no more problems than this, and none that is longer. */
const PROBLEMS_MAX = 250;
const PROBLEM_LENGTH_MAX = 1000;

/** A platform would reject the whole report for a NUL or for a text that is too long. */
const fitForReport = (text: string): string => text.replaceAll('\0', ' ').slice(0, PROBLEM_LENGTH_MAX);

export interface LeasedShardsParts extends ServeOptions {
  readonly group: string;
  readonly handler: ShardHandler;
  /** Returns the worker's current description, such as its zone and weight. */
  readonly fields: () => Omit<Worker, 'awaySinceMs' | 'id'>;
  readonly leftovers: Leftovers;
}

/** The shards of a worker under one lease. Each report renews the lease, and its answer says which shards the worker is to have. */
export class LeasedShards {
  readonly runs: ShardRuns;
  readonly #context: RoleContext;
  readonly #parts: LeasedShardsParts;
  readonly #path: { readonly group: string; readonly leaseId: string };
  readonly #expiry: GrantExpiry;
  /** This signal aborts when the lease may have ended, and so before another worker can have the shards. */
  readonly signal: AbortSignal;
  readonly #problems = new Map<string, string>();
  #revision: string;
  #hasNews = true;
  #isStopping = false;
  /** Aborting this controller cuts short a report that waits for another assignment. */
  #waiting: AbortController | undefined;

  constructor(context: RoleContext, parts: LeasedShardsParts, { fence, leaseId, revision }: WorkerLease) {
    const { condition, group, handler, leftovers, prepare } = parts;
    const { clock: timers, random } = context.connection;
    this.#context = context;
    this.#parts = parts;
    this.#path = { group, leaseId };
    this.#revision = revision;
    const expire = (): void => this.#lose('no platform has renewed the lease in time');
    this.#expiry = new GrantExpiry(timers, WORKER_TTL_MS, expire);
    this.signal = this.#expiry.signal;
    const session = { signal: this.signal, fence };
    const shared = {
      condition,
      handler,
      prepare,
      session,
      timers,
      random,
      onProblem: this.#noteProblem,
      onAcquired: this.changed,
    };
    this.runs = new ShardRuns(shared, leftovers, this.changed);
    onAbort(this.signal, () => this.runs.end('session-ended'));
    onAbort(this.signal, () => this.#waiting?.abort());
  }

  /** Makes the worker send its next report at once. */
  readonly changed = (): void => {
    this.#hasNews = true;
    this.#waiting?.abort();
  };

  /**
   * Sends reports until the lease has ended, and never rejects. No shard starts before the first answer, because the age of the lease is
   * unknown after a wait for the worker's id.
   */
  keep(): Promise<void> {
    const kept = keepRenewing(this.#context.connection, this.signal, (isRetry) => this.#nextReport(isRetry));
    return kept.catch((error: unknown) => this.#lose(describeError(error)));
  }

  /** Aborts the signals of all shards. The lease is still renewed, because the handlers may need time to end. */
  stopShards(): void {
    this.#isStopping = true;
    this.runs.end('released');
  }

  /** Gives the shards to other workers. */
  leave(): Promise<void> {
    const { connection } = this.#context;
    const input = { path: this.#path, idempotent: true, timeoutMs: ANSWER_MS };
    this.#expiry.end();
    return endLease(this.#context, { group: this.#path.group }, () =>
      connection.request('delete', '/v1/sharding/{group}/workers/{leaseId}', input),
    );
  }

  #nextReport(isRetry: boolean): Renewal<WorkerLease> {
    this.#waiting = this.#hasNews || isRetry ? undefined : new AbortController();
    this.#hasNews = false;
    const signal = this.#waiting?.signal ?? this.signal;
    const shards = [...this.runs.holdings].map(([shard, { epoch, keys, role }]) => ({ shard, role, epoch, keys }));
    const problems = Object.fromEntries([...this.#problems].slice(0, PROBLEMS_MAX));
    const report = { ...this.#parts.fields(), revision: this.#revision, shards, problems };
    // A report may be repeated, because its revision keeps it from overtaking a later one.
    const send = (waitMs: number): Promise<WorkerLease> => {
      const body = { ...report, waitMs };
      const input = { path: this.#path, body, idempotent: true, signal, timeoutMs: waitMs + ANSWER_MS };
      return this.#context.connection.request('put', '/v1/sharding/{group}/workers/{leaseId}/report', input);
    };
    return { gapMs: REPEAT_MS, waitMs: this.#waiting === undefined ? 0 : WAIT_MS, signal, send, accept: this.#accept };
  }

  readonly #accept = (answer: WorkerLease, sentAtMs: number): void => {
    this.#revision = answer.revision;
    this.#expiry.extend(sentAtMs + WORKER_TTL_MS);
    if (this.#isStopping || this.signal.aborted) return;
    this.runs.obey(new Map(answer.shards.map(({ shard, ...holding }) => [shard, holding])));
  };

  readonly #noteProblem = (shard: string, problem: string | undefined): void => {
    const text = problem === undefined ? undefined : fitForReport(problem);
    if (this.#problems.get(shard) === text) return;
    if (text === undefined) this.#problems.delete(shard);
    else {
      this.#problems.set(shard, text);
      this.#context.logger('warn', 'failed to serve shard', { group: this.#path.group, shard, problem });
    }
    this.changed();
  };

  #lose(cause: string): void {
    this.#expiry.end();
    this.#context.logger('warn', 'lost all shards, and will join the group again', { group: this.#path.group, cause });
  }
}
