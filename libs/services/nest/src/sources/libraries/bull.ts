import type { ModulesContainer } from '@nestjs/core';
import { EventEmitter } from 'node:events';
import { hasMembers, requireMembers } from '../library-members.js';
import type { WorkSources } from '../work-sources.js';
import { wrapQueueFactories } from './queue-factories.js';

interface Queue {
  readonly name: string;
  /** Bull sets this field while the queue is paused in this process. */
  readonly paused?: unknown;
  /** The connection that waits for jobs. It is opened when it is first read. */
  readonly bclient: { readonly status: string; connect(): Promise<void> };
  /** `process` calls this method once it has connected, and so never within the queue's factory. */
  start(...args: unknown[]): Promise<unknown>;
  /** Resolves when the active jobs of this process have ended. */
  pause(isLocal: true): Promise<void>;
  resume(isLocal: true): Promise<void>;
  on(event: 'active', listener: (job: unknown, result: PromiseLike<unknown>) => void): unknown;
}

/** Adapts the queues of `@nestjs/bull`. A queue is a source from its first processor on, because most queues only add jobs. */
export function bull(modules: ModulesContainer, sources: WorkSources): void {
  wrapQueueFactories(modules, (create) => {
    const created = create();
    if (!(created instanceof EventEmitter) || !hasMembers(created, ['process'])) return created;
    const queue = requireMembers<Queue>('bull', created, ['pause', 'resume', 'start']);
    const start = queue.start.bind(queue);
    let whenTaking: (() => Promise<void>) | undefined;
    queue.start = (...args) => (whenTaking ??= adopt(queue, sources))().then(() => start(...args));
    return queue;
  });
}

/** Returns a function that resolves when the queue may take jobs. */
function adopt(queue: Queue, sources: WorkSources): () => Promise<void> {
  const waiting: (() => void)[] = [];
  let isTaking = false;
  let hasStopped = false;
  /** A pause of the application's own outlasts a drain. */
  let isPausedByCorral = false;
  // Bull reports a failed job itself.
  queue.on('active', (_job, result) => void sources.handle(`queue ${queue.name}`, async () => result).catch(() => {}));
  sources.add({
    name: `Bull ${queue.name}`,
    begin: async () => {
      isTaking = true;
      for (const release of waiting.splice(0)) release();
      // A pause while Redis is down ends that connection for good. If this attempt fails, the connection repeats it by itself.
      if (hasStopped && queue.bclient.status === 'end') queue.bclient.connect().catch(() => undefined);
      if (isPausedByCorral) await queue.resume(true);
    },
    stop: () => {
      isTaking = false;
      hasStopped = true;
      isPausedByCorral = !queue.paused;
      return queue.pause(true);
    },
  });
  return async () => (isTaking ? undefined : new Promise<void>((release) => waiting.push(release)));
}
