import type { ConfigSnapshot } from '@corral/live-config';
import { isDeepStrictEqual } from 'node:util';
import type { ConfigOptions } from '../corral-options.js';
import type { ConfigSource } from '../ports/ports.js';
import { ConfigHandlersFailedError, type ConfigIssue } from './config-errors.js';
import { parseWith, type Schema } from './schema-values.js';

export interface FollowOptions<T> extends Pick<
  ConfigOptions,
  'isFailedStatus' | 'keys' | 'labels' | 'profiles' | 'readyTimeoutMs'
> {
  /** Any Standard Schema, such as one of zod. The process rejects a release that violates it, and keeps its previous values. */
  readonly schema?: Schema<T> | undefined;
}

/** The configuration of an application, which changes while the process runs. */
export interface LiveConfig<T> {
  /** The values of the current release. Read them where you use them, because a copy does not change. */
  readonly current: T;
  /** The number of the current release, or 0 before the first. */
  readonly release: number;
  /** Whether Corral is unreachable, so that there may be a newer release. */
  readonly isStale: boolean;
  /**
   * Calls the handler after the values have changed, and returns a function that removes it. The release counts as applied when the
   * handler has resolved. If it throws, the release is rejected, and the handler is called again with the previous values.
   */
  onChange(handler: (values: T, previous: T) => unknown): () => void;
  /** @internal `@corral/openfeature` reads the releases themselves, because a schema may leave its keys out. */
  source?(): ConfigSource;
}

/** Validates each release with a schema, and keeps the result with its snapshot. */
export class TypedReleases<T> {
  readonly #values = new WeakMap<ConfigSnapshot, T>();

  constructor(private readonly schema: Schema<T> | undefined) {}

  async validate(snapshot: ConfigSnapshot): Promise<readonly ConfigIssue[]> {
    const verdict =
      this.schema === undefined ? { value: snapshot.values as T } : await parseWith(this.schema, snapshot);
    if ('issues' in verdict) return verdict.issues;
    this.#values.set(snapshot, verdict.value);
    return [];
  }

  /** The source must have `validate` among its validators. */
  follow(source: ConfigSource): LiveConfig<T> {
    const read = (snapshot: ConfigSnapshot): T => this.#values.get(snapshot)!;
    return {
      get current() {
        return read(source.current);
      },
      get release() {
        return source.current.release;
      },
      get isStale() {
        return source.isStale;
      },
      source: () => source,
      onChange: (call) => {
        const handlers = new ChangeHandlers();
        handlers.add({ name: call.name || 'onChange', read, call });
        return source.onChange((snapshot, previous) => previous && handlers.run(snapshot, previous));
      },
    };
  }
}

/** A method that is called when a part of the configuration changes. */
export interface ChangeHandler {
  /** For errors: `PricingService.onDiscount`. */
  readonly name: string;
  /** Reads the part that the method follows. */
  read(snapshot: ConfigSnapshot): unknown;
  /** The release is acknowledged after the returned promise. */
  call(value: unknown, previous: unknown): unknown;
}

/** The methods with `@OnConfigChange`. */
export class ChangeHandlers {
  readonly #handlers: ChangeHandler[] = [];
  /** Those whose last call failed. What they work with is unknown, so they are called even if their part is unchanged. */
  readonly #failed = new Set<ChangeHandler>();

  add(handler: ChangeHandler): void {
    this.#handlers.push(handler);
  }

  /**
   * Calls, concurrently, the handlers whose part differs between the two snapshots, and waits for all.
   * @throws ConfigHandlersFailedError if any fails, after all have finished
   */
  async run(snapshot: ConfigSnapshot, previous: ConfigSnapshot): Promise<void> {
    const calls = this.#handlers.flatMap((handler) => {
      const [value, before] = [handler.read(snapshot), handler.read(previous)];
      return isDeepStrictEqual(value, before) && !this.#failed.has(handler) ? [] : [{ handler, value, before }];
    });
    const results = await Promise.allSettled(
      calls.map(async ({ handler, value, before }) => {
        this.#failed.add(handler);
        await handler.call(value, before);
        this.#failed.delete(handler);
      }),
    );
    const failures = results.flatMap((result, i) =>
      result.status === 'rejected' ? [{ handler: calls[i]?.handler.name ?? '', cause: result.reason as unknown }] : [],
    );
    if (failures.length > 0) throw new ConfigHandlersFailedError(failures);
  }
}
