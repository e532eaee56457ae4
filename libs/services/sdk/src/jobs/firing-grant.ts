import type { Grant } from '@corral/recipes';
import { clockedSignal, DerivedGrant } from '@corral/recipes/internal';
import { onAbort } from '@corral/timing';

/** The argument of a job. */
export interface FiringGrant extends Grant {
  /** When the firing was due. Every attempt of one firing gets the same time, so it can be the key that makes a job idempotent. */
  readonly dueAtMs: number;
}

/** The grant that a job gets. It also ends at a timeout, at an operator's stop, and when a shutdown cannot wait any longer. */
interface JobGrant {
  readonly grant: FiringGrant;
  /** Whether the job can have seen the grant end. If so, its return does not show that its work is done. */
  mayHaveStopped(): boolean;
  close(): void;
}

export function jobGrantOf(lock: Grant, dueAtMs: number, ends: readonly AbortSignal[]): JobGrant {
  const ended = new AbortController();
  let [isUsed, hasEnded] = [false, false];
  const stops = [lock.signal, ...ends].map((signal) =>
    onAbort(signal, () => {
      hasEnded = true;
      ended.abort(signal.reason);
    }),
  );
  const derived = new DerivedGrant(
    clockedSignal(ended, () => lock.signal.aborted),
    lock.fence,
    () => lock.release(),
  );
  const grant = new Proxy(Object.assign(derived, { dueAtMs }), {
    get: (target, name): unknown => {
      isUsed ||= name !== 'dueAtMs';
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  return { grant, mayHaveStopped: () => isUsed && hasEnded, close: () => stops.forEach((stop) => stop()) };
}
