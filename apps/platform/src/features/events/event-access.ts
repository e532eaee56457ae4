import type { EventSubject, TimelineEvent } from '@corral/api';
import type { Subject } from '@corral/api/internal';
import { type Caller, mayDo } from '../../core/security/access.js';

/** What a caller must be allowed to read to hear of an event. */
export function accessSubjectOf({ kind, name }: EventSubject): Subject {
  if (kind === 'application') return { kind: 'namespace', namespace: name.split('/')[0]! };
  if (kind === 'service') return { kind, service: name };
  if (kind === 'failover-group' || kind === 'shard-group') return { kind, group: name };
  // Every token may see the members and the evacuated hosts. Kinds of later releases require the most.
  return { kind: kind === 'server' || kind === 'host' || kind === 'timeline' ? 'anything' : 'everything' };
}

export const readableBy =
  (caller: Caller) =>
  ({ kind, subject }: TimelineEvent): boolean =>
    // What blocks an evacuation may belong to any team.
    mayDo(caller, 'reader', kind === 'evacuation.blocked' ? { kind: 'everything' } : accessSubjectOf(subject));
