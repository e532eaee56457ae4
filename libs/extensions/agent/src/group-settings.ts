import type { Client } from '@corral/client';
import { ConfigSubscription } from '@corral/live-config';
import type { Logger } from '@corral/primitives';
import { onAbort, withDeadline } from '@corral/timing';

/** An agent waits only briefly for the first release, because its database must also start while that is missing or invalid. */
const FIRST_RELEASE_MS_MAX = 1000;

/** The side of a driver that takes the group's settings from a configuration. */
export interface GroupSettingsTarget {
  /** The configuration, as `NAMESPACE/APPLICATION`. */
  readonly scope: string;
  /** Checks a release without changing anything. @throws why the database cannot use it, which rejects the release */
  validate(values: object): Promise<void>;
  /** Stores a valid release. The driver applies it in its next step, and before each start. */
  accept(values: object): void;
}

/** Passes each release to the driver until the signal aborts. */
export async function followGroupSettings(
  client: Client,
  target: GroupSettingsTarget,
  { id, logger, signal }: { readonly id: string; readonly logger: Logger; readonly signal: AbortSignal },
): Promise<void> {
  const subscription = new ConfigSubscription(client, target.scope, {
    logger,
    labels: { candidate: id },
    validators: [({ values }) => target.validate(values)],
    // Without a release, the configuration is new, removed or lost, and none of those may reset a database's settings.
    apply: async ({ release, values }) => (release === 0 ? undefined : target.accept(values)),
  }).start();
  onAbort(signal, () => void subscription.close().catch(() => undefined));
  const deadline = { signal, timeoutMs: FIRST_RELEASE_MS_MAX, timers: client.lifetime.timers };
  await withDeadline(deadline, (limit) => subscription.ready({ signal: limit })).catch(() => undefined);
}
