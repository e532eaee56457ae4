/** Runs in a worker thread: the operations and controllers of large groups. */
import type { ProblemKind } from '@corral/api';
import { type JournalAct, type ProblemExtras, shardingOperations } from '@corral/api/internal';
import { Client, type ClientOptions, isConnected, SessionExpiredError } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { ShardController } from '@corral/sharding';
import type { ConnectionOptions } from 'node:tls';
import { parentPort, workerData } from 'node:worker_threads';
import { timeoutError } from '../../core/ensemble/ensemble.js';
import { problemOf } from '../../core/errors/problem-of.js';

export type GroupOperation = 'apply' | 'create' | 'move' | 'plan' | 'status';
export type ThreadOperation = GroupOperation | 'control' | 'unservedCount';

interface Request {
  readonly id: number;
  readonly operation: ThreadOperation;
  readonly group: string;
  readonly input: unknown;
}

export type ToThread = Partial<Request> & {
  readonly abort?: number;
  readonly close?: true;
  readonly tls?: ConnectionOptions | undefined;
};

export type FromThread =
  | { readonly log: Parameters<Logger> }
  | { readonly record: [JournalAct, string] }
  | { readonly id: number; readonly json: Uint8Array }
  | { readonly id: number; readonly problem: [ProblemKind, string, ProblemExtras] };

/** A group that an earlier release stored may exceed the limits, and must still be readable. */
const ANSWER_MS_MAX = 60_000;

const post = (message: FromThread): void => parentPort?.postMessage(message);
const logger: Logger = (...log) => post({ log });
const options = workerData as ClientOptions & Pick<ToThread, 'tls'>;
let { tls } = options;
const client = new Client({ ...options, logger, tls: tls && (() => tls!) }).start();
const { clock } = client.lifetime.host;
const operations = shardingOperations({ client, journal: { record: (...record) => post({ record }) } });
const running = new Map<number, AbortController>();

const READS: readonly ThreadOperation[] = ['status', 'unservedCount', 'plan'];

/** A controller that plans for longer than the session timeout ends the session of this thread, which is no fault of a waiting read. */
async function perform(
  operation: GroupOperation | 'unservedCount',
  group: string,
  input: unknown,
  signal: AbortSignal,
): Promise<unknown> {
  const { author = '', request } = (input ?? {}) as { readonly author?: string; readonly request?: never };
  const call = { actor: { name: author, authorOf: () => author }, signal };
  for (;;) {
    try {
      if (operation === 'unservedCount') return (await operations.status({ group }, call)).unserved.length;
      return await operations[operation](request!, call);
    } catch (error) {
      if (!(error instanceof SessionExpiredError && READS.includes(operation)) || signal.aborted) throw error;
    }
  }
}

async function answer({ id, operation, group, input }: Request): Promise<void> {
  const call = new AbortController();
  const { signal } = call;
  running.set(id, call);
  const late = (): void => call.abort(timeoutError(isConnected(client.state)));
  // Both have no deadline, or their own.
  const timer = operation === 'control' || operation === 'move' ? undefined : clock.setTimeout(late, ANSWER_MS_MAX);
  try {
    const result = await (operation === 'control'
      ? new ShardController(client, group, { logger }).run({ signal })
      : perform(operation, group, input, signal));
    post({ id, json: new TextEncoder().encode(JSON.stringify(result ?? null)) });
  } catch (error) {
    const { kind, detail, extras } = problemOf(error);
    post({ id, problem: [kind, detail, { ...extras, cause: (error as Error).stack }] });
  } finally {
    clock.clearTimeout(timer);
    running.delete(id);
  }
}

parentPort?.on('message', (message: ToThread) => {
  ({ tls } = message);
  if (message.operation !== undefined) void answer(message as Request);
  else if (message.abort !== undefined) running.get(message.abort)?.abort();
  // In a worker, this ends only the thread.
  else if (message.close === true) void client.close().finally(() => process.exit());
});
