import type { CallOptions, Client, FencedCallOptions, Znode } from '@corral/client';
import { checkOptionNames, FENCED_CALL_OPTIONS, SIGNAL_OPTION, withinTimeout } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { checkPlace } from '../check-path.js';
import { deleteIfAny, type FindWrite, readLatest, updateZnode } from '../update-znode.js';
import { type Codec, type InvalidValueError, ZnodeCodec } from './codec.js';

export interface SharedValueOptions<T> {
  /** The codec of the value. Default: JSON, without validation. */
  readonly codec?: Codec<T>;
}

export interface WatchValueOptions extends Pick<CallOptions, 'signal'> {
  /** Called when the codec rejects the data, and the last value then stays in force. Without this option, the watch ends with the error. */
  readonly onInvalid?: (error: InvalidValueError) => void;
}

const VALUE_OPTIONS: OptionNames<SharedValueOptions<unknown>> = { codec: true };
const WATCH_OPTIONS: OptionNames<WatchValueOptions> = { ...SIGNAL_OPTION, onInvalid: true };

/**
 * A typed value that several processes read, change and watch.
 *
 * ```ts
 * const limits = new SharedValue<Limits>(client, '/mail/limits');
 * await limits.update((now) => ({ ...now, perHour: 500 }));
 * ```
 *
 * Limits: one znode. `update` can throw `ConnectionLossError` after a lost reply.
 */
export class SharedValue<T> {
  readonly path: string;
  readonly #client: Client;
  readonly #codec: ZnodeCodec<T>;

  /** @throws InvalidPathError, InvalidOptionError */
  constructor(client: Client, path: string, options: SharedValueOptions<T> = {}) {
    const { codec } = checkOptionNames(options, VALUE_OPTIONS);
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#codec = new ZnodeCodec(codec);
  }

  /** The value with all changes that were acknowledged to any process; `undefined` if there is none. @throws InvalidValueError */
  get(call: CallOptions = {}): Promise<T | undefined> {
    return withinTimeout(this.#client.lifetime, `get ${this.path}`, call, async (limited) =>
      this.#decode(await readLatest(this.#client, this.path, limited)),
    );
  }

  /**
   * Replaces the value with the result of `change`, and resolves with that result. No change of another process is lost, because `change`
   * is called again if one was faster. With a `fence`, only the holder of a grant can write.
   * @throws InvalidValueError, FencedError, CallTimeoutError, the signal's reason, what `change` throws; ConnectionLossError if the reply
   * was lost and the znode has this value, since another process may have written the same
   */
  update(change: (value: T | undefined) => T, call?: FencedCallOptions): Promise<T> {
    return this.#write((znode) => change(this.#decode(znode)), undefined, call);
  }

  /** Replaces the value unconditionally, even if the stored one is invalid. @throws what `update` does */
  async set(value: T, call?: FencedCallOptions): Promise<void> {
    await this.#write(() => value, true, call);
  }

  /**
   * Deletes the value, and succeeds even if there is none. If the reply is lost, it deletes again, which also deletes a value that another
   * process has written meanwhile.
   * @throws NotEmptyError, FencedError, CallTimeoutError, the signal's reason
   */
  async delete(call?: FencedCallOptions): Promise<void> {
    await deleteIfAny(this.#client, this.path, call);
  }

  /**
   * Yields the current value, and then the newest after each change, across reconnects and sessions. It yields `undefined` while there is
   * no value. Quick changes may be coalesced.
   * @throws InvalidValueError without `onInvalid`
   */
  async *watch(options: WatchValueOptions = {}): AsyncIterable<T | undefined> {
    const { onInvalid, signal } = checkOptionNames(options, WATCH_OPTIONS);
    for await (const znode of this.#client.watchData(this.path, { signal })) {
      let value: T | undefined;
      try {
        value = this.#decode(znode);
      } catch (error) {
        if (onInvalid === undefined) throw error;
        onInvalid(error as InvalidValueError);
        continue;
      }
      yield value;
    }
  }

  /** `isSameEnough`: whether the value counts as written when the reply was lost and the znode has it. */
  #write(
    change: (znode: Znode | undefined) => T,
    isSameEnough: true | undefined,
    call: FencedCallOptions = {},
  ): Promise<T> {
    const run = async (limited: FencedCallOptions): Promise<T> => {
      let value!: T;
      const toChange = (znode: Znode | undefined): { data: Buffer; find: FindWrite } => {
        value = change(znode);
        const data = this.#codec.encode(this.path, value);
        const find: FindWrite = (found, writeCount) => {
          if (found.equals(data)) return isSameEnough;
          // Of two writes to one version, one was rejected.
          return writeCount === 1 ? false : undefined;
        };
        return { data, find };
      };
      await updateZnode(this.#client, this.path, toChange, limited);
      return value;
    };
    return withinTimeout(this.#client.lifetime, `update ${this.path}`, call, run, FENCED_CALL_OPTIONS);
  }

  #decode(znode: Znode | undefined): T | undefined {
    return znode && this.#codec.decode(this.path, znode.data);
  }
}
