import { type Client, isConnected } from '@corral/client';
import { onAbort } from '@corral/client/internal';
import type { Scope } from '@corral/live-config';
import { EnsembleSource, hostOf, SubscriptionMachine } from '@corral/live-config/internal';
import { settingsOf } from '../contract/config/subscription-settings.js';
import type { ConfigSubscribeOptions, ConfigSubscriptionHandle } from '../contract/config/subscription.js';

const STABLE_ONLY = { isStableOnly: true, masksSecrets: false };

/** Subscribes in the ensemble. The client need not be connected yet. @throws InvalidInputError | TooLargeError naming the option */
export function subscribeDirect(
  client: Client,
  scope: Scope | string,
  options: ConfigSubscribeOptions & { readonly root?: string | undefined } = {},
): ConfigSubscriptionHandle {
  const { onStale, stableOnly } = options;
  const settings = settingsOf(hostOf(client), scope, options);
  const view = stableOnly === true ? STABLE_ONLY : undefined;
  const machine = new SubscriptionMachine(
    settings,
    (subscriber) => new EnsembleSource(client, subscriber, settings, view),
  );
  if (onStale !== undefined) {
    onAbort(
      machine.closed,
      client.onState((state) => state === 'closed' || onStale(!isConnected(state))),
    );
    onAbort(machine.starting, () => machine.closed.aborted || onStale(!isConnected(client.state)));
  }
  return machine.start();
}
