import type { ConfigSnapshot, Scope, SnapshotHandler, SubscribeOptions } from '@corral/live-config';
import {
  checkMs,
  type EffectiveState,
  startTimedOut,
  SubscriptionMachine,
  subscriptionSettings,
} from '@corral/live-config/internal';
import { linkSignals } from '@corral/timing';
import { randomUUID } from 'node:crypto';
import { isProblem, ProblemError } from '../../contract/problem.js';
import type { Connection } from '../connection.js';
import { Link } from '../link/link.js';
import { PlatformSource } from '../subscription-source.js';

const TIMEOUT_MS_DEFAULT = 30_000;

/** A subscription that has its first release, with the handlers of the library's `ConfigSubscription`. */
export class RemoteSubscription extends SubscriptionMachine<EffectiveState> {
  onChange(handler: SnapshotHandler): () => void {
    return this.listeners.addHandler(handler);
  }

  /** @internal */
  async isCandidate(release: ConfigSnapshot): Promise<boolean> {
    return this.source.isCandidate(release);
  }
}

export type StartedSubscription = RemoteSubscription & { readonly current: ConfigSnapshot };

/** Does what `subscribe` of the library does, through platforms. @throws ConfigNotReadyError; ProblemError if access is denied */
export async function subscribeAsLibrary(
  connection: Connection,
  scope: Scope,
  { signal, timeoutMs = TIMEOUT_MS_DEFAULT, ...options }: SubscribeOptions,
): Promise<StartedSubscription> {
  if (timeoutMs !== Infinity) checkMs('timeoutMs', timeoutMs);
  const { clock, handles, platform, random } = connection;
  const settings = subscriptionSettings({ clock, newId: randomUUID, random }, scope, options);
  const parts = { platform, link: Link.of(connection), settings, onStale: undefined };
  const subscription = new RemoteSubscription(settings, (subscriber) => new PlatformSource(subscriber, parts)).start();
  handles.add(subscription.closed, () => subscription.close());
  const late = new AbortController();
  const giveUp = (): void => {
    const { failure, refusal } = connection.reachability;
    const outage = refusal ?? failure ?? subscription.outage ?? `no answer from ${platform.urls.join(', ')}`;
    const remedy =
      options.localCopy === undefined && refusal === undefined ? '; to start during an outage, set localCopy' : '';
    late.abort(startTimedOut(scope, timeoutMs, [], subscription.lastFailure?.error ?? outage + remedy));
  };
  const cancel = timeoutMs === Infinity ? undefined : clock.after(timeoutMs, giveUp);
  const limit = linkSignals(late.signal, signal);
  try {
    await subscription.started({ signal: limit.signal });
    return subscription as StartedSubscription;
  } catch (error) {
    await subscription.close();
    if (!isProblem(error, 'unauthenticated')) throw error;
    connection.reachability.noteError(error);
    throw new ProblemError(error.kind, connection.reachability.refusal ?? error.message, error.extras);
  } finally {
    cancel?.();
    limit.release();
  }
}
