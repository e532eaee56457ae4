import type { Client } from '@corral/client';
import { EVENTS, type EventsApi } from '../contract/events/events.js';
import { type Actor, DirectCalls } from './calls.js';
import { EventLog } from './timeline/event-log.js';

export function directEvents(client: Client, actor: Actor): EventsApi {
  const log = new EventLog(client);
  return new DirectCalls(client, actor, () => undefined).operations(EVENTS, {
    list: (query, { signal }) => log.page(query, { signal }),
    watch: (query, { signal }) => log.follow(query, signal),
  });
}
