import { ProblemError } from '@corral/api';
import { type Caller, FeedPool, onceForEach } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { type Indexed, IndexedView } from './indexed-view.js';

/** The topic of views that any change may concern. */
export const EVERYTHING = '';

const VIEWS_MAX = 10_000;
const IDLE_MS = 180_000;
const BYTES_MAX = 256 * 1_048_576;
/** A view that has waiters rests for so many times what its last computation took, so that a storm of changes leaves time to serve. */
const REST_FACTOR = 20;
const REST_MS_MAX = 2_000;

/** What views are computed from, in memory. */
export interface ViewSource {
  /** The newest transaction that it has seen. */
  readonly zxid: number;
  catchUp(): Promise<void>;
}

export interface ViewDefinition<T> {
  /** Tells the query from all others. */
  readonly key: string;
  /** Which changes concern it. */
  readonly topic: string;
  readonly compute: () => { readonly value: T; readonly identity: Buffer | string };
}

interface ViewParts<T> {
  readonly source: ViewSource;
  readonly clock: HostClock;
  readonly byTopic: Map<string, Set<DerivedView<T>>>;
  /** Of the identities of all views. */
  bytes: number;
}

/** Computed when it is read after a change, and at the change while queries wait on it. */
class DerivedView<T> extends IndexedView<T> {
  readonly #parts: ViewParts<T>;
  #definition: ViewDefinition<T> | undefined;
  #isOutdated = true;
  #bytes = 0;
  #restsUntilMs = 0;
  #timer: unknown;

  constructor(parts: ViewParts<T>) {
    super();
    this.#parts = parts;
  }

  define(definition: ViewDefinition<T>): this {
    if (this.#definition !== undefined) return this;
    const { byTopic, bytes } = this.#parts;
    if (bytes > BYTES_MAX) {
      const detail = `the results of open queries take ${BYTES_MAX} bytes, and that is the limit; use fewer filters`;
      throw new ProblemError('too-many-requests', detail);
    }
    this.#definition = definition;
    byTopic.set(definition.topic, (byTopic.get(definition.topic) ?? new Set<DerivedView<T>>()).add(this));
    return this;
  }

  catchUp(): Promise<void> {
    return this.#parts.source.catchUp();
  }

  override read(): Indexed<T> {
    if (!this.#isOutdated) return super.read();
    const { clock, source } = this.#parts;
    const startedAtMs = clock.nowMs();
    const { identity, value } = this.#definition!.compute();
    this.#restsUntilMs = startedAtMs + Math.min(REST_MS_MAX, (clock.nowMs() - startedAtMs) * REST_FACTOR);
    this.#isOutdated = false;
    this.#parts.bytes += identity.length - this.#bytes;
    this.#bytes = identity.length;
    this.put(value, identity, source.zxid);
    return super.read();
  }

  outdate(): void {
    this.#isOutdated = true;
    if (this.changes.listeners === 0 || this.#timer !== undefined) return;
    const { clock } = this.#parts;
    const refresh = (): void => {
      this.#timer = undefined;
      this.read();
    };
    this.#timer = clock.setTimeout(refresh, Math.max(0, this.#restsUntilMs - clock.nowMs()));
  }

  close(): void {
    const { byTopic, clock } = this.#parts;
    clock.clearTimeout(this.#timer);
    this.#parts.bytes -= this.#bytes;
    const topic = this.#definition?.topic ?? EVERYTHING;
    if (byTopic.get(topic)?.delete(this) === true && byTopic.get(topic)!.size === 0) byTopic.delete(topic);
  }
}

const grantsOf = onceForEach(({ grants }: Caller) => JSON.stringify(grants));

/** The results of recent queries. Callers with the same grants share them. */
export class DerivedViews<T> {
  readonly #parts: ViewParts<T>;
  readonly #pool: FeedPool<DerivedView<T>>;

  constructor(source: ViewSource, clock: HostClock) {
    this.#parts = { source, clock, byTopic: new Map(), bytes: 0 };
    this.#pool = new FeedPool(() => new DerivedView(this.#parts), { feedsMax: VIEWS_MAX, idleMs: IDLE_MS, clock });
  }

  during(caller: Caller, definition: ViewDefinition<T>, use: (view: IndexedView<T>) => Promise<void>): Promise<void> {
    if (this.#parts.bytes > BYTES_MAX) this.#pool.sweep(0);
    return this.#pool.during(grantsOf(caller) + definition.key, (view) => use(view.define(definition)));
  }

  changed(topic: string): void {
    for (const each of [topic, EVERYTHING]) for (const view of this.#parts.byTopic.get(each) ?? []) view.outdate();
  }

  close(): void {
    this.#pool.close();
  }
}
