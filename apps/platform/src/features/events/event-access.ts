import type { EventSubject, TimelineEvent } from '@corral/api';
import { type Subject, theNamespace } from '@corral/api/internal';
import { type Caller, mayDo } from '@corral/serving';

/** Returns the subject that a caller must be allowed to read in order to see an event. */
export function accessSubjectOf({ kind, name }: EventSubject): Subject {
  if (kind === 'application') {
    const [namespace = '', application] = name.split('/');
    return theNamespace({ namespace, application });
  }
  if (kind === 'service') return { kind, service: name };
  if (kind === 'failover-group' || kind === 'shard-group') return { kind, group: name };
  if (kind === 'job') return { kind: 'lock', lock: name };
  // Every token may see the members and the evacuated hosts. An unknown kind, from a later release, requires access to everything.
  return { kind: kind === 'server' || kind === 'host' || kind === 'timeline' ? 'anything' : 'everything' };
}

export const readableBy =
  (caller: Caller) =>
  ({ kind, subject }: TimelineEvent): boolean =>
    // This event requires access to everything, because what blocks an evacuation may belong to any team.
    mayDo(caller, 'reader', kind === 'evacuation.blocked' ? { kind: 'everything' } : accessSubjectOf(subject));
