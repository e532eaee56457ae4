import type { Client } from '@corral/client';
import {
  type ConfigSubscription,
  FileCopy,
  type LocalCopyOptions,
  ConfigNotReadyError,
  type SnapshotValidator,
  subscribe as subscribeTo,
} from '@corral/live-config';
import { defaultProcessName, type ProcessIdentity } from '@corral/recipes/internal';
import { type ConfigOptions, isSubscriberName } from '../corral-options.js';
import { log } from '../nest-logging.js';
import { ConfigInvalidError, type ConfigIssue } from './config-errors.js';
import type { TypedConfigs } from './typed-configs.js';

/**
 * Subscribes, and resolves with the newest release that the configuration classes accept, or with the local copy.
 * @throws ConfigNotReadyError if no release is acceptable, or none can be read in time
 */
export async function subscribe(
  client: Client,
  {
    namespace,
    application,
    ignoreStartReads: _ignored,
    isFailedStatus: _isFailed,
    localCopy,
    localCopyAfterMs,
    readyTimeoutMs,
    ...options
  }: ConfigOptions,
  { host, incarnation, name }: ProcessIdentity,
  { typed, validators }: { readonly typed: TypedConfigs; readonly validators: readonly SnapshotValidator[] },
  signal: AbortSignal,
): Promise<ConfigSubscription> {
  let firstIssues: readonly ConfigIssue[] | undefined;
  const validate: SnapshotValidator = async (snapshot) => {
    const issues = await typed.validate(snapshot);
    if (issues.length > 0) firstIssues ??= issues;
    return issues;
  };
  const subscription = await subscribeTo(
    client,
    { namespace, application },
    {
      logger: log,
      // A `registerService.id` may have characters that the name of a subscriber cannot have.
      instanceId: isSubscriberName(name) ? name : defaultProcessName(),
      incarnation,
      host,
      ...options,
      isHealthy: false,
      signal,
      timeoutMs: readyTimeoutMs,
      validators: [validate, ...validators],
      ...(localCopy === undefined ? {} : { localCopy: copyOptions(localCopy, localCopyAfterMs) }),
    },
  ).catch((error: unknown) => {
    if (!(error instanceof ConfigNotReadyError) || firstIssues === undefined) throw error;
    throw new ConfigInvalidError(firstIssues, error.message);
  });
  const { release, source } = subscription.current;
  if (source === 'local-copy')
    log('warn', 'starting with the local copy of the configuration', { release, connection: client.state });
  if (source === 'read-only-member')
    log('warn', 'starting with a stale configuration from a read-only member', { release, connection: client.state });
  return subscription;
}

function copyOptions(file: string, afterMs: number | undefined): LocalCopyOptions {
  return { store: new FileCopy(file), ...(afterMs === undefined ? {} : { afterMs }) };
}
