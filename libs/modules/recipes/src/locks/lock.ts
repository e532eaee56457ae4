import type { CallOptions, Client } from '@corral/client';
import { CALL_OPTIONS, checkFunction, type OptionNames, withinTimeout } from '@corral/client/internal';
import { checkPlace } from '../check-path.js';
import { type Grant, thenRelease } from '../grant/grant.js';

/** The base class of `Mutex`, `MultiLock`, `Semaphore` and both sides of a `ReadWriteLock`. */
export abstract class Lock<Held extends Grant = Grant, Options extends CallOptions = CallOptions> {
  protected readonly client: Client;
  /** The parent of the contenders' znodes. */
  readonly path: string;

  /** @throws InvalidPathError */
  constructor(client: Client, path: string) {
    this.client = client;
    this.path = checkPlace(client, path);
  }

  /** Resolves with a grant; with `undefined` if `mayWait` is false and it would have to wait. */
  protected abstract obtain(options: Options, mayWait: boolean): Promise<Held | undefined>;

  /**
   * Waits in line and resolves with the grant. If the session is lost meanwhile, the wait continues at the end of the line.
   * @throws CallTimeoutError, the signal's reason, ForeignZnodeError, ClientClosedError
   */
  async acquire(options?: Options): Promise<Held> {
    return (await this.#obtainWithinTimeout(options, true))!;
  }

  /** Resolves with the grant if it is free now, otherwise with `undefined`. */
  tryAcquire(options?: Options): Promise<Held | undefined> {
    return this.#obtainWithinTimeout(options, false);
  }

  /**
   * Acquires the lock, runs the action and releases the lock. It resolves only when the next process can have the grant, so a process that
   * the caller then notifies succeeds with `tryAcquire`. The options limit only the wait. The action must watch `grant.signal` itself.
   * @throws GrantLostError if the grant was lost before the action ended; and what `acquire` and the action throw
   */
  async run<T>(action: (grant: Held) => Promise<T> | T, options?: Options): Promise<T> {
    checkFunction('action', action);
    const grant = await this.acquire(options);
    return thenRelease(grant, async () => {
      const result = await action(grant);
      grant.throwIfLost();
      return result;
    });
  }

  /** The names of the options. */
  protected get optionNames(): OptionNames<Options> {
    return CALL_OPTIONS as OptionNames<Options>;
  }

  #obtainWithinTimeout(options: Options | undefined, mayWait: boolean): Promise<Held | undefined> {
    const run = (limited: Options): Promise<Held | undefined> => this.obtain(limited, mayWait);
    const { lifetime } = this.client;
    return withinTimeout(lifetime, `acquire ${this.path}`, options ?? ({} as Options), run, this.optionNames);
  }
}
