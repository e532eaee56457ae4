import { type AmqpChannel, AmqpConsumers, isOwnQueue } from '../amqp-consumers.js';
import { membersOf, type TransportAdapter } from './transport.js';

interface RabbitMqServer {
  readonly queue: string;
  readonly queueOptions: Parameters<typeof isOwnQueue>[1];
  setupChannel(channel: AmqpChannel, onListening: () => void): Promise<void>;
}

/** By default, RabbitMQ forgets a message when it delivers it, so a start that fails must never have had a consumer. */
export const rabbitMq: TransportAdapter = (given) => {
  const server = membersOf<RabbitMqServer>(given, ['queue', 'queueOptions', 'setupChannel']);
  const consumers = new AmqpConsumers();
  return {
    name: `RabbitMQ ${server.queue}`,
    kind: isOwnQueue(server.queue, server.queueOptions) ? 'subscription' : 'queue',
    hold: () => {
      const setupChannel = server.setupChannel.bind(server);
      server.setupChannel = (channel, onListening) => {
        // The first consumer is the transport's. A handler may add its own on the same channel.
        let count = 0;
        return setupChannel(
          consumers.standIn(channel, () => (count += 1) === 1),
          onListening,
        );
      };
    },
    begin: () => consumers.begin(),
    stop: () => consumers.stop(),
  };
};
