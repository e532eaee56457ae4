/**
 * Libraries begin to consume whenever they are ready, and stop whenever NestJS closes them. Their handlers then meet a database that is not
 * open yet, or no longer. So every source of work follows one rule: it takes work only between the application's start hooks and its
 * shutdown hooks, not while its instance is drained, and not in a guest.
 *
 * This file has that rule, and knows a source only as a `WorkSource`. Each file in `transports/` and `libraries/` adapts one of them, and
 * `source-adapters.ts` lists those. `source-life-cycle.ts`, `SettledStart` and `GracefulShutdown` report the state of the process.
 */
import { Listeners, messageOf } from '@corral/primitives';
import { mayConsume } from '@corral/sdk/internal';
import { Injectable } from '@nestjs/common';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { asHandler } from '../config/start-code.js';
import { log } from '../nest-logging.js';
import { countWork, type WorkCounters } from './count-work.js';
import type { AdaptedSource, SourceKind, WorkSource } from './work-source.js';

interface Entry {
  readonly source: AdaptedSource;
  state: 'held' | 'taking' | 'stopped';
  /** Resolves when the calls of the source's methods so far have ended. It never rejects. */
  settled: Promise<unknown>;
}

const kindOf = ({ kind }: AdaptedSource): SourceKind => kind ?? 'queue';

/**
 * Starts and stops the application's sources of work. Corral finds those of the [libraries that it knows](services.md#sources-of-work), and
 * you can add your own.
 *
 * @example
 * ```ts
 * import { WorkSources } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 *
 * @Injectable()
 * class Outbox {
 *   constructor(sources: WorkSources) {
 *     let timer: NodeJS.Timeout;
 *     sources.add({
 *       name: 'outbox',
 *       begin: () => (timer = setInterval(() => sources.handle('outbox', () => this.send()), 1000)),
 *       stop: () => clearInterval(timer),
 *     });
 *   }
 *
 *   async send() {}
 * }
 * ```
 */
@Injectable()
export class WorkSources {
  // This class injects nothing, because some libraries begin while the providers that wait for Corral's connection do not exist yet.
  readonly #entries: Entry[] = [];
  readonly #stoppedKinds = new Set<SourceKind>();
  #counters: WorkCounters | undefined;
  readonly #lateConsumers = new Listeners();
  #isOpen = false;
  #isDrained = false;
  #tellOpened!: () => void;
  readonly #opened = new Promise<void>((resolve) => (this.#tellOpened = resolve));

