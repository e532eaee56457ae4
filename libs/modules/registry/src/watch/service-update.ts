import type { ServiceInstance } from '../instance/instance.js';

/**
 * Names a state of one service, so that a watch can be resumed. The form is `<zxid>-<digest>`, both hexadecimal. The zxid is the newest
 * transaction that the state is known to include, and is only informative. The digest depends only on the instances, so the same state has
 * the same digest at every platform, and a watch can be resumed at another platform.
 */
export type Revision = string;

interface UpdateBase {
  readonly service: string;
  readonly revision: Revision;
  /** Whether self-preservation keeps instances that vanished; they are marked `preserved`. */
  readonly preserved: boolean;
  /** Whether the ensemble is unreachable, so that this is the last known state. */
  readonly stale: boolean;
}

/** All instances of the service. A watch sends a full update first, and again whenever it may have missed a change. */
export interface FullUpdate extends UpdateBase {
  readonly kind: 'full';
  readonly instances: readonly ServiceInstance[];
}

/** The changes since the previous update; all three are empty when only `preserved` or `stale` changed, or when a resumed watch missed nothing. */
export interface DeltaUpdate extends UpdateBase {
  readonly kind: 'delta';
  readonly added: readonly ServiceInstance[];
  readonly updated: readonly ServiceInstance[];
  /** The ids of the removed instances. */
  readonly removed: readonly string[];
}

/** What `Registry.watch` yields. */
export type ServiceUpdate = FullUpdate | DeltaUpdate;

/** What `Registry.watchServices` yields: the names of all services, sorted, whenever one is added or removed. */
export interface ServicesUpdate {
  readonly services: readonly string[];
  readonly stale: boolean;
}

/** A damaged znode below a service; it is left out. */
export interface BadInstance {
  readonly service: string;
  readonly id: string;
  readonly error: Error;
}
