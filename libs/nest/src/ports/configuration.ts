import type { ConfigSubscription, SubscribeOptions } from '@corral/live-config';
import type { ConfigSource } from '../config/live-config.service.js';

/** A subscription that has its first release. */
export type Subscription = ConfigSource & Pick<ConfigSubscription, 'countRequest' | 'setHealthy'>;

/** Subscribes to the configuration of an application. */
export abstract class Configuration {
  /** Resolves with the first release that the validators accept. @throws ConfigNotReadyError */
  abstract subscribe(
    scope: { readonly namespace: string; readonly application: string },
    options: SubscribeOptions,
  ): Promise<Subscription>;
}