  /** Adds a source. It begins after the start hooks, or at once if those have ended. */
  add(source: WorkSource): void {
    source.hold?.();
    const entry: Entry = { source, state: 'held', settled: Promise.resolve() };
    this.#entries.push(entry);
    if (!this.#isOpen) return;
    this.#logSwitchedOff([entry]);
    this.#updateLogged(entry);
    if (kindOf(source) !== 'server') this.#lateConsumers.emit();
  }

  /**
   * Runs the handler of one message, and returns its result. A shutdown and a drain wait for it, and its outcome counts under `name` for
   * the gates of rollouts and the traffic view.
   */
  handle<Result>(name: string, handler: () => Result): Result {
    return asHandler(() => (this.#counters === undefined ? handler() : countWork(this.#counters, name, handler)));
  }

  /** @internal */
  adopt(source: AdaptedSource): void {
    this.add(source);
  }

  /** @internal Whether the start has got so far that sources may take work. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** @internal Whether some source takes its work from a broker, and not from callers. */
  get hasConsumers(): boolean {
    return this.#entries.some(({ source }) => kindOf(source) !== 'server');
  }

  /** @internal */
  has(kind: SourceKind): boolean {
    return this.#entries.some(({ source }) => kindOf(source) === kind);
  }

  /** @internal */
  countIn(counters: WorkCounters): void {
    this.#counters = counters;
  }

  /** @internal Calls the listener for each consumer that is added after the start. */
  onLateConsumer(listener: () => void): void {
    this.#lateConsumers.add(listener);
  }

  /**
   * @internal Returns a function that calls `action` once the sources may take work. It is for messages that no other replica could take
   * instead. The function is a proxy, because libraries read a handler's properties and length.
   */
  afterOpen<Action extends (...args: never[]) => unknown>(action: Action): Action {
    return new Proxy(action, {
      apply: (target, self, args): unknown => {
        const act = (): unknown => asHandler((): unknown => Reflect.apply(target, self, args));
        return this.#isOpen ? act() : this.#opened.then(act);
      },
    });
  }

  /** @internal Lets the sources begin. It rejects if one fails to, as the start would have without Corral. */
  async open(): Promise<void> {
    if (!this.#isOpen) this.#logSwitchedOff(this.#entries);
    this.#isOpen = true;
    this.#tellOpened();
    await Promise.all(this.#entries.map((entry) => this.#update(entry)));
  }

  /** @internal */
  setDrained(isDrained: boolean): void {
    if (isDrained === this.#isDrained) return;
    this.#isDrained = isDrained;
    for (const entry of this.#entries) this.#updateLogged(entry);
  }

  /** @internal Stops the sources of these kinds for good. The stops count as work in progress, so a shutdown waits for them. */
  async stop(...kinds: SourceKind[]): Promise<void> {
    for (const kind of kinds) this.#stoppedKinds.add(kind);
    const entries = this.#entries.filter(({ source }) => kinds.includes(kindOf(source)));
    if (entries.length === 0) return;
    for (const entry of entries) this.#updateLogged(entry);
    const ended = Promise.all(entries.map(({ settled }) => settled));
    await (this.#counters?.inProgress.during(() => ended) ?? ended);
  }

  #updateLogged(entry: Entry): void {
    this.#update(entry).catch((error: unknown) =>
      log('error', 'failed to begin taking work', { source: entry.source.name, error: messageOf(error) }),
    );
  }

  #update(entry: Entry): Promise<void> {
    const updated = entry.settled.then(() => this.#apply(entry));
    entry.settled = updated.catch(() => undefined);
    return updated;
  }

  async #apply(entry: Entry): Promise<void> {
    const { source, state } = entry;
    if (isSwitchedOff(source)) return;
    const kind = kindOf(source);
    const mustStop = this.#stoppedKinds.has(kind) || (this.#isDrained && kind === 'queue');
    // Only a queue takes nothing at all before it begins. The other kinds are connected by then.
    const isConnected = state === 'taking' || (state === 'held' && kind !== 'queue');
    if (mustStop && isConnected) {
      entry.state = 'stopped';
      await (this.#counters?.inProgress.during(() => stopUntilIdle(source)) ?? stopUntilIdle(source));
    } else if (!mustStop && this.#isOpen && state !== 'taking') {
      entry.state = 'taking';
      // A gate then knows that this process counts its work, even while it has none.
      this.#counters?.outcomes.countRequest('served', 0);
      await source.begin();
    }
  }

  #logSwitchedOff(entries: readonly Entry[]): void {
    const names = new Set(entries.filter(({ source }) => isSwitchedOff(source)).map(({ source }) => source.name));
    if (names.size === 0) return;
    log('warn', 'a guest takes no messages from a broker', {
      sources: [...names].join(', '),
      remedy: 'give this process a broker of its own, and set CORRAL_GUEST=consumer',
    });
  }
}

/**
 * A guest reads the team's configuration, and with it the address of the team's broker, so it would take the team's messages. The address
 * cannot show whose broker it is, because a tunnel also ends on loopback.
 */
function isSwitchedOff(source: AdaptedSource): boolean {
  return kindOf(source) !== 'server' && !mayConsume();
}

/** The handlers of a source may still run if it cannot be stopped, as when its connection has broken. */
async function stopUntilIdle(source: WorkSource): Promise<void> {
  for (const step of [() => source.stop(), () => source.idle?.()]) {
    try {
      await step();
    } catch (error) {
      log('warn', 'failed to stop taking work', { source: source.name, error: messageOf(error) });
    }
  }
  // A message that has just arrived reaches its handler only after it is deserialized.
  await nextTurn();
}
