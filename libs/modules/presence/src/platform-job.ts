import { type Client, ClientClosedError, type Fence } from '@corral/client';
import { Election } from '@corral/recipes';
import { keepTrying, type RetryPolicy } from '@corral/timing';

const PAUSES = { pauseMs: 1000, pauseMsMax: 60_000 };

/** One period during which a job runs on this platform. */
export interface Term {
  /** A write that carries this fence is rejected once another platform may have the job. */
  readonly fence: Fence;
  /** This signal aborts before another platform can get the job, and when this one stops. */
  readonly signal: AbortSignal;
}

export interface PlatformJobOptions {
  /** The platforms stand for election below this znode. */
  readonly path: string;
  /** Operators see the platform under this name in the election. */
  readonly id?: string | undefined;
  /** Creates the znodes that the job needs. It is called before each election, because an operator may have deleted them. */
  prepare?(signal: AbortSignal): Promise<unknown>;
  /** Does the job until the signal aborts. If it returns or throws earlier, this platform goes to the end of the line. */
  run(term: Term): Promise<void>;
  onFailed(error: unknown): void;
}

/**
 * Runs a background job on one platform at a time, such as the recorder of the timeline or the controller of rollouts. Every platform
 * starts the job, the elected one runs it, and the next in line takes over when that one stops or loses its session.
 */
export class PlatformJob {
  readonly #client: Client;
  readonly #options: PlatformJobOptions;
  #stopped = new AbortController();
  #standing: Promise<void> | undefined;

  constructor(client: Client, options: PlatformJobOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Stands for election until `stop`. The method is idempotent. */
  start(): void {
    if (this.#standing !== undefined) return;
    this.#stopped = new AbortController();
    this.#standing = this.#stand(this.#stopped.signal);
  }

  /** Resolves when the job has ended here, and the next platform can have it. */
  async stop(): Promise<void> {
    const standing = this.#standing;
    this.#standing = undefined;
    this.#stopped.abort();
    await standing;
  }

  async #stand(signal: AbortSignal): Promise<void> {
    const { id, path } = this.#options;
    const { clock } = this.#client.lifetime.host;
    const retries: RetryPolicy = {
      timers: clock.background,
      signal,
      ...PAUSES,
      isFinal: (error) => error instanceof ClientClosedError,
      onFailure: (error) => this.#options.onFailed(error),
    };
    await keepTrying(retries, async () => {
      while (!signal.aborted) {
        await this.#options.prepare?.(signal);
        const election = new Election(this.#client, path, id === undefined ? {} : { id });
        await election.run((grant) => this.#options.run(grant), { signal });
      }
    });
  }
}
