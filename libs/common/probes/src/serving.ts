/** These pure functions decide whether an instance gets calls. Every view of the registry uses them, so that the views cannot disagree. */

type Status = 'UP' | 'DOWN' | 'DRAINING';

/** The facts about an instance that decide whether it gets calls. A `ServiceInstance` has them. */
export interface ServingFacts {
  readonly status: Status;
  readonly ownStatus?: Status | undefined;
  readonly health: 'passing' | 'warning' | 'failing' | 'unknown';
  readonly healthReason?: string | undefined;
  readonly weight: number;
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}

/** `not-ready` and `stopping` come from the process, `disabled` and `drained` from an operator or an evacuation, `failing` from the probes. */
export type NotServingCause = 'not-ready' | 'stopping' | 'disabled' | 'drained' | 'failing' | 'no-weight';

/** Whether an instance gets calls, and why not. `reason` is for people. */
export type Serving =
  | { readonly isServing: true }
  | { readonly isServing: false; readonly cause: NotServingCause; readonly reason: string };

const REASONS: Readonly<Record<NotServingCause, string>> = {
  'not-ready': 'its process reports that it is not ready',
  stopping: 'its process is stopping',
  disabled: 'it is disabled',
  drained: 'it is drained by an operator or an evacuation',
  failing: 'its health check fails',
  'no-weight': 'its weight is 0',
};

function causeOf({ health, ownStatus, status, weight }: ServingFacts): NotServingCause | undefined {
  if (status === 'DOWN') return ownStatus === status ? 'not-ready' : 'disabled';
  if (status !== 'UP') return ownStatus === status ? 'stopping' : 'drained';
  if (health === 'failing') return 'failing';
  return weight > 0 ? undefined : 'no-weight';
}

/** Whether callers may send new calls to the instance. */
export function isServing(instance: ServingFacts): boolean {
  return causeOf(instance) === undefined;
}

/** The same as `isServing`, with the reason if the instance gets no calls. */
export function servingOf(instance: ServingFacts): Serving {
  const cause = causeOf(instance);
  if (cause === undefined) return { isServing: true };
  const detail =
    cause === 'failing' ? instance.healthReason : cause === 'not-ready' && instance.metadata?.['corral-reason'];
  return { isServing: false, cause, reason: REASONS[cause] + (detail ? `: ${detail}` : '') };
}
