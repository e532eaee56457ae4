/** Subscribers without a session: the platform registers them while they watch or poll. */
import { invalidField } from '@corral/api/internal';
import type { Acknowledgement, SubscriberRegistration } from '@corral/live-config/internal';
import type { FeedTarget } from './config-feeds.js';

/** How long a subscriber stays registered after a poll: enough to apply the release and to poll again. */
export const POLLER_LINGER_MS = 30_000;

/** A reader that counts as a subscriber must name its instance; `field` is where. @throws ProblemError */
export function checkSubscriber({ instanceId }: FeedTarget, field: string): void {
  if (instanceId === undefined)
    throw invalidField(field, 'is missing: a subscriber that acknowledges must name its instance');
}

/** A target that has passed `checkSubscriber`. */
export function instanceOf({ application, instanceId, labels, namespace, profiles }: FeedTarget) {
  return { namespace, application: application!, profiles, instanceId: instanceId!, labels };
}

/** Where a watcher resumes. A release that it has seen and not acknowledged is sent again. */
export function resumeFrom({ known }: SubscriberRegistration, lastSeen: string | undefined): string | undefined {
  return lastSeen === `${known.release}.${known.defaultsRelease}` ? lastSeen : undefined;
}

/** The acknowledgement of a revision: the release of the application, and that of its namespace's defaults. */
export function acknowledgementOf(revision: string, error: string | undefined): Acknowledgement {
  const [release = 0, defaultsRelease = 0] = revision.split('.').map(Number);
  return { release, defaultsRelease, error };
}
