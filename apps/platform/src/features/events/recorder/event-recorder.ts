import { ClientClosedError, ConnectionLossError, isConnected } from '@corral/client';
import { linkSignals } from '@corral/client/internal';
import { backoffMs, describeError, type Logger } from '@corral/primitives';
import { Election, type Grant } from '@corral/recipes';
import { EVENT_PATHS, prepareEvents } from '@corral/recipes/internal';
import type { Worker } from '../../workers/workers.js';
import { LogWriter, type Retention } from './log-writer.js';
import { RecorderTerm, type TermParts } from './recorder-term.js';

const STEP_MS = 1000;
const RETRY = { minMs: STEP_MS, maxMs: 60_000 };

export interface RecorderParts extends TermParts {
  readonly retention: Retention;
  readonly logger: Logger;
}

/**
 * Writes the timeline. All platforms observe the znodes of the modules, and the elected one records their changes in the order of their
 * zxids. So foreign clients, earlier releases and expired sessions have events too, and no service needs write access to the log.
 */
export class EventRecorder implements Worker {
  failureCount = 0;
  readonly #parts: RecorderParts;
  /** Asks a term for its last step. */
  readonly #stopping = new AbortController();
  readonly #stopped = new AbortController();
  #failuresInARow = 0;
  /** The end of the log at which this platform last left the recording to another. */
  #yieldedAtZxid = 0;
  #term: Promise<void> | undefined;

  constructor(parts: RecorderParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    try {
      await Promise.all([this.#parts.observer.run(this.#stopped.signal), this.#stand()]);
    } finally {
      this.#stopped.abort();
    }
  }

  async stop(): Promise<void> {
    const { client, observer } = this.#parts;
    try {
      if (!isConnected(client.state) || !observer.isCurrent) return;
      await observer.announceStop();
      this.#stopping.abort();
      await this.#term;
    } finally {
      this.#stopped.abort();
    }
  }

  async #stand(): Promise<void> {
    const { client, logger } = this.#parts;
    const { signal } = this.#stopped;
    while (!signal.aborted && !this.#stopping.signal.aborted) {
      try {
        await prepareEvents(client, { signal });
        await new Election(client, EVENT_PATHS.recorder).run((grant) => (this.#term = this.#lead(grant)), { signal });
      } catch (error) {
        if (signal.aborted || error instanceof ClientClosedError) return;
        this.failureCount += 1;
        const level = error instanceof ConnectionLossError ? 'debug' : 'warn';
        logger(level, 'failed to record events, will retry', { cause: describeError(error) });
        await this.#pause(backoffMs(this.#failuresInARow++, RETRY), signal);
      }
    }
  }

  async #lead({ fence, signal: held }: Grant): Promise<void> {
    const { client, retention } = this.#parts;
    const { release, signal } = linkSignals(held, this.#stopped.signal);
    const woken = linkSignals(signal, this.#stopping.signal);
    try {
      const log = new LogWriter(client, retention, { fence, signal });
      await log.open();
      const term = new RecorderTerm(this.#parts, log);
      for (;;) {
        signal.throwIfAborted();
        const isLast = this.#stopping.signal.aborted;
        if (!isLast && (await this.#shouldYield(log.head.throughZxid))) return;
        await term.step(isLast);
        if (isLast) return;
        this.#failuresInARow = 0;
        await this.#pause(STEP_MS, woken.signal);
      }
    } finally {
      this.#term = undefined;
      woken.release();
      release();
    }
  }

  /** A gap is avoidable if another platform has observed without interruption. It gets one chance. */
  async #shouldYield(throughZxid: number): Promise<boolean> {
    const { client, observer } = this.#parts;
    if (!observer.isCurrent || observer.sinceZxid <= throughZxid || this.#yieldedAtZxid === throughZxid) return false;
    this.#yieldedAtZxid = throughZxid;
    const { observers } = EVENT_PATHS;
    const stats = await Promise.all(
      (await client.children(observers)).map((id) => client.exists(`${observers}/${id}`)),
    );
    return stats.some((stat) => stat !== undefined && stat.mzxid <= throughZxid);
  }

  #pause(delayMs: number, signal: AbortSignal): Promise<void> {
    return this.#parts.client.lifetime.host.clock.background.sleep(delayMs, signal).catch(() => undefined);
  }
}
