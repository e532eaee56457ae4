import type { InstancePool } from '@corral/registry';

/** The part of a registry's pool that a service client uses. */
export interface ServicePool extends Pick<InstancePool, 'instances' | 'ready' | 'pick' | 'onChange' | 'close'> {
  /** A pool that has lanes lists their instances here. */
  readonly laneInstances?: InstancePool['instances'];
  /** A pool that has lanes lists here the instances that a call in the current lane may get. */
  readonly callable?: InstancePool['instances'];
  /**
   * A pool in which each key has a single owner implements this method. The promise resolves when `pick` can find the owner. The method
   * returns `undefined` if there is nothing to wait for.
   */
  ownerReady?(key: string, call: { readonly signal: AbortSignal }): Promise<void> | undefined;
}
