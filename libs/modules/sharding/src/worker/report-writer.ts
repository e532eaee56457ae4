import { type Client, ClientClosedError, ConnectionLossError, NoNodeError, SessionExpiredError } from '@corral/client';
import { describeError, type Logger } from '@corral/primitives';
import { keepTrying, pause } from '@corral/timing';

/** After an error of the server, such as a missing permission. */
const RETRY_MS = 1000;
/** How often it looks whether an operator has damaged the report. */
const CHECK_MS = 30_000;

/** Keeps the znode of a session at the newest report. Changes during a write are written together. */
export class ReportWriter {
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
    await keepTrying({ timers, pauseMs: RETRY_MS, isFinal: hasEnded, log }, () => this.#writeChanges());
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
