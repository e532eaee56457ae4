import { type Client, NoAuthError } from '@corral/client';
import { EventLog } from '@corral/recipes/internal';
import type { Call } from './records.js';

const PAGES_MAX = 10;

/** Whether the timeline remembers the host. That tells a host that is down from a mistyped name. */
export async function hasHistory(client: Client, host: string, call: Call): Promise<boolean> {
  const log = new EventLog(client);
  // A refused evacuation has an event too, and says nothing about the name.
  const query = { host, order: 'newest', kinds: ['instance', 'failover', 'shards', 'server'] } as const;
  try {
    for (let count = 0, cursor: number | undefined; count < PAGES_MAX; count += 1) {
      const page = await log.page({ ...query, cursor }, call);
      if (page.events.some(({ kind }) => kind !== 'timeline.gap')) return true;
      if (!page.hasMore) break;
      cursor = page.cursor;
    }
  } catch (error) {
    if (!(error instanceof NoAuthError)) throw error;
  }
  return false;
}
