import { membersOf, type TransportAdapter } from './transport.js';

interface RedisClient {
  unsubscribe(): Promise<unknown>;
  punsubscribe(): Promise<unknown>;
}

interface RedisServer {
  bindEvents(subscriber: RedisClient, publisher: unknown): unknown;
}

/** Each replica gets its own copy of a message, so it subscribes at once and misses none. */
export const redis: TransportAdapter = (given) => {
  const server = membersOf<RedisServer>(given, ['bindEvents']);
  let client: RedisClient | undefined;
  return {
    name: 'Redis',
    kind: 'subscription',
    hold: () => {
      const bindEvents = server.bindEvents.bind(server);
      server.bindEvents = (subscriber, publisher) => bindEvents((client = subscriber), publisher);
    },
    begin: () => undefined,
    stop: () => Promise.all([client?.unsubscribe(), client?.punsubscribe()]),
  };
};
