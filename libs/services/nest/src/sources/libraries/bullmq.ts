/** A worker of BullMQ begins to run in its constructor. A job that it has taken counts as stalled if the start then fails, so it must not run. */
import type { ModulesContainer } from '@nestjs/core';
import { hasMembers, instancesWith, requireMembers } from '../library-members.js';
import type { WorkSources } from '../work-sources.js';
import { wrapQueueFactories } from './queue-factories.js';

interface Worker {
  readonly name: string;
  processFn: (...args: unknown[]) => unknown;
  run(): Promise<void>;
  /** Resolves when the active jobs of this worker have ended. */
  pause(): Promise<void>;
  /** These two belong to the wait for a rate limit. Without them a pause only takes longer, so they may be missing. */
  waitForRateLimit?: () => Promise<void>;
  readonly abortDelayController?: AbortController | null;
  resume(): unknown;
  isPaused(): boolean;
  isRunning(): boolean;
  emit(event: 'error', error: unknown): unknown;
}

/** The module and the explorer have the class of their workers in a static field, which an application may set to that of BullMQ Pro. */
interface WorkerMaker {
  readonly _workerClass: { readonly prototype: Worker };
}

interface Explorer {
  handleProcessor(host: { readonly _worker?: Worker }, ...rest: unknown[]): unknown;
}

/** A processor throws these to put its job back, which is no failure. Their classes may be renamed, so BullMQ's constants identify them. */
const POSTPONED = /^bullmq:(?:movedTo|rateLimit)/u;

/** Adapts the workers of the option `processors`. */
export function bullMqQueues(modules: ModulesContainer, sources: WorkSources): void {
  wrapQueueFactories(modules, (create, module) =>
    hasMembers(module, ['registerFlowProducer']) ? catchWorkers(module, sources, create) : create(),
  );
}

/** Adapts the workers of classes with `@Processor`. */
export function bullMqProcessors(modules: ModulesContainer, sources: WorkSources): void {
  for (const found of instancesWith(modules, ['registerWorkers', 'getQueueOptions'])) {
    const explorer = requireMembers<Explorer>('@nestjs/bullmq', found, ['handleProcessor']);
    const handleProcessor = explorer.handleProcessor.bind(explorer);
    explorer.handleProcessor = (host, ...rest) => {
      catchWorkers(found.constructor, sources, () => handleProcessor(host, ...rest));
      // With `autorun: false`, the application calls `run` later.
      const { _worker: worker } = requireMembers<{ _worker: Worker }>('@nestjs/bullmq', host, ['_worker']);
      if (!Object.hasOwn(worker, 'run')) adopt(worker, sources);
    };
  }
}

/** Adopts each worker that is created during `create`, at the moment at which it wants to run. Other code never sees the changed class. */
function catchWorkers(maker: object, sources: WorkSources, create: () => unknown): unknown {
  const { prototype } = requireMembers<WorkerMaker>('@nestjs/bullmq', maker, ['_workerClass'])._workerClass;
  const own = Object.getOwnPropertyDescriptor(prototype, 'run');
  const caught: Worker[] = [];
  requireMembers<Worker>('bullmq', prototype, ['run']);
  prototype.run = async function (this: Worker): Promise<void> {
    caught.push(this);
  };
  let created: unknown;
  try {
    created = create();
  } finally {
    if (own === undefined) Reflect.deleteProperty(prototype, 'run');
    else Object.defineProperty(prototype, 'run', own);
  }
  for (const worker of caught) {
    adopt(worker, sources);
    worker.run().catch((error: unknown) => worker.emit('error', error));
  }
  return created;
}

function adopt(given: Worker, sources: WorkSources): void {
  const worker = requireMembers<Worker>('bullmq', given, ['isPaused', 'isRunning', 'pause', 'processFn', 'resume']);
  const run = worker.run.bind(worker);
  const process = worker.processFn.bind(worker);
  let isTaking = false;
  /** A pause of the application's own outlasts a drain. */
  let isPausedByCorral = false;
  let waitingRun: { readonly ended: Promise<void>; release(): void } | undefined;
  sources.add({
    name: `BullMQ ${worker.name}`,
    hold: () => {
      worker.run = () => {
        if (isTaking) return run();
        let release!: () => void;
        const released = new Promise<void>((resolve) => (release = resolve));
        waitingRun ??= { release, ended: released.then(() => (worker.isRunning() ? undefined : run())) };
        return waitingRun.ended;
      };
      worker.processFn = (...args) => handleJob(sources, `queue ${worker.name}`, () => process(...args));
      const waitForRateLimit = worker.waitForRateLimit?.bind(worker);
      worker.waitForRateLimit = async () => (worker.isPaused() ? undefined : waitForRateLimit?.());
    },
    begin: () => {
      isTaking = true;
      waitingRun?.release();
      waitingRun = undefined;
      return isPausedByCorral ? worker.resume() : undefined;
    },
    stop: () => {
      isTaking = false;
      isPausedByCorral = worker.isRunning() && !worker.isPaused();
      if (!isPausedByCorral) return undefined;
      const paused = worker.pause();
      // Unlike `close`, `pause` would wait until a rate limit has passed, which can take longer than a shutdown has.
      worker.abortDelayController?.abort();
      return paused;
    },
  });
}

async function handleJob(sources: WorkSources, name: string, process: () => unknown): Promise<unknown> {
  let postponement: Error | undefined;
  const result = await sources.handle(name, async () => {
    try {
      return await process();
    } catch (error) {
      if (!(error instanceof Error) || !POSTPONED.test(error.message)) throw error;
      postponement = error;
      return undefined;
    }
  });
  if (postponement !== undefined) throw postponement;
  return result;
}
