import { AsyncQueue, linkSignals, onAbort } from '@corral/timing';
import { type InstanceFilter, matchesFilter } from '../instance/instance-filter.js';
import type { ServiceInstance } from '../instance/instance.js';
import type { WatchOptions } from '../types.js';
import type { ServiceChange } from './history.js';
import type { ServiceUpdate } from './service-update.js';
import type { ServiceView } from './service-view.js';

/** Updates that a slow reader may leave unread; beyond, it gets one full update instead. */
const UNREAD_UPDATES_MAX = 1000;

/** The updates of a view, which is closed when the reader stops. `closed` aborts with the registry. */
export function watchService(
  view: ServiceView,
  { since, filter, signal: wanted }: WatchOptions,
  closed: AbortSignal,
): AsyncQueue<ServiceUpdate> {
  const { signal, release } = linkSignals(closed, wanted);
  const filtered = filter && new FilteredUpdates(filter);
  const full = (): ServiceUpdate => filtered?.narrow(view.full()) ?? view.full();
  let stop = (): void => undefined;
  let stopSignal = stop;
  const queue = new AsyncQueue<ServiceUpdate>({
    itemsMax: UNREAD_UPDATES_MAX,
    collapse: () => [full()],
    onEnd: () => {
      stopSignal();
      release();
      stop();
      view.close();
    },
  });
  stopSignal = onAbort(signal, () => {
    queue.end();
  });
  view.ready({ signal }).then(
    () => {
      if (queue.isEnded) return;
      const missed = since === undefined || filtered !== undefined ? undefined : view.since(since);
      queue.push(missed === undefined ? full() : deltaOf(view, missed));
      stop = view.onChange((change) => {
        const delta = deltaOf(view, change);
        const update = filtered === undefined ? delta : filtered.narrow(delta);
        if (update !== undefined) queue.push(update);
      });
    },
    (error: unknown) => {
      queue.end(signal.aborted || !(error instanceof Error) ? undefined : error);
    },
  );
  return queue;
}

function deltaOf(view: ServiceView, change: ServiceChange): ServiceUpdate {
  const { service, revision, preserved, isStale: stale } = view;
  return { kind: 'delta', service, revision, ...change, preserved, stale };
}

/** Narrows the updates of one watch to a filter. An instance that starts or ceases to match is added or removed. */
class FilteredUpdates {
  readonly #filter: InstanceFilter;
  /** The ids that the reader has after the last update. */
  #shown = new Set<string>();
  #last: Pick<ServiceUpdate, 'preserved' | 'stale'> | undefined;

  constructor(filter: InstanceFilter) {
    this.#filter = filter;
  }

  /** The first update must be a full one. `undefined`: nothing changes for the reader. */
  narrow(update: ServiceUpdate): ServiceUpdate | undefined {
    const { preserved, stale } = update;
    const hasSameFlags = this.#last?.preserved === preserved && this.#last.stale === stale;
    this.#last = { preserved, stale };
    if (update.kind === 'full') {
      const instances = update.instances.filter((instance) => matchesFilter(instance, this.#filter));
      this.#shown = new Set(instances.map(({ id }) => id));
      return { ...update, instances };
    }
    const added: ServiceInstance[] = [];
    const updated: ServiceInstance[] = [];
    const removed = update.removed.filter((id) => this.#shown.delete(id));
    for (const instance of [...update.added, ...update.updated]) {
      if (matchesFilter(instance, this.#filter)) {
        (this.#shown.has(instance.id) ? updated : added).push(instance);
        this.#shown.add(instance.id);
      } else if (this.#shown.delete(instance.id)) removed.push(instance.id);
    }
    if (hasSameFlags && added.length + updated.length + removed.length === 0) return undefined;
    return { ...update, added, updated, removed };
  }
}
