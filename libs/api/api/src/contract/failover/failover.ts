import type { GroupStatus, HandBackPlan, Reseed, Transition } from '@corral/failover';
import { FlagField, IntegerField, NameField, TextField } from '../input/fields.js';
import { LongPollQuery } from '../input/long-poll.js';
import { ZNODE_NAME } from '../input/names.js';
import {
  type CachedRead,
  type Feature,
  type Nothing,
  type Operation,
  type Stream,
  WAIT_MS_MAX,
  type WatchOptions,
} from '../operation.js';
import { anyGrant, theFailoverGroup } from '../subject.js';
import type { GroupList, GroupView } from './responses.js';

export interface FailoverGroupRef {
  readonly group: string;
}

export const SWITCHOVER_MS_DEFAULT = 30_000;
export const RESTART_MS_DEFAULT = 300_000;
/** How long the candidates may take to stop managing their databases, to resume managing them, or to begin a new copy. */
export const MAINTENANCE_WAIT_MS = 30_000;
/** How long it may take to find out whether a switchover that has timed out was withdrawn. */
export const WITHDRAWAL_WAIT_MS = 2000;

/** A request to make another candidate the active. */
export class SwitchoverDto {
  @NameField(
    { description: 'The next active. Default: the best healthy standby', optional: true, example: 'db-2' },
    ZNODE_NAME,
  )
  readonly to?: string;

  @TextField({
    description: 'Requester, recorded in addition to the token name',
    optional: true,
    min: 1,
    max: 256,
    example: 'ada',
  })
  readonly askedBy?: string;

  @IntegerField({
    description: 'Time for another candidate to become active, after which the request is withdrawn. Default: 30000',
    optional: true,
    min: 1,
    max: WAIT_MS_MAX,
    example: 30_000,
  })
  readonly timeoutMs?: number;

  @FlagField({
    description: 'In a forced failover: promote a candidate that may lack acknowledged writes',
    optional: true,
  })
  readonly acceptDataLoss?: boolean;
}

/** A request to end maintenance mode. */
export class EndMaintenanceDto {
  @FlagField({ description: 'Only return the plan, with its risks and obstacles', optional: true })
  readonly dryRun?: boolean;

  @FlagField({ description: 'End the maintenance although the primary may lack acknowledged writes', optional: true })
  readonly acceptDataLoss?: boolean;
}

/** A request for a new copy of a standby's data. */
export class ReseedDto {
  @NameField({ description: 'The standby whose data is discarded', example: 'db-2' }, ZNODE_NAME)
  readonly id!: string;

  @FlagField({ description: 'Reseed even if commits must wait until the standby has its copy', optional: true })
  readonly force?: boolean;
}

/** A request to restart a standby's database. */
export class RestartStandbyDto {
  @NameField({ description: 'The standby whose database is restarted', example: 'db-2' }, ZNODE_NAME)
  readonly id!: string;

  @IntegerField({
    description: 'Time for the database to restart and catch up. Default: 300000',
    optional: true,
    min: 1,
    max: WAIT_MS_MAX,
    example: 300_000,
  })
  readonly timeoutMs?: number;
}

export interface FailoverOperations {
  readonly list: Operation<Nothing, GroupList>;
  /** Resolves when another candidate is active. */
  readonly switchover: Operation<FailoverGroupRef & SwitchoverDto, Transition>;
  /** Works like `switchover`, but also when there is no active, when the standby is unhealthy, and during quarantine. */
  readonly failover: Operation<FailoverGroupRef & SwitchoverDto, Transition>;
  readonly pause: Operation<FailoverGroupRef, void>;
  readonly resume: Operation<FailoverGroupRef, void>;
  readonly confirmFenced: Operation<FailoverGroupRef, void>;
  /** Starts maintenance mode, and resolves when every candidate only watches its database. */
  readonly startMaintenance: Operation<FailoverGroupRef, void>;
  /** Ends maintenance mode. Once the running primary is active again, it resolves with the plan that the candidates follow. */
  readonly endMaintenance: Operation<FailoverGroupRef & EndMaintenanceDto, HandBackPlan>;
  /** Resolves when the standby has begun to copy. The status shows its progress. */
  readonly reseed: Operation<FailoverGroupRef & ReseedDto, Reseed>;
  /** Resolves when the standby's database has restarted and caught up. */
  readonly restartStandby: Operation<FailoverGroupRef & RestartStandbyDto, void>;
}

export interface FailoverApi extends FailoverOperations {
  /** Returns the status of a group. A group exists once its first candidate has joined. */
  readonly status: Operation<FailoverGroupRef, GroupStatus>;
  /**
   * Yields the status of the group now and after each change, even before its first candidate has joined. Once the watch has begun, it
   * continues through outages.
   */
  watch(request: FailoverGroupRef, options?: WatchOptions): AsyncIterable<GroupStatus>;
}

