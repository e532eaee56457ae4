import { checkMs } from '../values/check-value.js';
import { checkScope, type Scope } from '../values/names.js';
import type { ConfigClient } from '../znodes/client-port.js';
import { clockOf } from '../znodes/clock.js';
import { ConfigSubscription } from './config-subscription.js';
import { startTimedOut } from './not-ready.js';
import type { SubscribeOptions } from './types.js';

const TIMEOUT_MS_DEFAULT = 30_000;

/**
 * Subscribes to the configuration of an application, such as `shop/cart`, and resolves once that configuration is loaded. From then on,
 * reads are local and follow each release. An application without a release has the defaults of its namespace, or no values. If the
 * validators reject the current release, the newest earlier one that they accept is taken, and `lastFailure` has the reason.
 * @throws InvalidInputError | TooLargeError naming the option
 * @throws ConfigNotReadyError when no release is acceptable, or none can be read in time
 */
export async function subscribe(
  client: ConfigClient,
  scope: Scope | string,
  { signal, timeoutMs = TIMEOUT_MS_DEFAULT, ...options }: SubscribeOptions = {},
): Promise<ConfigSubscription> {
  if (timeoutMs !== Infinity) checkMs('timeoutMs', timeoutMs);
  const subscription = new ConfigSubscription(client, scope, options).start();
  const late = new AbortController();
  const giveUp = (): void => {
    const fault = subscription.lastFailure?.error ?? subscription.damage;
    late.abort(startTimedOut(checkScope(scope), timeoutMs, client.lifetime.unreached, fault));
  };
  const cancel = timeoutMs === Infinity ? undefined : clockOf(client, options.clock).after(timeoutMs, giveUp);
  try {
    await subscription.started({ signal: signal === undefined ? late.signal : AbortSignal.any([signal, late.signal]) });
    return subscription;
  } catch (error) {
    await subscription.close();
    throw error;
  } finally {
    cancel?.();
  }
}
