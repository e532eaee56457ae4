/**
 * A hybrid application connects to its broker before its hooks have run, and a queue's worker begins in the first of them. The messages that
 * wait for a new replica would then reach providers that have no database yet, and most brokers do not deliver a failed message again. So
 * every consumer waits at this gate, which `SettledStart` opens. A hook may itself wait for a message, so the gate also opens after a time.
 */
import { Connection, type CorralOptions } from '@corral/sdk/internal';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleInit } from '@nestjs/common';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { START_WAIT_MS_DEFAULT } from '../lifecycle/slow-start.js';
import { log } from '../nest-logging.js';

/** A worker may loop for ever in `onApplicationBootstrap`, so those hooks get less time than `onModuleInit`, where migrations run. */
const BOOTSTRAP_MS_MAX = 20_000;

@Injectable()
export class ConsumerGate implements OnModuleInit, OnApplicationBootstrap {
  #isOpen = false;
  readonly #waiting: (() => void)[] = [];
  readonly #joins: (() => unknown)[] = [];
  #cancelTimer: (() => void) | undefined;

  constructor(
    @Inject(Connection) private readonly connection: Pick<Connection, 'clock'>,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
  ) {}

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** NestJS calls the hooks of this module before all others of their kind. */
  onModuleInit(): void {
    this.#openAfter(this.options.startWaitMsMax ?? START_WAIT_MS_DEFAULT);
  }

  onApplicationBootstrap(): void {
    this.#openAfter(BOOTSTRAP_MS_MAX);
  }

  /** Resolves when the consumers have joined their groups, as they would have before the hooks. */
  async open(): Promise<void> {
    this.#isOpen = true;
    this.#cancelTimer?.();
    for (const pass of this.#waiting.splice(0)) pass();
    await Promise.all(this.#joins.splice(0).map(async (join) => join()));
  }

  /**
   * Calls `join` once the gate is open, and does not wait for that. A broker gives each member of a group its share of the messages, so a
   * member that only held them would keep them from the replicas that are ready.
   */
  joinWhenOpen(join: () => unknown): unknown {
    return this.#isOpen ? join() : void this.#joins.push(join);
  }

  cancelJoins(): void {
    this.#joins.length = 0;
  }

  /** Returns a function that calls `action` once the gate is open. It is a proxy, because libraries read a handler's properties and length. */
  hold<Action extends (...args: never[]) => unknown>(action: Action): Action {
    return new Proxy(action, {
      apply: (target, self, args): unknown => {
        const act = (): unknown => Reflect.apply(target, self, args);
        return this.#isOpen ? act() : new Promise<void>((pass) => this.#waiting.push(pass)).then(act);
      },
    });
  }

  #openAfter(waitedMs: number): void {
    this.#cancelTimer?.();
    if (this.#isOpen || waitedMs === Infinity) return;
    this.#cancelTimer = this.connection.clock.background.after(waitedMs, () => {
      if (this.#waiting.length > 0) log('warn', 'taking messages before the hooks have ended', { waitedMs });
      void this.open();
    });
  }
}
