import { type Client, ClientClosedError, type Timers, UnimplementedError } from '@corral/client';
import { nodeName } from '@corral/model';
import type { Logger } from '@corral/primitives';

/** What a watch on the records of leases reports. */
export interface RecordListener {
  onChanged(leaseId: string): void;
  onDeleted(leaseId: string): void;
  /**
   * Changes may have been missed, so all records must be compared. On servers without a recursive watch, this method is called
   * periodically.
   */
  onResync(): void;
}

/** How often records are compared on servers before 3.6, which have no recursive watch. */
const COMPARE_MS = 5000;

/** Follows the records of all leases with one recursive watch. Returns the function that ends the watch. */
export function watchRecords(
  client: Client,
  leasesPath: string,
  listener: RecordListener,
  { logger, timers }: { readonly logger: Logger; readonly timers: Timers },
): () => void {
  const end = new AbortController();
  let timer: unknown;
  const compare = (): void => {
    listener.onResync();
    timer = timers.setTimeout(compare, COMPARE_MS);
  };
  const follow = async (): Promise<void> => {
    for await (const event of client.watchEvents(leasesPath, { recursive: true, signal: end.signal })) {
      if (event.type === 'resync') listener.onResync();
      else if (event.path === leasesPath) continue;
      else if (event.type === 'deleted') listener.onDeleted(nodeName(event.path));
      else if (event.type === 'changed') listener.onChanged(nodeName(event.path));
    }
  };
  follow().catch((error: unknown) => {
    if (end.signal.aborted || error instanceof ClientClosedError) return;
    if (error instanceof UnimplementedError) compare();
    else logger('error', 'failed to watch leases; changes by other platforms go unnoticed', { cause: String(error) });
  });
  return () => {
    end.abort();
    timers.clearTimeout(timer);
  };
}
