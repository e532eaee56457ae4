/**
 * One step of an evacuation. It covers the processes on the host that belong to one group or service, to the ensemble, or to the platforms,
 * or that hold one job, lock, semaphore or election.
 */
export interface EvacuationStep {
  readonly kind:
    'failover-group' | 'shard-group' | 'service' | 'ensemble' | 'platform' | 'job' | 'lock' | 'semaphore' | 'election';
  /** The name of the group, the service, or what is held. */
  readonly name: string;
  /** The candidates, workers, instances, holders or members on the host. */
  readonly ids: readonly string[];
  /**
   * A step is `pending` until it has begun, and `waiting` until it is done. It is `blocked` if the group or service would fall below its
   * minimum, or if Corral cannot tell.
   */
  readonly state: 'pending' | 'waiting' | 'blocked' | 'done';
  /** An explanation for people: what will happen, what the step is waiting for, or which minimum blocks it. */
  readonly detail: string;
  /** Set if the step is blocked because its processes might be on the host. `force` overrides that. */
  readonly isDoubt?: true | undefined;
}

/** A host that gets no work until its evacuation is undone. */
export interface EvacuatedHost {
  readonly host: string;
  readonly author: string;
  /** When the evacuation started, in milliseconds since 1970. */
  readonly startedAtMs: number;
  /** When the host was first safe to switch off. */
  readonly completedAtMs?: number | undefined;
}

export interface EvacuationList {
  readonly evacuations: readonly EvacuatedHost[];
}

/** An evacuation as it is observed now. */
export interface Evacuation {
  readonly host: string;
  /** Only `safe` means that the host can be switched off. `planned` is the result of a dry run that nothing blocks. */
  readonly state: 'planned' | 'blocked' | 'evacuating' | 'safe';
  /**
   * When the evacuation started. It is absent if nothing was changed, as after a dry run, or if the evacuation was blocked from the start.
   */
  readonly startedAtMs?: number | undefined;
  readonly author?: string | undefined;
  /** The steps, in the order in which they are carried out. */
  readonly steps: readonly EvacuationStep[];
  /** Uncertainties that do not block the evacuation, such as the doubts that `force` has overridden. */
  readonly warnings: readonly string[];
}

/** Whether an instance may stop. */
export interface StopAnswer {
  readonly mayStop: boolean;
  /** Whether any service, failover group or shard group has the id. Check this field, because a mistyped id is always allowed to stop. */
  readonly isKnown: boolean;
  /** Why the instance may not stop. */
  readonly reasons: readonly string[];
  /** When the reservation ends, in milliseconds since 1970 by the clock of the caller. */
  readonly reservedUntilMs?: number;
}
