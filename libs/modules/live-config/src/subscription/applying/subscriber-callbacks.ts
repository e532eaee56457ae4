import { messageOf } from '@corral/primitives';
import { type HostClock, withDeadline } from '@corral/timing';
import type { ConfigSnapshot, SnapshotHandler, SnapshotValidator } from '../types.js';

/** How long one validator or handler may take before the release counts as failed. */
const CALLBACK_MS_MAX = 30_000;

type Conceal = (text: string, snapshot: ConfigSnapshot) => string | Promise<string>;

/** The validators and handlers of a subscription, and how they are called. */
export class SubscriberCallbacks {
  readonly #validators: Set<SnapshotValidator>;
  readonly #handlers = new Set<SnapshotHandler>();
  readonly #clock: HostClock;
  readonly #conceal: Conceal;
  readonly #callbackMsMax: number;

  /** `conceal` removes secrets from what a validator says. */
  constructor(
    validators: readonly SnapshotValidator[],
    clock: HostClock,
    conceal: Conceal = (text) => text,
    callbackMsMax = CALLBACK_MS_MAX,
  ) {
    this.#callbackMsMax = callbackMsMax;
    this.#conceal = conceal;
    this.#validators = new Set(validators);
    this.#clock = clock;
  }

  addValidator(validator: SnapshotValidator): () => void {
    this.#validators.add(validator);
    return () => this.#validators.delete(validator);
  }

  addHandler(handler: SnapshotHandler): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  get hasValidators(): boolean {
    return this.#validators.size > 0;
  }

  /** Runs the validators, and returns why one rejects the snapshot. It returns `undefined` if all accept it. */
  async refusal(snapshot: ConfigSnapshot): Promise<string | undefined> {
    for (const validator of this.#validators) {
      const outcome = this.#outcome(() => validator(snapshot));
      const found = isThenable(outcome) ? await outcome : outcome;
      if (typeof found === 'string') return this.#conceal(found, snapshot);
      if (found !== undefined && found.length > 0) {
        const issues = found.map(({ path, message }) => (path === '' ? message : `${path}: ${message}`));
        return this.#conceal(issues.join('; '), snapshot);
      }
    }
    return undefined;
  }

  /** Calls every handler, one after another, and returns their errors. A handler that fails does not keep the others from being called. */
  async tell(snapshot: ConfigSnapshot, previous: ConfigSnapshot | undefined): Promise<string | undefined> {
    const errors: string[] = [];
    for (const handler of [...this.#handlers]) {
      const outcome = this.#outcome(() => handler(snapshot, previous));
      const error = isThenable(outcome) ? await outcome : outcome;
      if (typeof error === 'string') errors.push(error);
    }
    return errors.length === 0 ? undefined : errors.join('; ');
  }

  /** Returns the result of a callback, or its error as text. Only a callback that returns a promise gets a timeout and is awaited. */
  #outcome<T>(callback: () => T | Promise<T>): T | string | Promise<T | string> {
    try {
      const returned = callback();
      return isThenable(returned) ? this.#inTime(Promise.resolve(returned)).catch(messageOf) : returned;
    } catch (error) {
      return messageOf(error);
    }
  }

  #inTime<T>(returned: Promise<T>): Promise<T> {
    const timeoutMs = this.#callbackMsMax;
    if (timeoutMs === Infinity) return returned;
    const late = (): Error => new Error(`did not finish within ${timeoutMs} ms`);
    return withDeadline({ timeoutMs, timers: this.#clock, late }, () => returned);
  }
}

/** Whether a callback has returned a promise. The check looks for `then`, because not every promise is a native `Promise`. */
function isThenable<T>(value: T | PromiseLike<T>): value is PromiseLike<T> {
  return typeof value === 'object' && value !== null && 'then' in value;
}
