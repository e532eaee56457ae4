import { AsyncQueue } from '@corral/client/internal';
import { linkSignals, onAbort } from '@corral/timing';
import type { WatchOptions } from '../types.js';
import { FilteredUpdates } from './filtered-updates.js';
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
