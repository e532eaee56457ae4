import { EVENTS, type EventsApi, WatchEventsDto } from '../contract/events/events.js';
import { validateInput } from '../contract/input/validate-input.js';
import type { Connection } from './connection.js';
import { remoteOperations } from './operations.js';

export function remoteEvents(connection: Connection): EventsApi {
  return {
    ...remoteOperations(connection, EVENTS),
    async *watch(request, options = {}) {
      const query = { ...validateInput(WatchEventsDto, request) };
      const pages = connection.watch(options, (watching) =>
        connection.platform.events('/v1/events/watch', { ...watching, query }),
      );
      let isFirst = true;
      for await (const { data, isRepeated } of pages) {
        if (isRepeated) continue;
        // A stream that is opened again continues here.
        query.cursor = data.cursor;
        if (isFirst || data.events.length > 0) yield data;
        isFirst = false;
      }
    },
  };
}
