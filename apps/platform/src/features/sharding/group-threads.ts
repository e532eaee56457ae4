import { ProblemError } from '@corral/api';
import { type CreateGroupDto, Journal } from '@corral/api/internal';
import type { GroupDefinition } from '@corral/sharding';
import { shardCountOf } from '@corral/sharding/internal';
import { onAbort } from '@corral/timing';
import { Inject, Injectable } from '@nestjs/common';
import type { Worker } from 'node:worker_threads';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { Host } from '../../core/host/host.js';
import { libraryLogger } from '../../core/logging/log.js';
import type { FromThread, ThreadOperation, ToThread } from './group-thread.js';

/** Built code, also for a platform that runs from the sources. */
const THREAD = new URL('../../../dist/features/sharding/group-thread.js', import.meta.url);
const THREADS_MAX = 4;
const HEAP_MB_MAX = 2048;
/** A thread without work closes its session and ends after this time. */
const IDLE_MS = 30_000;
/** A plan for so many replicas takes a few milliseconds. */
const INLINE_REPLICAS_MAX = 4096;

export type GroupSize = Pick<CreateGroupDto, 'shards' | 'names' | 'splitAt' | 'replicas'>;

/** Whether planning the group, before or after a change, would block the event loop. */
export function isLarge(group: GroupDefinition | undefined, change: GroupSize = {}): boolean {
  const { names, shards = 0, splitAt, replicas = group?.replicas ?? 1 } = change;
  const count = Math.max(group ? shardCountOf(group.shards) : 0, shards, names?.length ?? 0, splitAt?.length ?? 0);
  return count * replicas > INLINE_REPLICAS_MAX;
}

type Answer = Extract<FromThread, { id: number }>;

interface Thread {
  readonly worker: Worker;
  readonly calls: Map<number, { readonly group: string; readonly settle: (answer: Answer) => void }>;
  idleTimer?: unknown;
}

/** Worker threads for large groups. Each has its own session, so that assignments never pass through the platform's event loop. */
@Injectable()
export class GroupThreads {
  readonly #threads = new Set<Thread>();
  #lastId = 0;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly host: Host,
    private readonly journal: Journal,
    @Inject(LOG) private readonly log: Logger,
  ) {}

  /** Runs an operation, or with `control` a controller until the signal aborts. @throws ProblemError */
  async call<T>(operation: ThreadOperation, group: string, input: unknown, signal?: AbortSignal): Promise<T> {
    return JSON.parse(String(await this.callForJson(operation, group, input, signal))) as T;
  }

  /** The same for a large result, which is passed on without parsing it. */
  async callForJson(operation: ThreadOperation, group: string, input: unknown, signal?: AbortSignal): Promise<Buffer> {
    const thread = this.#threadFor(group);
    const id = (this.#lastId += 1);
    this.host.clock.clearTimeout(thread.idleTimer);
    const answered = new Promise<Answer>((settle) => thread.calls.set(id, { group, settle }));
    this.#post(thread, { id, operation, group, input });
    const stop = onAbort(signal, () => this.#post(thread, { abort: id }));
    const answer = await answered;
    stop();
    thread.calls.delete(id);
    if (thread.calls.size === 0)
      thread.idleTimer = this.host.clock.background.setTimeout(() => this.#end(thread), IDLE_MS);
    if ('problem' in answer) throw new ProblemError(...answer.problem);
    return Buffer.from(answer.json.buffer);
  }

  /** Hands renewed certificates to the threads. */
  refresh(): void {
    for (const thread of this.#threads) this.#post(thread, {});
  }

  close(): void {
    for (const thread of this.#threads) this.#end(thread);
  }

  /** A group uses one thread at a time, and shares it only when there are more busy groups than threads. */
  #threadFor(group: string): Thread {
    const threads = [...this.#threads].sort((a, b) => a.calls.size - b.calls.size);
    const own = threads.find(({ calls }) => [...calls.values()].some((call) => call.group === group));
    if (own !== undefined) return own;
    return threads[0]?.calls.size === 0 || threads.length >= THREADS_MAX ? threads[0]! : this.#start();
  }

  #start(): Thread {
    const { connect, followMembers, sessionTimeoutMs, auth } = this.ensemble.options;
    const workerData = { connect, followMembers, sessionTimeoutMs, auth, tls: this.#tls() };
    const worker = this.host.startThread(THREAD, {
      workerData,
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    });
    const thread: Thread = { worker, calls: new Map() };
    const log = libraryLogger(this.log, 'sharding');
    worker.on('message', (message: FromThread) => {
      if ('log' in message) log(...message.log);
      else if ('record' in message) this.journal.record(...message.record);
      else thread.calls.get(message.id)?.settle(message);
    });
    worker.on('error', (error) => log('error', 'thread for large groups failed', { cause: String(error) }));
    worker.on('exit', () => {
      this.#threads.delete(thread);
      const detail = 'the thread for large groups has ended; the log of the platform has the cause';
      for (const [id, { settle }] of thread.calls) settle({ id, problem: ['internal-error', detail, {}] });
    });
    worker.unref();
    this.#threads.add(thread);
    return thread;
  }

  #end(thread: Thread): void {
    this.#threads.delete(thread);
    this.#post(thread, { close: true });
  }

  #post({ worker }: Thread, message: ToThread): void {
    worker.postMessage({ ...message, tls: this.#tls() });
  }

  #tls(): ToThread['tls'] {
    const { tls } = this.ensemble.options;
    return typeof tls === 'function' ? tls() : tls;
  }
}
