import type { EventSubject, TimelineEvent } from '@corral/api';
import { EventLog, type EventOperations, EVENTS, theNamespace } from '@corral/api/internal';
import { type Caller, mayDo } from '@corral/serving';
import type { Subject } from '@corral/serving/rules';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../core/operations/api.service.js';

/** The timeline, reduced to what the caller may read. */
@Injectable()
export class EventsService extends ApiService<EventOperations> {
  protected readonly operations: Served<EventOperations> = {
    list: (query, { call, signal }) => this.log.page({ ...query, mayRead: readableBy(call.caller) }, { signal }),
    watch: (query, { call, signal }) => this.log.follow({ ...query, mayRead: readableBy(call.caller) }, signal),
  };

  constructor(
    private readonly log: EventLog,
    ensemble: Ensemble,
  ) {
    super(EVENTS, ensemble);
  }
}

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
