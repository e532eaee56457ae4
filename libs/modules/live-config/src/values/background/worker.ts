/** Runs in a worker thread: performs one task at a time and posts its result. */
import { parentPort } from 'node:worker_threads';
import { perform, type Task } from './tasks.js';

/** What the worker says: which schema it uses, then the result as JSON, or the fields of the error. */
export type WorkerMessage =
  | { readonly schema: string }
  | { readonly result: string }
  | { readonly error: { readonly name: string; readonly message: string } };

const post = (message: WorkerMessage): void => parentPort?.postMessage(message);

async function answer(task: Task): Promise<void> {
  try {
    // JSON is read faster than a structured clone.
    post({ result: JSON.stringify(await perform(task, (schema) => post({ schema }))) });
  } catch (error) {
    const { name, message } = error as Error;
    post({ error: { ...(error as object), name, message } });
  }
}

parentPort?.on('message', (task: Task) => void answer(task));
