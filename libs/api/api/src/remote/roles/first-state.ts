import type { CallOptions, Timers } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { unlessAborted } from '@corral/timing';
import { once } from 'node:events';

/** Lets callers wait for the first state of a watch. While the watch is refused, they get that error instead of waiting. */
export class FirstState {
  readonly #changes = new EventTarget();
  #next: Promise<unknown> | undefined;
  #hasArrived = false;
  #refusal: Error | undefined;

  constructor(
    private readonly timers: Timers,
    private readonly subject: string,
  ) {}

  get hasArrived(): boolean {
    return this.#hasArrived;
  }

  arrive(): void {
    this.#hasArrived = true;
    this.#wake();
  }

  refuse(error: Error): void {
    this.#refusal = error;
    this.#wake();
  }

  async wait(call: CallOptions = {}): Promise<void> {
    if (!this.hasArrived && this.#refusal === undefined) {
      const next = (this.#next ??= once(this.#changes, 'change'));
      await withinTimeout({ timers: this.timers }, this.subject, call, ({ signal }) => unlessAborted(next, signal));
    }
    if (!this.#hasArrived) throw this.#refusal!;
  }

  #wake(): void {
    if (this.#next !== undefined) this.#changes.dispatchEvent(new Event('change'));
    this.#next = undefined;
  }
}
