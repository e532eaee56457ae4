import { type Client, ClientClosedError, ConnectionLossError, NoNodeError, SessionExpiredError } from '@corral/client';
import { describeError, type Logger } from '@corral/primitives';
import type { Grant, GrantEnd, GrantLostError } from '@corral/recipes';
import { keepTrying, onAbort, pause } from '@corral/timing';
import type { Worker } from '../model/worker.js';
import { decodeOrder, encodeReport } from '../znodes/data.js';
import type { ServeOptions, ShardHandler } from './shard-run.js';
import { type Leftovers, ShardRuns } from './shard-runs.js';

export interface WorkerSessionOptions extends ServeOptions {
  readonly client: Client;
  /** The znode with the order to this worker. */
  readonly orderPath: string;
  /** This process is the worker for as long as it holds this grant. */
  readonly grant: Grant;
  readonly handler: ShardHandler;
  /** What the worker says about itself now. */
  readonly worker: () => Worker;
  readonly leftovers: Leftovers;
  readonly onProblem: (shard: string, problem: string | undefined) => void;
  readonly logger: Logger;
}

/** Carries out the controller's orders to a worker, and reports the worker's state, for the duration of one session. */
export class WorkerSession {
  readonly #options: WorkerSessionOptions;
  readonly #reporter: ReportWriter;
  readonly #runs: ShardRuns;
  readonly #over = new AbortController();
  readonly #problems = new Map<string, string>();

  constructor(options: WorkerSessionOptions) {
    const { client, condition, grant, handler, leftovers, logger, prepare } = options;
    const { host, timers } = client.lifetime;
    this.#options = options;
    this.#reporter = new ReportWriter(client, grant.fence.path, this.#report, logger);
    const context = {
      condition,
      handler,
      prepare,
      session: grant,
      timers,
      random: host.random,
      onProblem: this.#noteProblem,
      onAcquired: this.#reporter.changed,
    };
    this.#runs = new ShardRuns(context, leftovers, this.#reporter.changed);
  }

  readonly #report = (): Buffer => {
    const { holdings } = this.#runs;
    return encodeReport({ worker: this.#options.worker(), holdings, problems: Object.fromEntries(this.#problems) });
  };

  readonly #noteProblem = (shard: string, problem: string | undefined): void => {
    if (this.#problems.get(shard) === problem) return;
    if (problem === undefined) this.#problems.delete(shard);
    else this.#problems.set(shard, problem);
    this.#options.onProblem(shard, problem);
    this.#reporter.changed();
  };

  /** Reports the worker again, because its description has changed. */
  update(): void {
    this.#reporter.changed();
  }

  /** Resolves when the grant is lost, or `end` was called. */
  async run(): Promise<void> {
    const { client, grant, orderPath } = this.#options;
    const { signal } = this.#over;
    const stop = onAbort(grant.signal, () => {
      this.end((grant.signal.reason as GrantLostError).reason);
    });
    this.#reporter.changed();
    void this.#reporter.repair(signal);
    try {
      for await (const znode of client.watchData(orderPath, { signal })) {
        const order = znode && decodeOrder(znode.data);
        // A damaged order, and one for an earlier session, change nothing.
        if (order?.session === grant.fence.token && !signal.aborted) this.#runs.obey(order.holdings);
      }
    } finally {
      this.end('released');
      stop();
    }
  }

  /** Ends the session, which aborts the signals of all shards. */
  end(reason: GrantEnd): void {
    this.#runs.end(reason);
    this.#over.abort();
  }

  /** Resolves when the worker has no shards. */
  async emptied(): Promise<void> {
    await this.#runs.emptied();
  }
}

/** How often it looks whether an operator has damaged the report. */
const CHECK_MS = 30_000;

/** Keeps the znode of a session at the newest report. Changes during a write are written together. */
class ReportWriter {
  readonly #client: Client;
  readonly #path: string;
  readonly #read: () => Buffer;
  readonly #logger: Logger;
  #isChanged = false;
  #writing: Promise<void> | undefined;
  #written: Buffer | undefined;

  /** `path`: the znode of the session. `read` gives the report. */
  constructor(client: Client, path: string, read: () => Buffer, logger: Logger) {
    this.#client = client;
    this.#path = path;
    this.#read = read;
    this.#logger = logger;
  }

  /** Has the newest report written. */
  readonly changed = (): void => {
    this.#isChanged = true;
    this.#writing ??= this.#write();
  };

  /** Resolves when everything is written, or the session has ended. Never rejects. */
  async written(): Promise<void> {
    await this.#writing;
  }

  /** Writes the report again when another program has changed it, until the signal aborts. */
  async repair(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await pause(this.#client.lifetime.timers, CHECK_MS, signal).catch(() => undefined);
      if (this.#writing !== undefined) continue;
      const znode = await this.#client.getOrUndefined(this.#path, { signal }).catch(() => undefined);
      if (znode !== undefined && this.#writing === undefined && this.#written?.equals(znode.data) === false)
        this.changed();
    }
  }

  async #write(): Promise<void> {
    // What changes in the same turn is one report.
    await Promise.resolve();
    const log = (error: unknown): void =>
      this.#logger('warn', 'failed to report shards', { path: this.#path, cause: describeError(error) });
    const { timers } = this.#client.lifetime;
    // The end of the session is final, because the next session has a writer of its own.
    await keepTrying({ timers, isFinal: hasEnded, log }, () => this.#writeChanges());
  }

  async #writeChanges(): Promise<void> {
    while (this.#isChanged) {
      this.#isChanged = false;
      const report = this.#read();
      try {
        await this.#client.set(this.#path, report);
        this.#written = report;
      } catch (error) {
        this.#isChanged = true;
        if (!(error instanceof ConnectionLossError)) throw error;
      }
    }
    this.#writing = undefined;
  }
}

const hasEnded = (error: unknown): boolean =>
  error instanceof NoNodeError || error instanceof SessionExpiredError || error instanceof ClientClosedError;
