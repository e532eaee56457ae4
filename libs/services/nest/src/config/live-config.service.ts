import type { CloseOptions, ConfigSnapshot, ConfigValue, DeclaredKey, SubscriptionFailure } from '@corral/live-config';
import type { Declaration } from '@corral/live-config/internal';
import {
  ChangeHandlers,
  type ConfigSource,
  ConfigUsageError,
  ConfigValueMissingError,
  StartReads,
} from '@corral/sdk/internal';
import { AsyncQueue, onAbort } from '@corral/timing';
import type { Type } from '@nestjs/common';
import { isDeepStrictEqual } from 'node:util';
import { Observable, Subject, type Subscriber, Subscription, type TeardownLogic } from 'rxjs';
import type { TypedConfig } from './typed-config.js';
import type { TypedConfigs } from './typed-configs.js';

/**
 * The current configuration of this service. Reads are synchronous look-ups in one snapshot, so all reads between two awaits see the same
 * release. Requires `config` in the options of `CorralModule`.
 *
 * @example
 * ```ts
 * import { LiveConfigService } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 *
 * @Injectable()
 * class Shop {
 *   constructor(private readonly config: LiveConfigService) {}
 *
 *   currency() {
 *     return this.config.get('currency', 'EUR');
 *   }
 * }
 * ```
 */
export class LiveConfigService {
  /** The methods with `@OnConfigChange`; the module adds them at start. */
  readonly handlers = new ChangeHandlers();
  /** @internal */
  readonly startReads: StartReads;
  readonly #given: ConfigSource | undefined;
  readonly #typed: TypedConfigs;
  readonly #changes = new Subject<ConfigSnapshot>();
  /** The declared keys by their names, for as long as the application has read no others. */
  #declared: ReadonlyMap<string, DeclaredKey> | undefined;
  /** The paths that were read before the declaration. */
  #earlyReads: Set<string> | undefined = new Set();
  readonly #stopWatchingSource: (() => void) | undefined;

  /** Without a source, every read throws a `ConfigUsageError`. */
  constructor(source: ConfigSource | undefined, typed: TypedConfigs, startReads = new StartReads()) {
    this.startReads = startReads;
    this.#given = source;
    this.#typed = typed;
    this.#stopWatchingSource = source?.onChange(async (snapshot, previous) => {
      // The first snapshot is no change.
      if (previous !== undefined) await this.handlers.run(snapshot, previous);
      // Streams must not emit a value of a rejected release. A handler that timed out can finish here after its release was rejected.
      if (source.current === snapshot) this.#changes.next(snapshot);
    });
  }

  /** The value at a dotted path such as `pricing.discountPercent`, or the default when there is none. */
  get<T extends ConfigValue = ConfigValue>(path: string): T | undefined;
  get<T extends ConfigValue = ConfigValue>(path: string, fallback: T): T;
  get<T extends ConfigValue>(path: string, fallback?: T): T | undefined {
    if (this.startReads.isStarting) this.startReads.note(path, (snapshot) => snapshot.get(path) ?? fallback);
    this.#noteRead(path);
    return this.#source.current.get<T>(path) ?? fallback;
  }

  /** The value at a dotted path. @throws ConfigValueMissingError */
  getOrThrow<T extends ConfigValue = ConfigValue>(path: string): T {
    const value = this.get<T>(path);
    if (value === undefined) throw new ConfigValueMissingError(path, this.release);
    return value;
  }

  /** The current value and each later one, as an Observable and an async iterable. Ends at shutdown or when `signal` aborts. */
  observe<T extends ConfigValue = ConfigValue>(
    path: string,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): ConfigStream<T | undefined> {
    this.startReads.follow(path);
    this.#noteRead(path);
    return new ConfigStream((subscriber) => {
      if (signal?.aborted) return subscriber.complete();
      let shown = this.#source.current.get<T>(path);
      subscriber.next(shown);
      const subscription = this.#changes.subscribe({
        next: (snapshot) => {
          const value = snapshot.get<T>(path);
          if (isDeepStrictEqual(value, shown)) return;
          shown = value;
          subscriber.next(value);
        },
        complete: () => subscriber.complete(),
      });
      const stop = onAbort(signal, () => subscriber.complete());
      return () => {
        stop();
        subscription.unsubscribe();
      };
    });
  }

  /** An immutable, validated instance of a class, for work that needs the same release across several awaits. */
  typed<T extends object>(declared: Type<T> | TypedConfig<T>, snapshot: ConfigSnapshot = this.snapshot): T {
    return this.#typed.of(snapshot, declared);
  }

  /** All values of the current release. Immutable. */
  get snapshot(): ConfigSnapshot {
    return this.#source.current;
  }

  /** The number of the current release; 0 before the first. */
  get release(): number {
    return this.#source.current.release;
  }

  /** Whether the ensemble is unreachable, so that there may be a newer release. */
  get isStale(): boolean {
    return this.#source.isStale;
  }

  /** The newest release, if this application has rejected it and runs with an older one. */
  get lastFailure(): SubscriptionFailure | undefined {
    return this.#source.lastFailure;
  }

  /** Whether the application has a configuration; without one, every read throws. */
  get isUsed(): boolean {
    return this.#given !== undefined;
  }

  /** @internal `@corral/openfeature` follows and validates the releases through this method. */
  source(): ConfigSource {
    return this.#source;
  }

  /** @internal */
  declare({ isPartial, keys }: Declaration): void {
    const declared = new Map(keys.map((key) => [key.name, key]));
    const readsOthers = isPartial === true || [...(this.#earlyReads ?? [])].some((path) => !declared.has(path));
    this.#earlyReads = undefined;
    this.#declared = readsOthers ? undefined : declared;
    if (keys.length > 0) this.#given?.declare?.({ keys, isPartial: readsOthers });
  }

  /** Code that has this service from `app.get()` shows only by its reads. */
  #noteRead(path: string): void {
    this.#earlyReads?.add(path);
    if (this.#declared?.has(path) === false) this.declare({ keys: [...this.#declared.values()], isPartial: true });
  }

  /** Ends the subscription and all streams. The last values can still be read. */
  async close(options?: CloseOptions): Promise<void> {
    this.#stopWatchingSource?.();
    this.startReads.end();
    this.#changes.complete();
    await this.#given?.close?.(options);
  }

  get #source(): ConfigSource {
    if (this.#given !== undefined) return this.#given;
    throw new ConfigUsageError(
      'this application has no configuration: CorralModule.forRoot({ config: { namespace, application } }) gives it one',
    );
  }
}

/**
 * The values of a path over time, as an rxjs Observable and as an async iterable.
 *
 * The stream emits the current value first, and then each value that differs from the previous one. A slow iteration skips to the newest
 * value. Subscriptions and iterations end when the application shuts down or the signal of `observe` aborts.
 */
export class ConfigStream<T> extends Observable<T> implements AsyncIterable<T> {
  constructor(subscribe: (this: Observable<T>, subscriber: Subscriber<T>) => TeardownLogic) {
    super(subscribe);
  }

  [Symbol.asyncIterator](): AsyncIterator<T, undefined> {
    const subscription = new Subscription();
    const queue = new AsyncQueue<T>({ onEnd: () => subscription.unsubscribe() });
    subscription.add(
      this.subscribe({
        next: (value) => queue.push(value),
        error: (error: unknown) => queue.end(error instanceof Error ? error : new Error(String(error))),
        complete: () => queue.end(),
      }),
    );
    return queue;
  }
}