const SWITCHING = {
  input: SwitchoverDto,
  waitMs: ({ timeoutMs = SWITCHOVER_MS_DEFAULT }: SwitchoverDto): number => timeoutMs,
  isCancellable: true,
} as const;

export const FAILOVER: Feature<FailoverOperations> = {
  name: 'failover',
  grpcService: 'corral.failover.v1.Failover',
  names: { group: ZNODE_NAME },
  operations: {
    list: {
      id: 'listFailoverGroups',
      summary: 'List failover groups',
      http: 'GET /v1/failover',
      grpc: 'List',
      role: 'reader',
      on: anyGrant,
    },
    switchover: {
      id: 'switchOver',
      summary: 'Switch over to a healthy standby, and wait until it is active',
      http: 'POST /v1/failover/{group}/switchover',
      role: 'writer',
      on: theFailoverGroup,
      ...SWITCHING,
    },
    failover: {
      id: 'forceFailover',
      summary: 'Force a failover: without an active, to an unhealthy standby, or during quarantine',
      http: 'POST /v1/failover/{group}/failover',
      role: 'admin',
      on: theFailoverGroup,
      ...SWITCHING,
    },
    pause: {
      id: 'pauseFailover',
      summary: 'Pause automatic failover',
      http: 'POST /v1/failover/{group}/pause',
      status: 204,
      grpc: 'Pause',
      role: 'writer',
      on: theFailoverGroup,
    },
    resume: {
      id: 'resumeFailover',
      summary: 'Resume automatic failover',
      http: 'POST /v1/failover/{group}/resume',
      status: 204,
      grpc: 'Resume',
      role: 'writer',
      on: theFailoverGroup,
    },
    confirmFenced: {
      id: 'confirmFenced',
      summary: 'Confirm that the old active is fenced',
      http: 'POST /v1/failover/{group}/confirm-fenced',
      status: 204,
      grpc: 'ConfirmFenced',
      role: 'admin',
      on: theFailoverGroup,
    },
    reseed: {
      id: 'reseedFailoverCandidate',
      summary: "Have a standby discard its data and copy the active's",
      http: 'POST /v1/failover/{group}/reseed',
      grpc: 'Reseed',
      role: 'admin',
      on: theFailoverGroup,
      input: ReseedDto,
      waitMs: () => MAINTENANCE_WAIT_MS,
    },
    restartStandby: {
      id: 'restartFailoverStandby',
      summary: "Restart a standby's database, and wait until it has caught up",
      http: 'POST /v1/failover/{group}/restart-standby',
      status: 204,
      grpc: 'RestartStandby',
      role: 'admin',
      on: theFailoverGroup,
      input: RestartStandbyDto,
      waitMs: ({ timeoutMs = RESTART_MS_DEFAULT }) => timeoutMs,
      isCancellable: true,
    },
    startMaintenance: {
      id: 'startFailoverMaintenance',
      summary: 'Start maintenance mode, and wait until the candidates only watch their databases',
      http: 'POST /v1/failover/{group}/start-maintenance',
      status: 204,
      grpc: 'StartMaintenance',
      role: 'admin',
      on: theFailoverGroup,
      waitMs: () => MAINTENANCE_WAIT_MS,
    },
    endMaintenance: {
      id: 'endFailoverMaintenance',
      summary: 'Check the databases, and hand them back to their candidates',
      http: 'POST /v1/failover/{group}/end-maintenance',
      grpc: 'EndMaintenance',
      role: 'admin',
      on: theFailoverGroup,
      input: EndMaintenanceDto,
      waitMs: () => MAINTENANCE_WAIT_MS,
    },
  },
};

/** The reads of failover groups that a platform answers from its memory. `FailoverApi` uses them when it works through a platform. */
export interface FailoverGroupOperations {
  readonly status: CachedRead<FailoverGroupRef & LongPollQuery, GroupView>;
  readonly watch: Stream<FailoverGroupRef & LongPollQuery, GroupView>;
}

export const FAILOVER_GROUPS: Feature<FailoverGroupOperations> = {
  name: 'failoverGroups',
  tag: 'failover',
  grpcService: 'corral.failover.v1.Failover',
  names: { group: ZNODE_NAME },
  operations: {
    status: {
      id: 'getFailoverGroup',
      summary: 'Get the active, the candidates and recent transitions; with index, long-poll for a change',
      http: 'GET /v1/failover/{group}',
      grpc: 'Get',
      input: LongPollQuery,
      answer: 'state',
      role: 'reader',
      on: theFailoverGroup,
    },
    watch: {
      id: 'watchFailoverGroup',
      summary: 'Server-sent events: the group now, and after every change',
      http: 'GET /v1/failover/{group}/watch',
      grpc: 'Watch',
      input: LongPollQuery,
      events: ['full'],
      role: 'reader',
      on: theFailoverGroup,
    },
  },
};
