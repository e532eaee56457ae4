import { type CallOptions, type Client, ClientClosedError } from '@corral/client';
import { checkOptionNames, SIGNAL_OPTION } from '@corral/client/internal';
import { AsyncQueue, onAbort } from '@corral/timing';
import { TreeCache } from './tree-cache.js';

/**
 * Yields what `read` makes of a znode's children, now and after each change. Only states that are current are read: while no server is connected, nothing
 * is yielded. A slow consumer gets the newest one. Ends with what `read` throws.
 */
export function watchCache<T>(
  client: Client,
  path: string,
  options: Pick<CallOptions, 'signal'> = {},
  read: (cache: TreeCache) => T,
): AsyncIterable<T> {
  const { signal } = checkOptionNames(options, SIGNAL_OPTION);
  return {
    [Symbol.asyncIterator]: () => {
      const cache = new TreeCache(client, path, { maxDepth: 1 });
      let stopSignal = (): void => undefined;
      const queue = new AsyncQueue<T>({
        onEnd: () => {
          stopSignal();
          cache.close();
        },
      });
      let isChanged = true;
      const update = (): void => {
        const { failure, state } = cache;
        if (state === 'closed') queue.end(failure instanceof ClientClosedError ? undefined : failure);
        if (state !== 'current' || !isChanged) return;
        isChanged = false;
        try {
          queue.push(read(cache));
        } catch (error) {
          queue.end(error as Error);
        }
      };
      cache.onState(update);
      cache.onChange((change) => {
        isChanged ||= change.path !== path;
        update();
      });
      stopSignal = onAbort(signal, () => {
        queue.end();
      });
      return queue;
    },
  };
}
