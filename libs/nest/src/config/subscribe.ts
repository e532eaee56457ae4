import { ConfigNotReadyError, type LocalCopyStore, type SnapshotValidator } from '@corral/live-config';
import { defaultProcessName, type ProcessIdentity } from '@corral/recipes/internal';
import { type ConfigOptions, isSubscriberName } from '../corral-options.js';
import { log } from '../nest-logging.js';
import type { Configuration, Subscription } from '../ports/configuration.js';
import type { ConnectionStatus } from '../ports/connection.js';
import { ConfigInvalidError, type ConfigIssue } from './config-errors.js';
import type { TypedConfigs } from './typed-configs.js';

export interface SubscribeDependencies {
  readonly configuration: Configuration;
  readonly connection: ConnectionStatus;
  /** The file that the option `localCopy` names. */
  readonly copy: LocalCopyStore | undefined;
}

/**
 * Subscribes, and resolves with the newest release that the configuration classes accept, or with the local copy.
 * @throws ConfigNotReadyError if no release is acceptable, or none can be read in time
 */
export async function subscribe(
  { configuration, connection, copy }: SubscribeDependencies,
  {
    namespace,
    application,
    ignoreStartReads: _ignored,
    isFailedStatus: _isFailed,
    localCopy: _file,
    localCopyAfterMs,
    readyTimeoutMs,
    ...options
  }: ConfigOptions,
  { host, incarnation, name }: ProcessIdentity,
  { typed, validators }: { readonly typed: TypedConfigs; readonly validators: readonly SnapshotValidator[] },
  signal: AbortSignal,
): Promise<Subscription> {
  let firstIssues: readonly ConfigIssue[] | undefined;
  const validate: SnapshotValidator = async (snapshot) => {
    const issues = await typed.validate(snapshot);
    if (issues.length > 0) firstIssues ??= issues;
    return issues;
  };
  const subscription = await configuration
    .subscribe(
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
        ...(copy !== undefined && { localCopy: { store: copy, afterMs: localCopyAfterMs } }),
      },
    )
    .catch((error: unknown) => {
      if (!(error instanceof ConfigNotReadyError) || firstIssues === undefined) throw error;
      throw new ConfigInvalidError(firstIssues, error.message);
    });
  const { release, source } = subscription.current;
  if (source === 'local-copy')
    log('warn', 'starting with the local copy of the configuration', { release, connection: connection.state });
  if (source === 'read-only-member')
    log('warn', 'starting with a stale configuration from a read-only member', {
      release,
      connection: connection.state,
    });
  return subscription;
}
