import { AsyncQueue, onAbort } from '@corral/timing';
import { type CallOptions, SIGNAL_OPTION } from '../call-options.js';
import { checkOptionNames } from '../check-option.js';
import type { Context } from '../context.js';
import { ClientClosedError, ConnectionLossError, SessionExpiredError } from '../errors/connection-errors.js';
import { type ChildList, exists, getChildren2IfAny, getDataIfAny, type Znode } from '../operations/operations.js';
import type { Operation } from '../requests/request.js';
import { unpooled } from '../unpooled.js';
import type { Watcher } from '../watches/watch-event.js';
import type { Cancelable, WatchKind } from '../watches/watch-table.js';

/** What is read, and when two readings are the same. */
interface Subject<T> {
  readonly kind: WatchKind;
  readonly operation: Operation<{ readonly path: string; readonly watch: boolean }, T | undefined>;
  readonly isSame: (one: T, other: T) => boolean;
  /** A reading as it is kept until the next change. */
  readonly kept: (value: T) => T;
}

const DATA: Subject<Znode> = {
  kind: 'data',
  operation: getDataIfAny,
  isSame: ({ stat: a }, { stat: b }) => a.czxid === b.czxid && a.mzxid === b.mzxid && a.mtimeMs === b.mtimeMs,
  kept: ({ data, stat }) => ({ data: unpooled(data), stat }),
};

const CHILDREN: Subject<ChildList> = {
  kind: 'children',
  operation: getChildren2IfAny,
  isSame: ({ stat: a }, { stat: b }) => a.czxid === b.czxid && a.pzxid === b.pzxid && a.ctimeMs === b.ctimeMs,
  kept: (children) => children,
};

/** Yields the znode's data now, then the newest after each change; `undefined` while it does not exist. */
export function watchData(
  context: Context,
  path: string,
  call?: Pick<CallOptions, 'signal'>,
): AsyncIterable<Znode | undefined> {
  return watchValue(context, path, DATA, call);
}

/** Yields the znode's children, likewise. */
export function watchChildren(
  context: Context,
  path: string,
  call?: Pick<CallOptions, 'signal'>,
): AsyncIterable<ChildList | undefined> {
  return watchValue(context, path, CHILDREN, call);
}

function watchValue<T>(
  context: Context,
  path: string,
  subject: Subject<T>,
  call: Pick<CallOptions, 'signal'> | undefined,
): AsyncIterable<T | undefined> {
  // An invalid path is reported by this call, not by the loop.
  context.full(path);
  checkOptionNames(call, SIGNAL_OPTION);
  return { [Symbol.asyncIterator]: () => new ValueWatch(context, path, subject, call?.signal).queue };
}

/**
 * Reads, waits for the watch of that read, and reads again. A change between two reads triggers the watch of the first one, so the
 * last value is never missed. Quick changes may be seen as one.
 */
class ValueWatch<T> {
  readonly queue: AsyncQueue<T | undefined>;
  readonly #context: Context;
  readonly #path: string;
  readonly #subject: Subject<T>;
  #wake: () => void = () => undefined;
  #isStale = true;
  /** The read under way. A finished one would keep its answer alive, and with that a block of Node's buffer pool. */
  #reading: Cancelable | undefined;
  #last: { readonly value: T | undefined } | undefined;

  constructor(context: Context, path: string, subject: Subject<T>, signal: AbortSignal | undefined) {
    this.#context = context;
    this.#path = path;
    this.#subject = subject;
    let stopListening = (): void => undefined;
    const stopStates = context.driver.states.listen((state) => {
      if (state === 'closed') this.queue.end(endCause(context.driver.closedError));
    });
    this.queue = new AsyncQueue<T | undefined>({
      onEnd: () => {
        stopListening();
        stopStates();
        context.driver.watches.oneShot.remove(context.full(path), this.#watcher);
        // Not by a signal: a listener for each read would cost more than the rest of it.
        this.#reading?.abandon(new Error('the stream has ended'));
        this.#wake();
      },
    });
    stopListening = onAbort(signal, () => this.queue.end());
    void this.#run();
  }

  readonly #watcher: Watcher = () => {
    this.#isStale = true;
    this.#wake();
  };

  readonly #entered = (read: Cancelable): void => {
    this.#reading = read;
  };

  async #run(): Promise<void> {
    while (!this.queue.isEnded) {
      this.#isStale = false;
      try {
        this.#put(await this.#read());
      } catch (error) {
        if (this.queue.isEnded) return;
        // The next read waits for the next connection.
        if (error instanceof SessionExpiredError || error instanceof ConnectionLossError) continue;
        this.queue.end(endCause(error instanceof Error ? error : new Error(String(error))));
        return;
      }
      this.#reading = undefined;
      if (!this.#isStale && !this.queue.isEnded) await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    // The last read may have set the watch after it was removed.
    this.#context.driver.watches.oneShot.remove(this.#context.full(this.#path), this.#watcher);
  }

  #put(value: T | undefined): void {
    const last = this.#last;
    const { isSame } = this.#subject;
    if (last !== undefined) {
      if (value === undefined && last.value === undefined) return;
      if (value !== undefined && last.value !== undefined && isSame(last.value, value)) return;
    }
    this.#last = { value };
    this.queue.push(value);
  }

  async #read(): Promise<T | undefined> {
    const { kept, kind, operation } = this.#subject;
    const watch = { kind, watcher: this.#watcher, onEntered: this.#entered };
    for (;;) {
      const value = await this.#context.read(operation, this.#path, undefined, watch);
      if (value !== undefined) return kept(value);
      const stat = await this.#context.read(exists, this.#path, undefined, { ...watch, kind: 'exists' });
      if (stat === undefined) return undefined;
      // The znode was created between the two requests.
    }
  }
}

/** `close()` ends the streams. If the client closes itself, they fail. */
function endCause(error: Error | undefined): Error | undefined {
  return error instanceof ClientClosedError ? undefined : error;
}
