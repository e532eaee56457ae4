import { FastPath } from '../input/fast-path.js';
import { NameField, NamesField, PartsField } from '../input/fields.js';
import type { Feature, Operation } from '../operation.js';
import { HeartbeatDto } from '../registry/leases.js';
import type { LeaseView } from '../registry/responses.js';
import { anyGrant } from '../subject.js';

/** One heartbeat names at most so many roles of each kind. */
export const ROLES_MAX = 100;

/** The subscriber's own rules are stricter. Importing them would load the configuration library into every process that registers. */
const PROFILES_MAX = 100;

/** A subscriber that watches with heartbeats. */
@FastPath()
export class SubscriberHeartbeatDto {
  @NameField({ description: 'The namespace', example: 'shop' })
  readonly namespace!: string;

  @NameField({ description: 'The application', example: 'pricing' })
  readonly application!: string;

  @NameField({ description: 'The name of the subscriber', example: 'pricing-1' })
  readonly instance!: string;

  @NamesField({ description: 'The profiles of the watch, in its order', optional: true, max: PROFILES_MAX })
  readonly profiles?: string[];

  @NameField({ description: 'The incarnation of the watch', optional: true, example: 'k3x9f2qa' })
  readonly incarnation?: string;
}

/** The roles that one process has. */
@FastPath()
export class ProcessHeartbeatDto {
  @PartsField(() => HeartbeatDto, { description: 'Its instances', optional: true, max: ROLES_MAX })
  readonly instances?: HeartbeatDto[];

  @PartsField(() => SubscriberHeartbeatDto, { description: 'Its subscribers', optional: true, max: ROLES_MAX })
  readonly subscribers?: SubscriberHeartbeatDto[];
}

/** What became of one role in a heartbeat. */
export interface RoleRenewal {
  /** If this is false, send the role's own heartbeat, whose answer names the cause. */
  readonly isRenewed: boolean;
  /** An instance that was renewed has the answer of its own heartbeat here. */
  readonly view?: LeaseView;
}

/** The lists have the order of the request. */
export interface ProcessHeartbeatReport {
  readonly instances: readonly RoleRenewal[];
  readonly subscribers: readonly RoleRenewal[];
}

/** What concerns a process as a whole. `remoteApi` calls this by itself. */
export interface ProcessOperations {
  readonly heartbeat: Operation<ProcessHeartbeatDto, ProcessHeartbeatReport>;
}

export const PROCESSES: Feature<ProcessOperations> = {
  name: 'processes',
  tag: 'registry',
  operations: {
    heartbeat: {
      id: 'sendProcessHeartbeat',
      summary: 'Renew the instances and subscribers of one process together',
      description: 'Each role requires what its own heartbeat requires. One that fails does not fail the others.',
      http: 'POST /v1/process-heartbeat',
      input: ProcessHeartbeatDto,
      role: 'reader',
      on: anyGrant,
      rate: 'renewals',
      effect: 'idempotent',
    },
  },
};
