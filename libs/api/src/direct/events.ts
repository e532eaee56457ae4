import type { Client } from '@corral/client';
import { EventLog } from '@corral/recipes/internal';
import { EVENTS, type EventsApi, WatchEventsDto } from '../contract/events/events.js';
import { validateInput } from '../contract/input/validate-input.js';
import { type Actor, DirectCalls } from './calls.js';
import { ensembleProblem } from './problems.js';

export function directEvents(client: Client, actor: Actor): EventsApi {
  const log = new EventLog(client);
  const calls = new DirectCalls(client, actor, () => undefined);
  return {
    ...calls.operations(EVENTS, { list: (query, { signal }) => log.page(query, { signal }) }),
    async *watch(request, { signal } = {}) {
      try {
        yield* log.follow({ ...validateInput(WatchEventsDto, request) }, signal);
      } catch (error) {
        throw ensembleProblem(error) ?? error;
      }
    },
  };
}
