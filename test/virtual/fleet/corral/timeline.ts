import type { TimelineEvent } from '@corral/api';
import { EventLog } from '@corral/api/internal';
import { ADMIN } from '../world/plan.js';
import type { World } from '../world/world.js';
import type { Servers } from './servers.js';

/** Small, so that every run pages. */
const LIMIT = 47;

/** The whole timeline as one platform answers it, with the events of each storm instead of their summary. */
export async function readTimeline(servers: Servers, platform: number): Promise<TimelineEvent[]> {
  const { caller, platforms } = servers.world.cluster;
  const api = servers.remoteApi(caller, [platforms[platform]!.url], ADMIN);
  const events: TimelineEvent[] = [];
  for (let cursor = 0, hasMore = true; hasMore;) {
    const page = await api.events.list({ cursor, expand: true, limit: LIMIT });
    events.push(...page.events);
    ({ cursor, hasMore } = page);
  }
  return events;
}

/** Collects the events that a stream delivers, for the rest of the run. */
export async function followTimeline(world: World, streamed: TimelineEvent[]): Promise<void> {
  for await (const { events } of new EventLog(world.cluster.client()).follow({ cursor: 0 })) {
    streamed.push(...events);
    for (const { id, kind, text } of events) world.log(`event ${id}: ${kind}: ${text}`);
  }
}
