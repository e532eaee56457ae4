import { membersOf, type TransportAdapter } from './transport.js';

interface NatsServer {
  readonly options?: { readonly queue?: string };
  readonly subscriptions: { drain(): Promise<void> }[];
  bindEvents(client: unknown): void;
  getHandlers(): ReadonlyMap<string, { readonly extras?: { readonly queue?: string } }>;
}

/**
 * NATS gives each member of a queue group its share of the messages, so a member subscribes only when it can work. Without a group, each
 * replica gets its own copy of a message, so it subscribes at once and misses none.
 */
export const nats: TransportAdapter = (given) => {
  const server = membersOf<NatsServer>(given, ['bindEvents', 'getHandlers', 'subscriptions']);
  const groups = (): (string | undefined)[] =>
    [...server.getHandlers().values()].map(({ extras }) => extras?.queue ?? server.options?.queue);
  let join: (() => void) | undefined;
  let isTaking = false;
  return {
    name: 'NATS',
    // The handlers are added after the server is created.
    get kind() {
      return groups().every(Boolean) ? 'queue' : 'subscription';
    },
    hold: () => {
      const bindEvents = server.bindEvents.bind(server);
      server.bindEvents = (client) => {
        if (!groups().some(Boolean)) return bindEvents(client);
        join = () => bindEvents(client);
        if (isTaking) join();
      };
    },
    begin: () => {
      isTaking = true;
      join?.();
    },
    stop: () => {
      isTaking = false;
      return Promise.all(server.subscriptions.splice(0).map((each) => each.drain()));
    },
  };
};
