import { type Client, isConnected } from '@corral/client';
import type { Scope } from '@corral/live-config';
import { EnsembleSource, hostOf } from '@corral/live-config/internal';
import { onAbort } from '@corral/timing';
import { startSubscription } from '../contract/config/subscription-start.js';
import type { ConfigSubscribeOptions, ConfigSubscriptionHandle } from '../contract/config/subscription.js';

const STABLE_ONLY = { isStableOnly: true, masksSecrets: false };

/** Subscribes in the ensemble. The client need not be connected yet. @throws ProblemError naming the option */
export function subscribeDirect(
  client: Client,
  scope: Scope | string,
  options: ConfigSubscribeOptions,
): ConfigSubscriptionHandle & { readonly closed: AbortSignal } {
  const { onStale, stableOnly } = options;
  const view = stableOnly === true ? STABLE_ONLY : undefined;
  const subscription = startSubscription(
    hostOf(client),
    scope,
    options,
    (subscriber, settings) => new EnsembleSource(client, subscriber, settings, view),
  );
  const tell = (): void => {
    if (!subscription.closed.aborted) onStale?.(!isConnected(client.state));
  };
  onAbort(subscription.closed, client.onState(tell));
  // A start without a quorum comes with no change of the connection.
  onAbort(subscription.starting, tell);
  return subscription;
}
