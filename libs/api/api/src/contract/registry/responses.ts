import type { CheckState, InstanceHealth, LaneMember, ServiceInstance } from '@corral/registry';

/** An instance whose lease was not renewed. */
export interface GoneInstance {
  readonly service: string;
  readonly id: string;
  readonly reason: string;
}

/** The result of a batch of heartbeats. */
export interface HeartbeatsReport {
  readonly renewed: number;
  /** Instances whose lease has ended; register them again. */
  readonly gone: readonly GoneInstance[];
}

/** The processes of all lanes, for the services that the caller may read. */
export interface LaneList {
  readonly members: readonly LaneMember[];
}

/** The outcome of removing a lane. */
export interface RemovedLane {
  /** The services that the lane had. The list is empty if there was no such lane. */
  readonly services: readonly string[];
}

/** A list of service names. */
export interface ServiceList {
  readonly services: readonly string[];
}

/** The services that the caller may read. With a filter, it lists those that have a matching instance. */
export interface ServiceCounts {
  readonly services: readonly {
    readonly service: string;
    readonly healthy: number;
    readonly instances: number;
    /** How many of the healthy instances this platform leaves out of a list with `healthy=true`, because their address is loopback. */
    readonly localOnly?: number;
  }[];
}

/** The current state of a service. */
export interface InstanceList {
  readonly service: string;
  readonly revision: string;
  /** Whether self-preservation is keeping instances that vanished at once. */
  readonly preserved: boolean;
  readonly instances: readonly ServiceInstance[];
}

/** The changes since the previous revision. */
export interface InstanceChanges {
  readonly service: string;
  readonly revision: string;
  readonly preserved: boolean;
  readonly added: readonly ServiceInstance[];
  readonly updated: readonly ServiceInstance[];
  /** The ids of the removed instances. */
  readonly removed: readonly string[];
}

/** A lease as its holder sees it. */
export interface LeaseView {
  readonly instance: ServiceInstance;
  readonly lease: {
    readonly leaseId: string;
    readonly ttlMs: number;
    /**
     * The recommended interval between heartbeats, which is a third of the TTL and at most 10 s. At this interval, the lease survives two
     * lost heartbeats. The upper limit lets it pass to a new token in time when its own is revoked.
     */
    readonly heartbeatEveryMs: number;
    /** Set on the link while someone looks at the traffic of this instance. */
    readonly wantsTraffic?: boolean | undefined;
  };
}

/** The instance counts of a service. */
export interface ServiceSummary {
  readonly service: string;
  /** When an instance was last added, changed or removed. */
  readonly changedAtMs: number;
  readonly instances: number;
  readonly up: number;
  readonly failing: number;
  readonly draining: number;
  readonly down: number;
  /** The number of instances that self-preservation keeps. */
  readonly guarded: number;
  readonly zones: readonly string[];
  readonly versions: readonly string[];
}

/** The instance counts of all services. */
export interface ServiceSummaries {
  readonly revision: string;
  /** The services that the caller may read. A service without instances stays listed for an hour. */
  readonly services: readonly ServiceSummary[];
}

/** The last result of an instance's checks. */
export interface CheckResult {
  readonly id: string;
  readonly health: InstanceHealth;
  readonly reason?: string;
  /** The result of each check, if the instance has `checks`. */
  readonly results?: readonly CheckState[];
  /** When this result first occurred. */
  readonly atMs: number;
}

/** The last results of the checks of a service. */
export interface CheckResults {
  /** The results of the instances that have a check. There are at most 1000, the worst first. */
  readonly checks: readonly CheckResult[];
}
