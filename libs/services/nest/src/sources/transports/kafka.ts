import { membersOf, type TransportAdapter } from './transport.js';

interface KafkaConsumer {
  run(options: unknown): Promise<unknown>;
  /** Finishes the current messages, commits them and leaves the group. */
  stop(): Promise<void>;
}

interface KafkaServer {
  bindEvents(consumer: KafkaConsumer): unknown;
}

/** A consumer joins its group when it runs. It still subscribes at once, so that an unknown topic fails the start. */
export const kafka: TransportAdapter = (given) => {
  const server = membersOf<KafkaServer>(given, ['bindEvents']);
  let consumer: KafkaConsumer | undefined;
  let join: (() => Promise<unknown>) | undefined;
  let isTaking = false;
  return {
    name: 'Kafka',
    hold: () => {
      const bindEvents = server.bindEvents.bind(server);
      server.bindEvents = (created) => {
        consumer = created;
        const run = created.run.bind(created);
        created.run = async (options) => {
          join = () => run(options);
          if (isTaking) await join();
        };
        return bindEvents(created);
      };
    },
    begin: () => {
      isTaking = true;
      return join?.();
    },
    stop: () => {
      isTaking = false;
      return consumer?.stop();
    },
  };
};
