import { mayConsume } from '@corral/sdk/internal';
import type { ModulesContainer } from '@nestjs/core';
import { type AmqpChannel, AmqpConsumers, isOwnQueue } from '../amqp-consumers.js';
import { instancesWith, requireMembers } from '../library-members.js';
import type { WorkSources } from '../work-sources.js';

const LIBRARY = '@golevelup/nestjs-rabbitmq';
const SUBSCRIBERS = ['createSubscriber', 'createBatchSubscriber', 'createRpc'] as const;

interface Subscription {
  readonly exchange?: string;
  readonly queue?: string;
  readonly queueOptions?: Parameters<typeof isOwnQueue>[1];
}

type Subscribe = (handler: (...args: unknown[]) => unknown, options: Subscription, ...rest: unknown[]) => unknown;

interface Connection extends Record<(typeof SUBSCRIBERS)[number], Subscribe> {
  /** A message is in this set until it is acknowledged, also while it waits for its batch. */
  readonly outstandingMessageProcessing: ReadonlySet<Promise<unknown>>;
  /** `setUp` declares the queue and consumes from it. It runs again after each reconnect. */
  consumerFactory(options: Subscription, setUp: (channel: AmqpChannel, options: unknown) => unknown): unknown;
}

/** Each subscriber is a source, whether it comes from a decorator or from a call of the application. */
export function golevelupRabbitMq(modules: ModulesContainer, sources: WorkSources): void {
  const managers = instancesWith(modules, ['addConnection', 'getConnections', 'clearConnections']);
  const connections = new Set([
    ...managers.flatMap((manager) => (manager as { getConnections(): object[] }).getConnections()),
    ...instancesWith(modules, ['createSubscriber', 'managedChannel']),
  ]);
  const members = [...SUBSCRIBERS, 'consumerFactory', 'outstandingMessageProcessing'] as const;
  for (const each of connections) adapt(requireMembers<Connection>(LIBRARY, each, members), sources);
}

function adapt(connection: Connection, sources: WorkSources): void {
  const nameOf = ({ exchange, queue }: Subscription): string => queue || (exchange ?? '');
  const adopt = (options: Subscription): AmqpConsumers => {
    const consumers = new AmqpConsumers();
    sources.adopt({
      name: `RabbitMQ ${nameOf(options)}`,
      kind: isOwnQueue(options.queue ?? '', options.queueOptions) ? 'subscription' : 'queue',
      begin: () => consumers.begin(),
      stop: () => consumers.stop(),
      idle: () => Promise.allSettled([...connection.outstandingMessageProcessing]),
    });
    return consumers;
  };
  for (const method of SUBSCRIBERS) {
    const subscribe = connection[method].bind(connection);
    connection[method] = async (handler, options, ...rest) => {
      const name = `queue ${nameOf(options)}`;
      if (mayConsume()) return subscribe((...args) => sources.handle(name, () => handler(...args)), options, ...rest);
      // A guest declares no queue either, because one that only its branch has would fill up on the team's broker.
      adopt(options);
      return { consumerTag: '' };
    };
  }
  const consumerFactory = connection.consumerFactory.bind(connection);
  connection.consumerFactory = (options, setUp) => {
    const consumers = adopt(options);
    return consumerFactory(options, (channel, merged) => setUp(consumers.standIn(channel), merged));
  };
}
