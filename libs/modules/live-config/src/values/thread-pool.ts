import { Worker } from 'node:worker_threads';

/** A document within its limits needs less. */
const HEAP_MB_MAX = 1024;
/** An idle thread keeps its heap, so it is stopped after this time. */
const IDLE_MS_MAX = 10_000;

/** Idle threads and the timers that stop them. Neither keeps the process alive. */
const idle = new Map<Worker, NodeJS.Timeout>();

/** An idle thread or a new one. It keeps the process alive until it is given back or terminated. */
export function takeThread(): Worker {
  const thread = [...idle.keys()].at(-1) ?? startThread();
  forget(thread);
  thread.ref();
  return thread;
}

/** Only for a thread that has finished its task. */
export function giveBack(thread: Worker): void {
  const stop = (): void => {
    forget(thread);
    void thread.terminate();
  };
  thread.unref();
  idle.set(thread, setTimeout(stop, IDLE_MS_MAX).unref());
}

function startThread(): Worker {
  // The thread runs built code, also in a program that runs from the sources.
  // This file must stay two folders deep, because the path must also hold from `dist/cjs` and `dist/merged`.
  const file = new URL('../../dist/values/background/worker.js', import.meta.url);
  const thread = new Worker(file, { execArgv: [], resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX } });
  return thread.on('error', () => forget(thread)).on('exit', () => forget(thread));
}

function forget(thread: Worker): void {
  clearTimeout(idle.get(thread));
  idle.delete(thread);
}
