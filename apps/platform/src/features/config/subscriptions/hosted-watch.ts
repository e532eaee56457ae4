/**
 * This file has helpers for subscribers without a session. A platform keeps such a subscriber registered while it watches or polls, and for
 * a while afterwards.
 */
import { invalidField } from '@corral/api/internal';
import type { SubscriberRegistration } from '@corral/serving';
import type { FeedTarget } from './config-feeds.js';

/** Checks that a subscriber names its instance. `field` is the name of that field in the error. @throws ProblemError */
export function checkSubscriber(instanceId: string | undefined, field: string): void {
  if (instanceId === undefined)
    throw invalidField(field, 'is missing: a subscriber that acknowledges must name its instance');
}

/** Returns the identity of the instance in a target that has passed `checkSubscriber`. */
export function instanceOf({ application, instanceId, labels, namespace, profiles }: FeedTarget) {
  return { namespace, application: application!, profiles, instanceId: instanceId!, labels };
}

/** Returns the revision after which a watcher resumes. A release that it has seen but not acknowledged is sent again. */
export function resumeFrom({ known }: SubscriberRegistration, lastSeen: string | undefined): string | undefined {
  return lastSeen === `${known.release}.${known.defaultsRelease}` ? lastSeen : undefined;
}
