import type { GroupStatus, Transition } from '@corral/failover';
import { FlagField, IntegerField, NameField, TextField } from '../input/fields.js';
import { ZNODE_NAME } from '../input/names.js';
import { type Feature, type Nothing, type Operation, WAIT_MS_MAX, type WatchOptions } from '../operation.js';
import type { GroupList } from './responses.js';

export interface FailoverGroupRef {
  readonly group: string;
}

export const SWITCHOVER_MS_DEFAULT = 30_000;

/** A request for another active. */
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

export interface FailoverOperations {
  readonly list: Operation<Nothing, GroupList>;
  /** Resolves when another candidate is active. */
  readonly switchover: Operation<FailoverGroupRef & SwitchoverDto, Transition>;
  /** As `switchover`, but also without an active, to an unhealthy standby, and during quarantine. */
  readonly failover: Operation<FailoverGroupRef & SwitchoverDto, Transition>;
  readonly pause: Operation<FailoverGroupRef, void>;
  readonly resume: Operation<FailoverGroupRef, void>;
  readonly confirmFenced: Operation<FailoverGroupRef, void>;
}

export interface FailoverApi extends FailoverOperations {
  /** A group exists from its first candidate on. */
  readonly status: Operation<FailoverGroupRef, GroupStatus>;
  /** The group now and after each change, also before its first candidate. Once it has begun, it outlasts outages. */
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
    list: { id: 'listFailoverGroups', summary: 'List failover groups', http: 'GET /v1/failover', role: 'reader' },
    switchover: {
      id: 'switchOver',
      summary: 'Switch over to a healthy standby, and wait until it is active',
      http: 'POST /v1/failover/{group}/switchover',
      role: 'writer',
      ...SWITCHING,
    },
    failover: {
      id: 'forceFailover',
      summary: 'Force a failover: without an active, to an unhealthy standby, or during quarantine',
      http: 'POST /v1/failover/{group}/failover',
      role: 'admin',
      ...SWITCHING,
    },
    pause: {
      id: 'pauseFailover',
      summary: 'Pause automatic failover',
      http: 'POST /v1/failover/{group}/pause',
      status: 204,
      grpc: 'Pause',
      role: 'writer',
    },
    resume: {
      id: 'resumeFailover',
      summary: 'Resume automatic failover',
      http: 'POST /v1/failover/{group}/resume',
      status: 204,
      grpc: 'Resume',
      role: 'writer',
    },
    confirmFenced: {
      id: 'confirmFenced',
      summary: 'Confirm that the old active is fenced',
      http: 'POST /v1/failover/{group}/confirm-fenced',
      status: 204,
      grpc: 'ConfirmFenced',
      role: 'admin',
    },
  },
};
