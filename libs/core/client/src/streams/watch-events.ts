import { AddWatchMode, OpCode, type Stat, WatcherType } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { AsyncQueue, onAbort } from '@corral/timing';
import { type CallOptions, SIGNAL_OPTION } from '../call-options.js';
import { checkOptionNames } from '../check-option.js';
import type { Context } from '../context.js';
import { ClientClosedError, ConnectionLossError, SessionExpiredError } from '../errors/connection-errors.js';
import { NoAuthError, UnimplementedError } from '../errors/server-errors.js';
import { addWatch, removeWatches } from '../operations/operations.js';
import { submit } from '../requests/submit.js';
import type { SessionDriver } from '../session/session-driver.js';
import type { PersistentListener } from '../watches/persistent-watches.js';
import type { Resync, WatchEvent } from '../watches/watch-event.js';
import { watchChildren, watchData } from './watch-value.js';

export interface WatchEventsOptions extends Pick<CallOptions, 'signal'> {
  /** Whether to watch everything below the path too. */
  readonly recursive?: boolean;
}

const WATCH_EVENTS_OPTIONS: OptionNames<WatchEventsOptions> = { ...SIGNAL_OPTION, recursive: true };

/** Beyond so many unread events, a slow consumer gets one `resync` instead. */
const UNREAD_EVENTS_MAX = 10_000;

const RESYNC: Resync = Object.freeze({ type: 'resync' });

/** The events of a persistent watch, with a `resync` when it is set and after each reconnect. */
export function watchEvents(
  context: Context,
  path: string,
  options: WatchEventsOptions,
): AsyncIterable<WatchEvent | Resync> {
  context.full(path);
  checkOptionNames(options, WATCH_EVENTS_OPTIONS);
  return { [Symbol.asyncIterator]: () => new EventWatch(context, path, options).queue };
}

class EventWatch {
  readonly queue: AsyncQueue<WatchEvent | Resync>;
  readonly #context: Context;
  readonly #path: string;
  readonly #recursive: boolean;
  #isPersistent = false;
  #derived: DerivedEvents | undefined;
  #unreadable: UnreadableChildren | undefined;

  constructor(context: Context, path: string, { recursive = false, signal }: WatchEventsOptions) {
    this.#context = context;
    this.#path = path;
    this.#recursive = recursive;
    let stopListening = (): void => undefined;
    const stopStates = context.driver.states.listen((state) => {
      if (state === 'closed') this.#fail(context.driver.closedError);
    });
    this.queue = new AsyncQueue<WatchEvent | Resync>({
      itemsMax: UNREAD_EVENTS_MAX,
      collapse: () => [RESYNC],
      onEnd: () => {
        stopListening();
        stopStates();
        this.#stop();
      },
    });
    stopListening = onAbort(signal, () => this.queue.end());
    if (!this.queue.isEnded) this.#start();
  }

