import type { ModulesContainer } from '@nestjs/core';
import { setTimeout as delay } from 'node:timers/promises';
import { instancesWith, requireMembers } from '../library-members.js';
import type { WorkSources } from '../work-sources.js';

/**
 * A long poll lasts 20 s, which is more than a shutdown has, so it is aborted. A message that SQS hands to an aborted poll is delayed by
 * its visibility timeout, so a poll first gets this time, in which a queue with messages answers.
 */
const LAST_POLL_MS = 1000;

type Step = (input: unknown) => Promise<unknown>;

/** The consumer of the package `sqs-consumer`. */
interface Consumer {
  readonly abortController?: AbortController;
  start(): void;
  stop(options?: unknown): void;
  receiveMessage: Step;
  /** Runs the handlers, and deletes their messages. */
  handleSqsResponse: Step;
  executeHandler: Step;
  executeBatchHandler: Step;
}

interface SqsService {
  readonly consumers: Map<string, { readonly instance: unknown }>;
}

/** The service of `@ssut/nestjs-sqs` stores its consumers in its `onModuleInit`, and then starts them. */
export function ssutSqs(modules: ModulesContainer, sources: WorkSources): void {
  for (const service of instancesWith(modules, ['getProducerQueueSize', 'purgeQueue'])) {
    const { consumers } = requireMembers<SqsService>('@ssut/nestjs-sqs', service, ['consumers']);
    const set = consumers.set.bind(consumers);
    consumers.set = (name, entry) => {
      adopt(name, entry.instance, sources);
      return set(name, entry);
    };
  }
}

function adopt(name: string, given: unknown, sources: WorkSources): void {
  const steps = ['receiveMessage', 'handleSqsResponse', 'executeHandler', 'executeBatchHandler'] as const;
  const consumer = requireMembers<Consumer>('sqs-consumer', given, ['start', 'stop', ...steps]);
  const start = consumer.start.bind(consumer);
  const stop = consumer.stop.bind(consumer);
  /** The application may stop and start a consumer too. */
  let isWanted = false;
  let isTaking = false;
  let receiving: Promise<unknown> | undefined;
  let handling: Promise<unknown> | undefined;
  const around = (step: (typeof steps)[number], run: (next: () => Promise<unknown>) => Promise<unknown>): void => {
    const original = consumer[step].bind(consumer);
    consumer[step] = (input) => run(() => original(input));
  };
  // An abort would be an `error` event, which ends a process that has no listener for it.
  const emptyIfAborted = (error: Error): unknown =>
    !isTaking && consumer.abortController?.signal.aborted === true ? {} : Promise.reject(error);
  around('receiveMessage', (next) => (receiving = next().catch(emptyIfAborted)));
  around('handleSqsResponse', (next) => (handling = next()));
  around('executeHandler', (next) => sources.handle(`queue ${name}`, next));
  around('executeBatchHandler', (next) => sources.handle(`queue ${name}`, next));
  sources.add({
    name: `SQS ${name}`,
    hold: () => {
      consumer.start = () => {
        isWanted = true;
        if (isTaking) start();
      };
      consumer.stop = (options) => {
        isWanted = false;
        stop(options);
      };
    },
    begin: () => {
      isTaking = true;
      if (isWanted) start();
    },
    stop: async () => {
      isTaking = false;
      stop();
      const received = Promise.allSettled([receiving]);
      // The same signal would abort the deletion of a message, so it is used only while the poll waits.
      if ((await Promise.race([received, delay(LAST_POLL_MS, 'late', { ref: false })])) === 'late')
        consumer.abortController?.abort();
      await received;
    },
    idle: () => Promise.allSettled([handling]),
  });
}
