import { AddWatchMode, OpCode } from '@corral/model';
import type { OptionNames } from '@corral/primitives';
import { onAbort } from '@corral/timing';
import { type CallOptions, SIGNAL_OPTION } from '../call-options.js';
import { checkOptionNames } from '../check-option.js';
import type { Context } from '../context.js';
import { ClientClosedError, ConnectionLossError, SessionExpiredError } from '../errors/connection-errors.js';
import { NoAuthError, UnimplementedError } from '../errors/server-errors.js';
import { addWatch } from '../operations/operations.js';
import type { PersistentListener } from '../watches/persistent-watches.js';
import { removePersistentWatch } from '../watches/remove-persistent-watch.js';
import type { Resync, WatchEvent } from '../watches/watch-event.js';
import { AsyncQueue } from './async-queue.js';
import { DerivedEvents } from './derived-events.js';
import { UnreadableChildren } from './unreadable-children.js';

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
