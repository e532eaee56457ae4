import type { HostClock } from '@corral/client/internal';
import type { Scope } from '@corral/live-config';
import { clockOn, SubscriptionMachine } from '@corral/live-config/internal';
import type { PlatformClient } from '@corral/platform-client';
import { randomUUID } from 'node:crypto';
import { settingsOf } from '../contract/config/subscription-settings.js';
import type { ConfigSubscribeOptions, ConfigSubscriptionHandle } from '../contract/config/subscription.js';
import { PlatformSource } from './subscription-source.js';

export interface RemoteSubscriptionHost {
  readonly clock: HostClock;
  readonly random: () => number;
  /** Whether a request that failed with this error of `PlatformClient` may succeed later. */
  readonly isTransient: (error: unknown) => boolean;
}

/** Subscribes at platforms. None need be reachable yet. @throws InvalidInputError | TooLargeError naming the option */
export function subscribeRemote(
  platform: PlatformClient,
  { clock, isTransient, random }: RemoteSubscriptionHost,
  scope: Scope | string,
  options: ConfigSubscribeOptions = {},
): ConfigSubscriptionHandle {
  const settings = settingsOf({ clock: clockOn(clock), newId: randomUUID, random }, scope, options);
  const parts = { platform, settings, isTransient, onStale: options.onStale };
  return new SubscriptionMachine(settings, (subscriber) => new PlatformSource(subscriber, parts)).start();
}
