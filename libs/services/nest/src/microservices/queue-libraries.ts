/**
 * These libraries consume without a transport of NestJS: `@nestjs/bullmq`, `@nestjs/bull` and `@golevelup/nestjs-rabbitmq`. The same rules
 * hold for them: they begin after the hooks, take nothing in a guest, and finish their work before the shutdown hooks. Corral depends on
 * none of them, so the types below name what is used of each.
 */
import { mayConsume } from '@corral/sdk/internal';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { DiscoveryService, ModulesContainer } from '@nestjs/core';
import { ConsumerGate } from './consumer-gate.js';
import { logIdle } from './guest-consumers.js';
import type { StopConsuming } from './stop-consuming.js';
import { byClassName } from './transport-servers.js';

type Processor = (...args: unknown[]) => unknown;

interface BullMqModule {
  readonly name: string;
  readonly _workerClass?: { readonly prototype: { run(): Promise<void> } };
}

/** An entry of the option `processors` is a function, the path of a file that runs in a process of its own, or an object with one of them. */
interface QueueOptions {
  readonly processors?: readonly (Processor | string | { readonly callback?: Processor })[] | undefined;
}

interface BullMqQueue {
  readonly opts?: { readonly processors?: unknown };
  onApplicationShutdown?(this: object): Promise<void>;
}

interface BullMqWorkerHost {
  readonly _worker?: { close(): Promise<void> };
}

interface BullQueue {
  readonly handlers: object;
  start(...args: unknown[]): Promise<unknown>;
  /** Resolves when the active jobs of this process have ended. */
  pause(isLocal: true): Promise<void>;
}

interface AmqpConnection {
  readonly configuration: { registerHandlers?: boolean };
  readonly consumerTags: readonly string[];
  readonly outstandingMessageProcessing?: ReadonlySet<Promise<unknown>>;
  cancelConsumer(consumerTag: string): Promise<unknown>;
}

/** `@nestjs/bullmq` passes each processor to a provider that may wrap it, in its `onModuleInit`. */
export function wrapProcessors(discovery: DiscoveryService, wrap: (processor: Processor) => Processor): void {
  for (const { instance, token } of discovery.getProviders()) {
    if (typeof token !== 'function' || token.name !== 'ProcessorDecoratorService') continue;
    const service = instance as { decorate(processor: Processor): Processor };
    const decorate = service.decorate.bind(service);
    service.decorate = (processor) => decorate(wrap(processor));
  }
}

/** Bull and BullMQ give their queues the same tokens. */
const isQueueToken = (token: unknown): boolean => typeof token === 'string' && token.startsWith('BullQueue_');

/**
 * The workers of the option `processors` begin in the factory of their queue. This provider must change that factory before NestJS calls
 * it, so it may depend on nothing that waits for Corral's connection, and gets the gate later.
 */
@Injectable()
export class QueueFactories {
  #resolveGate!: (gate: ConsumerGate) => void;
  readonly #gate = new Promise<ConsumerGate>((resolve) => (this.#resolveGate = resolve));

