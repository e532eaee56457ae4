import { Backoff } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import type { RunHost } from './options.js';
import type { Subject } from './output/discovery.js';

/**
 * Has a release judged again whose templates or validators failed. They also depend on instances, files and names outside the release,
 * so the cause may pass.
 */
export class RejectionRetry {
  readonly #clock: HostClock;
  readonly #backoff: Backoff;
  readonly #retry: () => void;
  #rejected: { readonly revision: string; readonly subjects: ReadonlySet<Subject> } | undefined;
  #timer: unknown;

  /** `retry` must do nothing if the release is no longer wanted. */
  constructor({ clock, random }: Pick<RunHost, 'clock' | 'random'>, retry: () => void) {
    this.#clock = clock.background;
    this.#backoff = new Backoff({ minMs: 1000, maxMs: 60_000 }, random);
    this.#retry = retry;
  }

  /** What the rejected release lists. It must stay watched, although the release in force may not use it. */
  get subjects(): Iterable<Subject> {
    return this.#rejected?.subjects ?? [];
  }

  rejected(revision: string, subjects: ReadonlySet<Subject>): void {
    if (revision !== this.#rejected?.revision) this.#backoff.reset();
    this.#rejected = { revision, subjects };
    this.#clock.clearTimeout(this.#timer);
    this.#timer = this.#clock.setTimeout(this.#retry, this.#backoff.nextDelayMs());
  }

  instancesChanged(): void {
    if (this.#rejected !== undefined) this.#retry();
  }

  /** A release has replaced the one in force. */
  reset(): void {
    this.#rejected = undefined;
    this.#clock.clearTimeout(this.#timer);
  }
}
