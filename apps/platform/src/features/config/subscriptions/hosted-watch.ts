/** Subscribers without a session: a platform keeps them present while they watch or poll, and for a while after. */
import { invalidField } from '@corral/api/internal';
import type { Acknowledgement, ReleaseNumbers, SubscriberRegistration } from '@corral/live-config/internal';
import type { FeedTarget } from './config-feeds.js';

/** A reader that counts as a subscriber must name its instance; `field` is where. @throws ProblemError */
export function checkSubscriber(instanceId: string | undefined, field: string): void {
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
  return { ...numbersOf(revision), error };
}

export function numbersOf(revision: string): ReleaseNumbers {
  const [release = 0, defaultsRelease = 0] = revision.split('.').map(Number);
  return { release, defaultsRelease };
}
