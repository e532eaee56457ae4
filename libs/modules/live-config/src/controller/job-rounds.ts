import type { Client, Fence } from '@corral/client';
import { PlatformJob, type Term } from '@corral/presence';
import { type HostClock, keepTrying } from '@corral/timing';
import { InvalidInputError } from '../values/errors.js';
import { type ConfigClient, ensureZnode } from '../znodes/client-port.js';

export interface JobRoundsOptions {
  /** The platforms stand for election below this znode. */
  readonly election: string;
  /** Operators see the platform under this name. */
  readonly id: string;
  readonly intervalMs: number;
  readonly clock: HostClock;
  /** Does one round. The signal aborts when the job ends on this platform. */
  readonly round: (signal: AbortSignal) => Promise<void>;
  /** Called each time this platform gets the job, before the first round. */
  readonly onElected?: (() => void) | undefined;
  /** Called when this platform stops running the rounds. */
  readonly onIdle?: (() => void) | undefined;
  readonly onFailed: (error: unknown) => void;
}

/** A `PlatformJob` that works in rounds. A round that fails is reported, and the next one follows at the usual time. */
export class JobRounds {
  readonly #client: Client;
  readonly #options: JobRoundsOptions;
  readonly #job: PlatformJob;
  #fence: Fence | undefined;
  #isActive = false;

  /** @throws InvalidInputError */
  constructor(client: ConfigClient, options: JobRoundsOptions) {
    const { election, id, intervalMs, onFailed } = options;
    if (!(intervalMs >= 1)) throw new InvalidInputError('intervalMs', 'must be 1 or more milliseconds');
    // The public constructors declare the narrower type, but are always given a whole client.
    this.#client = client as Client;
    this.#options = options;
    this.#job = new PlatformJob(this.#client, {
      path: election,
      id,
      prepare: (signal) => ensureZnode(client, election, signal),
      run: (term) => this.#run(term),
      onFailed,
    });
  }

  /** Whether this platform does the rounds, as far as it knows. */
  get isActive(): boolean {
    return this.#isActive;
  }

  /** The writes of a round carry this fence, so that they fail once another platform may have taken over. */
  get fence(): Fence | undefined {
    return this.#fence;
  }

  start(): void {
    this.#job.start();
  }

  /** Stops the rounds, and lets another platform take over. */
  stop(): Promise<void> {
    return this.#job.stop();
  }

  async #run({ fence, signal }: Term): Promise<void> {
    const { clock, intervalMs, onFailed, round } = this.#options;
    this.#fence = fence;
    this.#options.onElected?.();
    const onFailure = (error: unknown): void => {
      this.#setActive(false);
      onFailed(error);
    };
    await keepTrying({ timers: clock, signal, pauseMs: intervalMs, isEndless: true, onFailure }, async () => {
      this.#setActive(true);
      await round(signal);
    });
    this.#setActive(false);
  }

  #setActive(isActive: boolean): void {
    this.#isActive = isActive;
    if (!isActive) this.#options.onIdle?.();
  }
}
