/** One thing that has to leave a host, or that the host is needed for. */
export interface EvacuationStep {
  readonly kind: 'failover-group' | 'shard-group' | 'service' | 'ensemble' | 'platform';
  /** The name of the group or service. */
  readonly name: string;
  /** The candidates, workers, instances or members on the host. */
  readonly ids: readonly string[];
  /** `pending`: not begun. `waiting`: begun. `blocked`: it would fall below its minimum, or Corral cannot tell. */
  readonly state: 'pending' | 'waiting' | 'blocked' | 'done';
  /** For people: what will happen, who is holding it up, or which minimum is in the way. */
  readonly detail: string;
  /** Set if the step is blocked because its processes might be on the host. `force` overrides that. */
  readonly isDoubt?: true | undefined;
}

/** A host that gets no work until its evacuation is undone. */
export interface EvacuatedHost {
  readonly host: string;
  readonly author: string;
  /** Milliseconds since 1970. */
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
  /** Only `safe` means that the host can be switched off. `planned`: a dry run that nothing blocks. */
  readonly state: 'planned' | 'blocked' | 'evacuating' | 'safe';
  /** Absent if nothing was changed: after a dry run, or if it was blocked from the start. */
  readonly startedAtMs?: number | undefined;
  readonly author?: string | undefined;
  /** In the order in which they are carried out. */
  readonly steps: readonly EvacuationStep[];
  /** What Corral cannot tell and does not refuse for, such as the doubts that `force` has overridden. */
  readonly warnings: readonly string[];
}

/** Whether an instance may stop. */
export interface StopAnswer {
  readonly mayStop: boolean;
  /** Whether any service, failover group or shard group has the id. A wrong id may always stop. */
  readonly isKnown: boolean;
  /** Why the instance may not stop. */
  readonly reasons: readonly string[];
  /** When the reservation ends, in milliseconds since 1970 by the clock of the caller. */
  readonly reservedUntilMs?: number;
}
