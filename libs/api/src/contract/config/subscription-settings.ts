import type { Scope, SubscriptionOptions } from '@corral/live-config';
import { copyIn, type hostOf, type SubscriptionSettings, subscriptionSettings } from '@corral/live-config/internal';
import type { ConfigSubscribeOptions } from './subscription.js';

/** What the options mean, whatever the source. @throws InvalidInputError | TooLargeError naming the option */
export function settingsOf(
  host: ReturnType<typeof hostOf>,
  scope: Scope | string,
  { localCopy, onStale: _onStale, stableOnly, validate, ...options }: ConfigSubscribeOptions,
): SubscriptionSettings {
  const settings = subscriptionSettings(host, scope, {
    ...(options as SubscriptionOptions),
    acknowledge: stableOnly !== true,
    // Releases that arrive while one is applied are gathered anyway.
    debounceMs: 0,
    validators: validate === undefined ? [] : [async (config) => void (await validate(config))],
  });
  return {
    ...settings,
    concealsSecrets: true,
    localCopy: localCopy && { store: copyIn(localCopy.directory, settings.scope), afterMs: localCopy.afterMs },
  };
}