  constructor(@Inject(ModulesContainer) modules: ModulesContainer) {
    for (const provider of [...modules.values()].flatMap(({ providers }) => [...providers.values()])) {
      if (!isQueueToken(provider.token) || !provider.isFactory) continue;
      const create = provider.metatype as (...args: unknown[]) => unknown;
      provider.metatype = (options?: QueueOptions, ...rest: unknown[]): unknown =>
        create(
          options?.processors === undefined ? options : { ...options, processors: this.#holdProcessors(options) },
          ...rest,
        );
    }
  }

  attach(gate: ConsumerGate): void {
    this.#resolveGate(gate);
  }

  #holdProcessors({ processors }: QueueOptions): QueueOptions['processors'] {
    if (!mayConsume()) return void logIdle('processors');
    // The wrapper is a proxy, because both libraries read a processor's number of parameters.
    const hold = (processor: Processor): Processor =>
      new Proxy(processor, {
        apply: async (target, self, args): Promise<unknown> =>
          Reflect.apply((await this.#gate).hold(target), self, args),
      });
    return processors?.map((each) => {
      if (typeof each === 'function') return hold(each);
      return typeof each === 'string' || each.callback === undefined
        ? each
        : { ...each, callback: hold(each.callback) };
    });
  }
}

@Injectable()
export class QueueLibraries implements OnModuleInit {
  constructor(
    @Inject(ModulesContainer) modules: ModulesContainer,
    @Inject(QueueFactories) factories: QueueFactories,
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(ConsumerGate) private readonly gate: ConsumerGate,
  ) {
    factories.attach(gate);
    if (mayConsume()) return;
    // The worker of a `@Processor` begins to run in its constructor, so its class must change before the hooks.
    for (const { metatype } of modules.values()) {
      const { _workerClass: worker, name } = metatype as BullMqModule;
      if (name === 'BullModule' && worker !== undefined) worker.prototype.run = async () => logIdle('BullMQ');
    }
  }

  /** Whether the application has a `@Processor` of `@nestjs/bullmq`. */
  get hasWorkers(): boolean {
    return this.#instancesOf('WorkerHost').length > 0;
  }

  onModuleInit(): void {
    wrapProcessors(this.discovery, (processor) => this.gate.hold(processor));
    for (const queue of this.#bullQueues)
      queue.start = mayConsume() ? this.gate.hold(queue.start.bind(queue)) : async () => logIdle('Bull');
    if (mayConsume()) return;
    for (const { configuration } of this.#amqpConnections) {
      configuration.registerHandlers = false;
      logIdle('RabbitMQModule');
    }
  }

  /** Each function also waits for the jobs or messages in progress, and leaves the connection open, because those may still add others. */
  stops(): StopConsuming[] {
    return [
      ...this.#instancesOf<BullMqWorkerHost>('WorkerHost').map((host) => async () => host._worker?.close()),
      ...this.#queues<BullMqQueue>()
        .filter((queue) => queue.opts?.processors !== undefined && !isBullQueue(queue))
        .map((queue) => () => closeProcessors(queue)),
      ...this.#bullQueues
        .filter(({ handlers }) => Object.keys(handlers).length > 0)
        .map((queue) => () => queue.pause(true)),
      ...this.#amqpConnections.map((connection) => () => cancelConsumers(connection)),
    ];
  }

  get #bullQueues(): BullQueue[] {
    return this.#queues<object>().filter(isBullQueue);
  }

  get #amqpConnections(): AmqpConnection[] {
    const managers = this.#instancesOf<{ getConnections?(): AmqpConnection[] }>('AmqpConnectionManager');
    return managers.flatMap((manager) => manager.getConnections?.() ?? []);
  }

  #queues<Queue>(): Queue[] {
    return this.discovery
      .getProviders()
      .filter(({ token }) => isQueueToken(token))
      .map(({ instance }) => Object(instance) as Queue);
  }

  #instancesOf<Instance>(className: string): Instance[] {
    const instances = this.discovery.getProviders().map(({ instance }) => Object(instance) as object);
    return [...new Set(instances)].filter((instance) => byClassName(instance, { [className]: true })) as Instance[];
  }
}

function isBullQueue(queue: object): queue is BullQueue {
  return 'handlers' in queue && 'start' in queue && typeof queue.start === 'function';
}

/**
 * The workers of the option `processors` are known only to the hook that `@nestjs/bullmq` gives their queue. It closes them, and then `this`,
 * so it gets a stand-in for the queue.
 */
async function closeProcessors(queue: BullMqQueue): Promise<void> {
  await queue.onApplicationShutdown?.call({ close: () => undefined, connection: { status: 'closed' } });
}

async function cancelConsumers(connection: AmqpConnection): Promise<void> {
  // A consumer cannot be cancelled if its channel has closed, but its handlers may still run.
  await Promise.allSettled(connection.consumerTags.map((tag) => connection.cancelConsumer(tag)));
  await Promise.allSettled([...(connection.outstandingMessageProcessing ?? [])]);
}
