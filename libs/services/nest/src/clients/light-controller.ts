/**
 * An `AbortController` for the path of every message. On Node.js 20, creating a signal and listening to it costs as much as sending the
 * message, and almost no signal ever aborts. This one has only what Corral's own functions use, so it must not be passed to those of Node.js.
 */
export class LightController implements AbortController {
  aborted = false;
  reason: unknown;
  readonly #listeners: (() => void)[] = [];

  get signal(): AbortSignal {
    return this as unknown as AbortSignal;
  }

  abort(reason: unknown = new DOMException('This operation was aborted', 'AbortError')): void {
    if (this.aborted) return;
    this.aborted = true;
    this.reason = reason;
    for (const listener of this.#listeners.splice(0)) listener();
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }

  addEventListener(_type: 'abort', listener: () => void): void {
    if (!this.aborted) this.#listeners.push(listener);
  }

  removeEventListener(_type: 'abort', listener: () => void): void {
    const index = this.#listeners.indexOf(listener);
    if (index < 0) return;
    // The order does not matter, and this way nothing is moved.
    this.#listeners[index] = this.#listeners.at(-1)!;
    this.#listeners.pop();
  }

  /** `onAbort` lifts the limit on listeners, for which Node.js would throw a costly error without this method. */
  setMaxListeners(): void {}
}
