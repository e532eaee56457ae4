import type { ScheduledChange } from '@corral/live-config';
import type { Feature, Operation } from '../operation.js';
import { theNamespace } from '../subject.js';
import { ScheduleDto } from './release-inputs.js';
import type { ScheduledChangeList } from './responses.js';
import { RELEASE_WORK_MS, type Scope, SCOPE_PATH } from './scope.js';

/** The operations on changes that have a time. */
export interface ScheduleOperations {
  /** Stores a change for later. If the namespace requires approval, its status is `pending`. */
  readonly schedule: Operation<Scope & ScheduleDto, ScheduledChange>;
  readonly scheduledChanges: Operation<Scope, ScheduledChangeList>;
  readonly cancelScheduled: Operation<Scope & { readonly id: string }, ScheduledChange>;
}

const SCHEDULE_PATH = `${SCOPE_PATH}/scheduled-changes` as const;

export const SCHEDULE_OPERATIONS: Feature<ScheduleOperations>['operations'] = {
  schedule: {
    id: 'scheduleChange',
    summary: 'Validate a change now, and release it when it is due',
    http: `POST ${SCHEDULE_PATH}`,
    input: ScheduleDto,
    role: 'editor',
    on: theNamespace,
    status: 201,
    workMs: RELEASE_WORK_MS,
  },
  scheduledChanges: {
    id: 'listScheduledChanges',
    summary: 'List the changes that wait for their time, and then those that have ended',
    http: `GET ${SCHEDULE_PATH}`,
    role: 'reader',
    on: theNamespace,
  },
  cancelScheduled: {
    id: 'cancelScheduledChange',
    summary: 'Cancel a scheduled change or revert, or dismiss its failure; 409 if it has been released',
    http: `POST ${SCHEDULE_PATH}/{id}/cancel`,
    role: 'editor',
    on: theNamespace,
  },
};
