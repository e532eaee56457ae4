import { type Clock, clockOf } from '../clock.js';
import { checkClient, logWarnings } from '@corral/client/internal';
import type { Logger, OptionNames } from '@corral/primitives';
import type { ConfigClient } from '../ensemble/client-port.js';
import { InvalidInputError } from '../errors.js';
import { checkLabels, checkName, checkProfiledScope, type ProfiledScope, type Scope } from '../names.js';
import { checkOptionNames } from '../option-names.js';
import type { InstanceIdentity } from '../rollout/spec.js';
import type { LocalCopyOptions, SubscribeOptions, SubscriptionOptions } from './types.js';

const DEBOUNCE_MS = 50;
const ACK_SPREAD_MS = 250;

/** The names of the options, for `checkOptionNames`. */
export const SUBSCRIBE_OPTIONS: OptionNames<SubscribeOptions> = {
  profiles: true,
  validators: true,
  apply: true,
  localCopy: true,
  keys: true,
  instanceId: true,
  labels: true,
  timeoutMs: true,
  signal: true,
  root: true,
  acknowledge: true,
  debounceMs: true,
  ackSpreadMs: true,
  logger: true,
  clock: true,
  random: true,
  target: true,
};

const LOCAL_COPY_OPTIONS: OptionNames<LocalCopyOptions> = { store: true, afterMs: true, encrypt: true };

/** Options checked, defaults filled in. */
export interface SubscriptionSettings {
  readonly scope: ProfiledScope;
  readonly identity: InstanceIdentity;
  readonly debounceMs: number;
  readonly ackSpreadMs: number;
  readonly acknowledge: boolean;
  readonly clock: Clock;
  readonly random: () => number;
  readonly logger: Logger;
}

/** @throws InvalidInputError | TooLargeError naming the option */
export function subscriptionSettings(
  client: ConfigClient,
  scope: Scope | string,
  options: SubscriptionOptions,
): SubscriptionSettings {
  checkOptionNames<SubscribeOptions>(options, SUBSCRIBE_OPTIONS);
  const { newId, random } = checkClient(client).lifetime.host;
  const { localCopy, keys, debounceMs = DEBOUNCE_MS, ackSpreadMs = ACK_SPREAD_MS } = options;
  if (localCopy !== undefined) checkOptionNames(localCopy, LOCAL_COPY_OPTIONS, 'localCopy');
  if (localCopy?.encrypt === true && keys === undefined) {
    throw new InvalidInputError('localCopy.encrypt', 'needs a key ring');
  }
  return {
    scope: checkProfiledScope(scope, options.profiles),
    identity: {
      instanceId: checkName('instanceId', options.instanceId ?? newId()),
      labels: checkLabels(options.labels ?? {}),
    },
    debounceMs: checkMs('debounceMs', debounceMs),
    ackSpreadMs: checkMs('ackSpreadMs', ackSpreadMs),
    acknowledge: options.acknowledge ?? true,
    clock: options.clock ?? clockOf(client),
    random: options.random ?? random,
    logger: options.logger ?? logWarnings,
  };
}

/** A time to wait. @throws InvalidInputError */
export function checkMs(field: string, ms: number): number {
  if (!(ms >= 0 && ms <= 3_600_000)) throw new InvalidInputError(field, 'must be from 0 to 3600000 milliseconds');
  return ms;
}
