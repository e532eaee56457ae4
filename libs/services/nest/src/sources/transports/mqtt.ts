import { membersOf, type TransportAdapter } from './transport.js';

interface MqttPacket {
  readonly qos: number;
}

type MqttListener = (topic: string, payload: unknown, packet: MqttPacket) => void;

interface MqttClient {
  readonly options: { readonly clean?: boolean };
  handleMessage(packet: MqttPacket, done: (error?: Error) => void): void;
  subscribe(topic: string, ...options: unknown[]): unknown;
  unsubscribe(topics: string[], done: () => void): void;
  listeners(event: 'message'): MqttListener[];
  removeAllListeners(event: 'message'): void;
  on(event: 'message', listener: MqttListener): void;
}

interface MqttServer {
  bindEvents(client: MqttClient): unknown;
  getHandlers(): ReadonlyMap<string, { readonly isEventHandler?: boolean }>;
  getRequestPattern(pattern: string): string;
}

/** The client acknowledges a message when `handleMessage` ends. Until then, a persistent session keeps it for the process after a failed start. */
export const mqtt: TransportAdapter = (given, sources) => {
  const server = membersOf<MqttServer>(given, ['bindEvents', 'getHandlers', 'getRequestPattern']);
  const joins: (() => unknown)[] = [];
  let client: MqttClient | undefined;
  return {
    name: 'MQTT',
    kind: 'subscription',
    hold: () => {
      const bindEvents = server.bindEvents.bind(server);
      server.bindEvents = (created) => {
        client = created;
        if (created.options.clean === false)
          created.handleMessage = sources.afterOpen(created.handleMessage.bind(created));
        const subscribe = created.subscribe.bind(created);
        // A shared subscription is MQTT's kind of group.
        created.subscribe = (topic, ...options) =>
          topic.startsWith('$share/') && !sources.isOpen
            ? joins.push(() => subscribe(topic, ...options))
            : subscribe(topic, ...options);
        try {
          return bindEvents(created);
        } finally {
          created.subscribe = subscribe;
        }
      };
    },
    begin: () => joins.splice(0).forEach((join) => join()),
    stop: () => client && (client.options.clean === false ? stopAcknowledging(client) : unsubscribe(server, client)),
  };
};

async function unsubscribe(server: MqttServer, client: MqttClient): Promise<void> {
  const topics = [...server.getHandlers()].map(([pattern, { isEventHandler }]) =>
    isEventHandler === true ? pattern : server.getRequestPattern(pattern),
  );
  if (topics.length > 0) await new Promise<void>((resolve) => client.unsubscribe(topics, resolve));
}

/** A persistent session must keep its subscriptions for the next process. The broker gives that one what was not acknowledged. */
function stopAcknowledging(client: MqttClient): void {
  const listeners = client.listeners('message');
  client.removeAllListeners('message');
  for (const listener of listeners) client.on('message', (...args) => void (args[2].qos === 1 || listener(...args)));
  client.handleMessage = ({ qos }, done) => done(qos === 1 ? new Error('the application shuts down') : undefined);
}
