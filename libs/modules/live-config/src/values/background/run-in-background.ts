import { Queue } from '@corral/primitives';
import { offLoop } from '@corral/timing';
import { availableParallelism } from 'node:os';
import * as errors from '../errors.js';
import { limits } from '../limits.js';
import type { Scope } from '../names.js';
import { giveBack, takeThread } from '../thread-pool.js';
import { nextTurn, workOf } from './pace.js';
import { perform, type Task } from './tasks.js';
import type { WorkerMessage } from './worker.js';

interface Tenant {
  readonly waiting: Queue<() => void>;
  runningCount: number;
}

/** Runs at most `max` tasks at a time, and at most `perTenantMax` of one tenant. Tenants take turns. */
export class FairSlots {
  /** In the order of their turns. A tenant is here while it has a task. */
  readonly #tenants = new Map<string, Tenant>();
  readonly #perTenantMax: number;
  #freeCount: number;

  constructor(max: number, perTenantMax = max) {
    this.#freeCount = max;
    this.#perTenantMax = perTenantMax;
  }

  /** Settles as the task does. */
  async run<T>(task: () => Promise<T>, name = ''): Promise<T> {
    const tenant = this.#tenants.get(name) ?? { waiting: new Queue(), runningCount: 0 };
    this.#tenants.set(name, tenant);
    await new Promise<void>((resolve) => {
      tenant.waiting.push(resolve);
      this.#startNext();
    });
    try {
      return await task();
    } finally {
      this.#freeCount += 1;
      tenant.runningCount -= 1;
      // It goes to the end of the line.
      this.#tenants.delete(name);
      if (tenant.runningCount + tenant.waiting.size > 0) this.#tenants.set(name, tenant);
      this.#startNext();
    }
  }

  #startNext(): void {
    for (const tenant of this.#tenants.values()) {
      if (this.#freeCount === 0) return;
      if (tenant.waiting.size === 0 || tenant.runningCount >= this.#perTenantMax) continue;
      this.#freeCount -= 1;
      tenant.runningCount += 1;
      tenant.waiting.shift()!();
    }
  }
}

/** Each thread has a heap of its own. There may be more threads than cores, so that slow tasks of some tenants do not hold up the others. */
const slots = new FairSlots(4, availableParallelism() > 2 ? 2 : 1);
/** How often the time limit is looked at. */
const CHECK_EVERY_MS = 100;

/** A task took longer than its time limit. `schema` is the one that it was at. */
export class BackgroundTimeoutError extends errors.LiveConfigError {
  override readonly name = 'BackgroundTimeoutError';

  constructor(readonly schema: string | undefined) {
    super('the task took too long');
  }
}

/** How much processor time the tasks of one release have left, all together. Neither a busy machine nor a busy process uses it up. */
export interface TimeBudget {
  leftMs: number;
  /** Threads are shared fairly between tenants. */
  readonly tenant?: string;
}

/** A namespace is a tenant. Its reads have no time limit, and do not wait behind its writes. */
export const budgetOf = ({ namespace }: Scope, leftMs: number = limits.checkMsMax): TimeBudget => ({
  leftMs,
  tenant: leftMs === Infinity ? `${namespace}/reads` : namespace,
});

/**
 * Performs a task in a worker thread, so that the event loop stays free. A bundled program has no file for the worker: there a
 * document is parsed at once, and a schema counts as too slow. @throws BackgroundTimeoutError when the budget is spent, and what the task throws
 */
export function runInBackground(task: Task, budget?: TimeBudget): Promise<unknown> {
  return offLoop(slots.run(() => runNow(task, budget), budget?.tenant));
}

/** The same for a task on user input. @throws InvalidInputError that names `field` when the budget is spent */
export async function runWithin(task: Task, budget: TimeBudget | undefined, field: string): Promise<unknown> {
  try {
    return await runInBackground(task, budget);
  } catch (error) {
    if (!(error instanceof BackgroundTimeoutError)) throw error;
    const problem =
      task.kind === 'compile'
        ? 'takes too long to compile: simplify it'
        : 'takes too long to parse: publish fewer or smaller documents in one release';
    throw new errors.InvalidInputError(field, problem);
  }
}

async function runNow(task: Task, budget: TimeBudget | undefined): Promise<unknown> {
  const usedMs = measureThread();
  try {
    return await runWorker(task, budget?.leftMs);
  } catch (error) {
    if (!String((error as NodeJS.ErrnoException).code).endsWith('MODULE_NOT_FOUND')) throw error;
    if (task.kind === 'schemas') throw new BackgroundTimeoutError(undefined);
    return perform(task);
  } finally {
    if (budget !== undefined) budget.leftMs = Math.max(0, budget.leftMs - usedMs());
  }
}

/**
 * Measures how much processor time one thread has used since this call, at most. Only that of the whole process is known, which other threads
 * use too; but one thread cannot use more than the time that has passed.
 */
export function measureThread(): () => number {
  const startMs = performance.now();
  const before = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(before);
    return Math.min((user + system) / 1000, performance.now() - startMs);
  };
}

async function runWorker(task: Task, cpuMsMax = Infinity): Promise<unknown> {
  const thread = takeThread();
  const usedMs = measureThread();
  let stop = (): void => undefined;
  let outcome: Exclude<WorkerMessage, { schema: string }>;
  try {
    outcome = await new Promise((resolve, reject) => {
      let schema: string | undefined;
      const onMessage = (message: WorkerMessage): void => {
        if ('schema' in message) schema = message.schema;
        else resolve(message);
      };
      const onExit = (code: number): void => reject(new Error(`the worker ended with code ${code} and no result`));
      const timer = setInterval(() => {
        if (usedMs() >= cpuMsMax) reject(new BackgroundTimeoutError(schema));
      }, CHECK_EVERY_MS);
      stop = () => {
        clearInterval(timer);
        thread.off('message', onMessage).off('error', reject).off('exit', onExit);
      };
      thread.on('message', onMessage).on('error', reject).on('exit', onExit).postMessage(task);
    });
  } catch (error) {
    void thread.terminate();
    throw error;
  } finally {
    stop();
  }
  giveBack(thread);
  if ('error' in outcome) throw revive(outcome.error);
  const result: unknown = JSON.parse(outcome.result);
  // What the caller does with a large result, such as freezing or sending it, takes about as long again.
  if (workOf('json', outcome.result) > 1) await nextTurn();
  return result;
}

/** The error as it was thrown: a message between threads keeps only its fields. */
function revive(fields: { readonly name: string; readonly message: string }): Error {
  const type = (errors as Readonly<Record<string, unknown>>)[fields.name];
  const error = Reflect.construct(Error, [fields.message], typeof type === 'function' ? type : Error) as Error;
  return Object.assign(error, fields);
}
