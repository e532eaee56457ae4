/** Turns what a job has thrown into the texts that its run keeps. */
import { type JobRun, RUN_ERROR_LENGTH_MAX } from '@corral/recipes/internal';
import { inspect, types } from 'node:util';

/** An error may be its own cause. */
const CAUSES_MAX = 5;

/** A platform refuses a text that is too long or has a NUL character. */
const storable = (text: string): string => text.replaceAll('\0', ' ').slice(0, RUN_ERROR_LENGTH_MAX);

const isError = (value: unknown): value is Error => value instanceof Error || types.isNativeError(value);

/** Never throws, because it runs while the job's own error is being handled. */
export function runErrorOf(thrown: unknown): Pick<JobRun, 'error' | 'stack'> {
  try {
    const stack = isError(thrown) && typeof thrown.stack === 'string' ? storable(thrown.stack) : undefined;
    return { error: storable(describe(thrown, CAUSES_MAX)), stack };
  } catch {
    return { error: 'an unreadable error' };
  }
}

function describe(thrown: unknown, causesLeft: number): string {
  if (typeof thrown !== 'object' || thrown === null) return String(thrown);
  if (!isError(thrown)) return describeObject(thrown);
  const message = thrown.message || thrown.name;
  if (causesLeft === 0) return message;
  // Node.js reports a refused connection to a host with several addresses as an `AggregateError` without a message.
  const { errors } = thrown as Partial<AggregateError>;
  const causes: unknown[] = Array.isArray(errors) ? errors.slice(0, CAUSES_MAX) : [];
  if (thrown.cause !== undefined) causes.push(thrown.cause);
  const told = causes.map((cause) => describe(cause, causesLeft - 1)).filter((text) => !message.includes(text));
  return told.length === 0 ? message : `${message}: ${told.join('; ')}`;
}

/** Nested objects are left out, because a thrown response or request holds headers with credentials, and every reader sees a run. */
function describeObject(thrown: object): string {
  return inspect(thrown, { depth: 0, breakLength: Infinity });
}
