/** What a run needs from Corral, whether it talks to the ensemble or to platforms. */
import type { ConfigSubscribeOptions, ConfigSubscriptionHandle } from '@corral/api';
import type { Scope } from '@corral/live-config';
import type { InstanceSpec, InstanceStatus, ServiceInstance } from '@corral/registry';

/** One registration. Calls do not overlap. */
export interface InstanceWriter {
  /** Set if `write` must be repeated to keep the registration. */
  readonly renewMs?: number | undefined;
  write(status: InstanceStatus, signal: AbortSignal): Promise<void>;
  remove(signal: AbortSignal): Promise<void>;
}

export type ListedInstance = Pick<
  ServiceInstance,
  'id' | 'address' | 'port' | 'sslPort' | 'zone' | 'version' | 'weight' | 'metadata' | 'status' | 'health'
> & { readonly tags?: readonly string[] | undefined };

export interface ActiveCandidate {
  readonly id: string;
  readonly address?: string | undefined;
  readonly token: number;
}

export interface Backend {
  subscribe(scope: Scope, options: ConfigSubscribeOptions): Promise<ConfigSubscriptionHandle>;
  /** All instances, now and after each change. It may throw during an outage. */
  instances(service: string, signal: AbortSignal): AsyncIterable<readonly ListedInstance[]>;
  active(group: string, signal: AbortSignal): AsyncIterable<ActiveCandidate | undefined>;
  instanceWriter(spec: InstanceSpec & { readonly id: string }): Promise<InstanceWriter>;
  /** Waits for a lock, and resolves with the function that releases it. */
  lock(name: string, signal: AbortSignal): Promise<() => Promise<void>>;
  /** Whether the same call may succeed later, without an operator. */
  isTransient(error: unknown): boolean;
  /** Why the servers are unreachable, if they are. */
  readonly outage: string | undefined;
}

/** How long a start waits for the servers before it uses the local copy. */
export const LOCAL_COPY_AFTER_MS = 3000;
