import type { InstancePool } from '@corral/registry';

/** The part of a registry's pool that a service client uses. */
export interface ServicePool extends Pick<InstancePool, 'instances' | 'ready' | 'pick' | 'onChange' | 'close'> {
  /**
   * A pool in which each key has a single owner implements this method. The promise resolves when `pick` can find the owner. The method
   * returns `undefined` if there is nothing to wait for.
   */
  ownerReady?(key: string, call: { readonly signal: AbortSignal }): Promise<void> | undefined;
}
