/**
 * A broker does not know of a drain, and NestJS closes its connection while handlers still run. These functions stop only the deliveries, so
 * that the handlers can still acknowledge and reply. Corral depends on no broker's client, so the types below name what is used of each.
 */
import type { ConsumerGate } from './consumer-gate.js';
import { byClassName } from './transport-servers.js';
import type { Server } from './types.js';

/** Resolves when the broker delivers nothing more, and the client has passed on what it had received. */
export type StopConsuming = () => Promise<unknown>;

interface AmqpChannel {
  consume(...args: unknown[]): Promise<{ readonly consumerTag: string }>;
  cancel(consumerTag: string): Promise<unknown>;
  once(event: 'close', listener: () => void): unknown;
}

interface RedisClient {
  unsubscribe(): Promise<unknown>;
  punsubscribe(): Promise<unknown>;
}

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

interface KafkaConsumer {
  run(options: unknown): unknown;
}

/** The fields of Nest's servers. A client is absent until its server listens. */
interface Internals {
  readonly options?: { readonly queue?: string };
  bindEvents(client: unknown): unknown;
  setupChannel(channel: AmqpChannel, onListening: () => void): Promise<void>;
  readonly consumer?: { stop(): Promise<void> } | null;
  readonly subscriptions?: readonly { drain(): Promise<void> }[];
  readonly subClient?: RedisClient;
  readonly mqttClient?: MqttClient | null;
  getHandlers(): ReadonlyMap<
    string,
    { readonly isEventHandler?: boolean; readonly extras?: { readonly queue?: string } }
  >;
  getRequestPattern(pattern: string): string;
}

/**
 * NestJS 11 forgets the tag of its consumer, and every version consumes again after a reconnect. By default, RabbitMQ forgets a message when
 * it delivers it, so the consumer itself waits at the gate: a start that fails then leaves the queue as it was.
 */
function rabbitMq(server: Internals, gate: ConsumerGate): StopConsuming {
  const setupChannel = server.setupChannel.bind(server);
  const watched = new WeakSet<AmqpChannel>();
  let cancel: StopConsuming | undefined;
  let isStopped = false;
  server.setupChannel = async (channel, onListening) => {
    if (isStopped) return;
    let isListening = false;
    const tellListening = (): void => {
      if (!isListening) onListening();
      isListening = true;
    };
    if (!watched.has(channel)) {
      watched.add(channel);
      const consume = channel.consume.bind(channel);
      let isClosed = false;
      channel.once('close', () => (isClosed = true));
      const begin: typeof consume = async (...args) => {
        // NestJS 11 does not await the consumer, so a rejection would end the process. After a reconnect, it consumes on a new channel.
        if (isStopped || isClosed) return { consumerTag: '' };
        const consuming = consume(...args);
        cancel = async () => channel.cancel((await consuming).consumerTag);
        return consuming;
      };
      // The first consumer is the transport's. A handler may add its own on the same channel.
      channel.consume = (...args) => {
        channel.consume = consume;
        watched.delete(channel);
        // The hooks run only after the transport has reported that it listens.
        if (!gate.isOpen) tellListening();
        return gate.hold(begin)(...args);
      };
    }
    await setupChannel(channel, tellListening);
  };
  return async () => {
    isStopped = true;
    await cancel?.();
  };
}

/** A consumer joins its group when it runs. It still subscribes at once, so that an unknown topic fails the start. */
function kafka(server: Internals, gate: ConsumerGate): StopConsuming {
  const bindEvents = server.bindEvents.bind(server);
  server.bindEvents = (consumer: KafkaConsumer) => {
    const run = consumer.run.bind(consumer);
    consumer.run = async (options) => gate.joinWhenOpen(() => run(options));
    return bindEvents(consumer);
  };
  return async () => server.consumer?.stop();
}

/** Without a queue group, each replica gets its own copy of a message, so it subscribes at once and misses none. */
function nats(server: Internals, gate: ConsumerGate): StopConsuming {
  const bindEvents = server.bindEvents.bind(server);
  server.bindEvents = (client) => {
    const isInGroup = [...server.getHandlers().values()].some(({ extras }) => extras?.queue ?? server.options?.queue);
    return isInGroup ? gate.joinWhenOpen(() => bindEvents(client)) : bindEvents(client);
  };
  return () => Promise.all((server.subscriptions ?? []).map((each) => each.drain()));
}

/** The client acknowledges a message when `handleMessage` ends. Until then, a persistent session keeps it for the process after a failed start. */
function mqtt(server: Internals, gate: ConsumerGate): StopConsuming {
  const bindEvents = server.bindEvents.bind(server);
  server.bindEvents = (client: MqttClient) => {
    if (client.options.clean === false) client.handleMessage = gate.hold(client.handleMessage.bind(client));
    const subscribe = client.subscribe.bind(client);
    // A shared subscription is MQTT's kind of group.
    client.subscribe = (topic, ...options) =>
      topic.startsWith('$share/')
        ? gate.joinWhenOpen(() => subscribe(topic, ...options))
        : subscribe(topic, ...options);
    try {
      return bindEvents(client);
    } finally {
      client.subscribe = subscribe;
    }
  };
  return () => stopMqtt(server);
}

async function stopMqtt(server: Internals): Promise<void> {
  const client = server.mqttClient;
  if (client == null) return;
  if (client.options.clean !== false) {
    const topics = [...server.getHandlers()].map(([pattern, { isEventHandler }]) =>
      isEventHandler === true ? pattern : server.getRequestPattern(pattern),
    );
    if (topics.length > 0) await new Promise<void>((resolve) => client.unsubscribe(topics, resolve));
    return;
  }
  // A persistent session must keep its subscriptions for the next process. The broker gives that one what was not acknowledged.
  const listeners = client.listeners('message');
  client.removeAllListeners('message');
  for (const listener of listeners) client.on('message', (...args) => void (args[2].qos === 1 || listener(...args)));
  client.handleMessage = ({ qos }, done) => done(qos === 1 ? new Error('the application shuts down') : undefined);
}

const BROKERS: Readonly<Record<string, (server: Internals, gate: ConsumerGate) => StopConsuming>> = {
  ServerRMQ: rabbitMq,
  ServerKafka: kafka,
  ServerNats: nats,
  ServerRedis: (server) => () => Promise.all([server.subClient?.unsubscribe(), server.subClient?.punsubscribe()]),
  ServerMqtt: mqtt,
};

/** Returns `undefined` unless the server is one of Nest's for a broker. This function must be called before the server listens. */
export function prepareStop(server: Server, gate: ConsumerGate): StopConsuming | undefined {
  return byClassName(server, BROKERS)?.(server as unknown as Internals, gate);
}