  readonly #listener: PersistentListener = {
    onEvent: (event) => {
      if (event.type === 'children') this.#unreadable?.reported();
      this.queue.push(event);
    },
    onSet: () => {
      this.queue.push(RESYNC);
    },
    onFailed: (error) => {
      this.#isPersistent = false;
      this.#cover(false);
      this.#fallBack(error);
    },
    onCovered: (isCovered) => {
      this.#cover(isCovered);
    },
  };

  /** While a recursive watch replaces this one, one-shot watches report what it leaves out. */
  #cover(isCovered: boolean): void {
    this.#unreadable?.stop();
    this.#unreadable = undefined;
    if (!isCovered) return;
    this.#unreadable = new UnreadableChildren(this.#context, this.#path, {
      onEvent: (event) => {
        this.queue.push(event);
      },
      onFailed: (error) => {
        // Without the permission to read the list, a watch of its own would report nothing either.
        if (!(error instanceof NoAuthError)) this.#fail(error);
      },
    });
  }

  #start(): void {
    const { driver } = this.#context;
    const fullPath = this.#context.full(this.#path);
    if (driver.lacks(OpCode.addWatch)) {
      this.#fallBack(new UnimplementedError('addWatch', this.#path));
      return;
    }
    const refusal = driver.watches.refusal(this.#path);
    if (refusal !== undefined) {
      this.#fail(refusal);
      return;
    }
    this.#isPersistent = true;
    driver.watches.persistent.add(fullPath, this.#recursive, this.#listener);
    // One kind for all listeners of this path.
    const recursive = driver.watches.persistent.has(fullPath, true);
    const mode = recursive ? AddWatchMode.persistentRecursive : AddWatchMode.persistent;
    const seen = driver.session.lastZxid;
    const operation: typeof addWatch = {
      ...addWatch,
      write: (writer, body) => {
        driver.watches.persistent.sent(fullPath);
        addWatch.write?.(writer, body);
      },
    };
    this.#context.ask(operation, this.#path, { path: fullPath, mode }).then(
      () => {
        if (recursive) driver.setWatchesAgain(driver.watches.childWatchesBeside([fullPath], seen));
        if (this.#isPersistent) this.#listener.onSet();
      },
      (error: unknown) => {
        this.#notSet(error, fullPath);
      },
    );
  }

  #notSet(error: unknown, fullPath: string): void {
    // The next connection restores this watch with all others.
    const comesLater = error instanceof SessionExpiredError || error instanceof ConnectionLossError;
    if (!this.#isPersistent || comesLater) return;
    this.#context.driver.watches.persistent.remove(fullPath, this.#recursive, this.#listener);
    this.#isPersistent = false;
    if (error instanceof UnimplementedError) this.#fallBack(error);
    else this.#fail(error instanceof Error ? error : new Error(String(error)));
  }

  /** Without a persistent watch, as on servers before 3.6, one-shot watches replace a plain one. */
  #fallBack(error: Error): void {
    if (this.queue.isEnded) return;
    if (this.#recursive) {
      this.queue.end(error);
      return;
    }
    this.#derived = new DerivedEvents(this.#context, this.#path, {
      onEvent: this.#listener.onEvent,
      onSet: this.#listener.onSet,
      onFailed: (failure) => {
        this.#fail(failure);
      },
    });
  }

  #fail(error: Error | undefined): void {
    this.queue.end(error instanceof ClientClosedError ? undefined : error);
  }

  #stop(): void {
    this.#derived?.stop();
    this.#cover(false);
    if (!this.#isPersistent) return;
    this.#isPersistent = false;
    const { driver } = this.#context;
    const fullPath = this.#context.full(this.#path);
    if (driver.watches.persistent.remove(fullPath, this.#recursive, this.#listener)) {
      void removePersistentWatch(driver, fullPath, this.#recursive);
    }
  }
}

/** The events between two readings of a znode. */
function eventsBetween(path: string, before: Stat | undefined, after: Stat | undefined): WatchEvent[] {
  if (before === undefined && after === undefined) return [];
  if (before === undefined) return [{ type: 'created', path }];
  if (after === undefined) return [{ type: 'deleted', path }];
  if (before.czxid !== after.czxid)
    return [
      { type: 'deleted', path },
      { type: 'created', path },
    ];
  const events: WatchEvent[] = [];
  if (before.mzxid !== after.mzxid) events.push({ type: 'changed', path });
  if (before.pzxid !== after.pzxid) events.push({ type: 'children', path });
  return events;
}

/** Receives the events. */
type DerivedEventsListener = Omit<PersistentListener, 'onCovered'>;

/** Derives the events of a persistent watch from one-shot watches, for servers before 3.6. Quick changes may give one event. */
class DerivedEvents {
  readonly #path: string;
  readonly #listener: DerivedEventsListener;
  readonly #stop = new AbortController();
  #known: { readonly stat: Stat | undefined } | undefined;

  constructor(context: Context, path: string, listener: DerivedEventsListener) {
    this.#path = path;
    this.#listener = listener;
    const call = { signal: this.#stop.signal };
    void this.#follow(watchData(context, path, call));
    void this.#follow(watchChildren(context, path, call));
  }

  stop(): void {
    this.#stop.abort();
  }

  async #follow(values: AsyncIterable<{ readonly stat: Stat } | undefined>): Promise<void> {
    try {
      for await (const value of values) this.#saw(value?.stat);
    } catch (error) {
      this.stop();
      this.#listener.onFailed(error instanceof Error ? error : new Error(String(error)));
    }
  }

  #saw(stat: Stat | undefined): void {
    const known = this.#known;
    // Two readings may overtake each other: an older stat is ignored.
    if (known?.stat !== undefined && stat !== undefined && stat.czxid === known.stat.czxid) {
      if (stat.mzxid < known.stat.mzxid || stat.pzxid < known.stat.pzxid) return;
    }
    this.#known = { stat };
    if (known === undefined) this.#listener.onSet();
    else for (const event of eventsBetween(this.#path, known.stat, stat)) this.#listener.onEvent(event);
  }
}

/** Receives the events. */
type UnreadableChildrenListener = Pick<PersistentListener, 'onEvent' | 'onFailed'>;

/**
 * A recursive watch does not report a created or deleted child that the client may not read. This follows the list of children with one-shot
 * watches, and compares its version with the number of reported changes. Quick changes may give one event.
 */
class UnreadableChildren {
  readonly #path: string;
  readonly #listener: UnreadableChildrenListener;
  readonly #stop = new AbortController();
  #known: Stat | undefined;
  #reportedCount = 0;

  constructor(context: Context, path: string, listener: UnreadableChildrenListener) {
    this.#path = path;
    this.#listener = listener;
    void this.#follow(context);
  }

  /** The recursive watch has reported a change of the list. */
  reported(): void {
    this.#reportedCount += 1;
  }

  stop(): void {
    this.#stop.abort();
  }

  async #follow(context: Context): Promise<void> {
    try {
      const { signal } = this.#stop;
      for await (const list of watchChildren(context, this.#path, { signal })) this.#saw(list?.stat);
    } catch (error) {
      if (!this.#stop.signal.aborted)
        this.#listener.onFailed(error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** A change that was reported before this reading may be reported again after the next: better twice than never. */
  #saw(stat: Stat | undefined): void {
    const known = this.#known;
    const reportedCount = this.#reportedCount;
    this.#known = stat;
    this.#reportedCount = 0;
    if (known === undefined || stat === undefined || known.czxid !== stat.czxid) return;
    if (stat.cversion - known.cversion === reportedCount) return;
    this.#listener.onEvent({ type: 'children', path: this.#path, zxid: stat.pzxid });
  }
}

/**
 * Removes a persistent watch from the server after its last listener. Servers before 3.9 remove all watches of a path at once, so the others are
 * set again: one-shot watches relative to the last seen zxid, so that no change is missed; persistent ones with a `resync`.
 */
async function removePersistentWatch(driver: SessionDriver, path: string, recursive: boolean): Promise<void> {
  const { persistent } = driver.watches;
  // The server has only the recursive one of the two, and keeps it.
  if (!driver.isReady || (!recursive && persistent.has(path, true))) return;
  const seen = driver.session.lastZxid;
  try {
    await submit(driver, { operation: removeWatches, body: { path, type: WatcherType.any }, path });
    driver.setWatchesAgain(driver.watches.setWatchesOf(path, seen));
  } catch (error) {
    // The watch stays until the connection ends; its events have no listener.
    driver.settings.logger('debug', 'failed to remove watch', { path, cause: String(error) });
    return;
  }
  if (recursive && persistent.has(path, false)) await setPlainWatchAgain(driver, path);
}

async function setPlainWatchAgain(driver: SessionDriver, path: string): Promise<void> {
  const { persistent } = driver.watches;
  // A recursive one may have been added in the meantime.
  const mode = persistent.has(path, true) ? AddWatchMode.persistentRecursive : AddWatchMode.persistent;
  try {
    await submit(driver, { operation: addWatch, body: { path, mode }, path });
    for (const { onSet } of persistent.of(path, false)) onSet();
  } catch (error) {
    // The next connection restores all watches.
    if (!driver.isReady) return;
    for (const listener of persistent.of(path, false)) {
      persistent.remove(path, false, listener);
      listener.onFailed(error instanceof Error ? error : new Error(String(error)));
    }
  }
}
