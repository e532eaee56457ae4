import { isLaneName, LANE_RULE } from '@corral/primitives';
import type {
  CallGraph,
  CheckReport,
  DrainReport,
  ServiceCallers,
  ServiceInstance,
  ServiceUpdate,
} from '@corral/registry';
import type { InputClass } from '../input/input-fields.js';
import type { NameRule } from '../input/names.js';
import {
  type CallOptions,
  checkRequest,
  type Feature,
  type Nothing,
  type Operation,
  type WatchOptions,
} from '../operation.js';
import { anyGrant, theService } from '../subject.js';
import type { CallerProgress } from './caller-progress.js';
import {
  CheckReportDto,
  INSTANCE_NAME,
  OperatorChangeDto,
  type RegisterDto,
  StaticInstanceDto,
  type UpdateInstanceDto,
  WatchFilterDto,
} from './inputs.js';
import type { LaneList, RemovedLane, ServiceCounts, ServiceList } from './responses.js';

export interface ServiceRef {
  readonly service: string;
}

export interface InstanceRef extends ServiceRef {
  readonly id: string;
}

export interface RegistryOperations {
  readonly services: Operation<Nothing, ServiceList>;
  readonly counts: Operation<WatchFilterDto, ServiceCounts>;
  readonly callers: Operation<ServiceRef, ServiceCallers>;
  readonly callGraph: Operation<Nothing, CallGraph>;
  /**
   * Lists the callers that still use a draining instance. It resolves as soon as all have released the instance, or else after about a
   * second.
   */
  readonly confirmations: Operation<InstanceRef, DrainReport>;
  /** Lists the processes of all lanes, including those that have crashed. */
  readonly lanes: Operation<Nothing, LaneList>;
  /** Ends a lane, so that its requests go to the ordinary instances. Its processes keep running. The call is idempotent. */
  readonly removeLane: Operation<{ readonly lane: string }, RemovedLane>;
  readonly registerStatic: Operation<InstanceRef & StaticInstanceDto, ServiceInstance>;
  readonly deregisterStatic: Operation<InstanceRef, void>;
  readonly changeAvailability: Operation<InstanceRef & OperatorChangeDto, ServiceInstance>;
  /** Reports a TTL check of an instance that has a lease, or of a static instance. */
  readonly reportCheck: Operation<InstanceRef & { readonly check: string } & CheckReportDto, void>;
}

/** An instance that stays registered until it leaves, and registers again after an outage. */
export interface Registration {
  /**
   * The instance with its overrides and the results of its checks. Through a platform, these are refreshed with each renewal of the lease.
   */
  readonly instance: ServiceInstance;
  /** Calls the listener when `instance` may have changed; the returned function removes it. */
  onChange(listener: () => void): () => void;
  update(patch: UpdateInstanceDto, options?: CallOptions): Promise<void>;
  /** Reports the result of one of the instance's TTL checks. */
  report(check: string, report: CheckReport, options?: CallOptions): Promise<void>;
  /** Deregisters the instance. The call is idempotent. */
  leave(options?: CallOptions): Promise<void>;
}

/** Returns the requests of the last seconds, as `PUT …/traffic` takes them. */
export interface TrafficSource {
  read(): {
    readonly periodMs: number;
    readonly routes: readonly { readonly name: string; readonly counts: readonly number[] }[];
  };
}

export interface RegisterOptions extends CallOptions {
  /** Called for each failed renewal of a lease. Renewals continue. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Supplies the traffic view. The SDK and `corral run` set it. */
  readonly traffic?: TrafficSource | undefined;
}

export interface InstancesOptions extends CallOptions {
  /** If true, the reader promises to call none of the instances, so drains need not wait for it. */
  readonly isObserver?: boolean | undefined;
}

export interface RegistryApi extends RegistryOperations {
  instances(request: ServiceRef & WatchFilterDto, options?: InstancesOptions): Promise<readonly ServiceInstance[]>;
  /** Yields all instances, and then each change. Once the watch has begun, it continues through outages. */
  watch(
    request: ServiceRef & WatchFilterDto,
    options?: WatchOptions & { readonly progress?: CallerProgress | undefined },
  ): AsyncIterable<ServiceUpdate>;
  /**
   * Registers an instance. On a direct connection, it lasts as long as the session, and `ttlMs` has no effect. Through a platform, it has a
   * lease.
   */
  register(request: ServiceRef & RegisterDto, options?: RegisterOptions): Promise<Registration>;
}

export const REGISTRY_SERVICE = 'corral.registry.v1.Registry';
export const SERVICE_PATH = '/v1/registry/services/{service}';
const LANE_NAME: NameRule = { rule: LANE_RULE, accepts: isLaneName };
const SURVEY = { role: 'reader', waitMs: (): number => 1000 } as const;

export const REGISTRY: Feature<RegistryOperations> = {
  name: 'registry',
  grpcService: REGISTRY_SERVICE,
  names: { service: INSTANCE_NAME, id: INSTANCE_NAME, check: INSTANCE_NAME, lane: LANE_NAME },
  operations: {
    services: {
      id: 'listServices',
      summary: 'List services',
      http: 'GET /v1/registry/services',
      grpc: 'ListServices',
      role: 'reader',
      on: anyGrant,
    },
    counts: {
      id: 'countInstances',
      summary: 'Count the instances of each service that match a filter',
      http: 'POST /v1/registry/counts',
      input: WatchFilterDto,
      role: 'reader',
      on: anyGrant,
      effect: 'reads',
    },
    callers: {
      id: 'listCallers',
      summary: 'List the callers of a service, each with its revision',
      http: `GET ${SERVICE_PATH}/callers`,
      grpc: 'ListCallers',
      on: theService,
      ...SURVEY,
    },
    callGraph: {
      id: 'getCallGraph',
      summary: 'Get the call graph of all services',
      http: 'GET /v1/registry/calls',
      on: anyGrant,
      ...SURVEY,
    },
    confirmations: {
      id: 'getDrainConfirmations',
      summary: 'List the callers that still use a draining instance; waits up to a second for them',
      http: `GET ${SERVICE_PATH}/instances/{id}/confirmations`,
      grpc: 'GetDrainConfirmations',
      on: theService,
      ...SURVEY,
    },
    lanes: {
      id: 'listLanes',
      summary: 'List the processes of all lanes',
      http: 'GET /v1/registry/lanes',
      role: 'reader',
      on: anyGrant,
    },
    removeLane: {
      id: 'removeLane',
      summary: 'End a lane, so that its requests go to the ordinary instances',
      description: 'The token needs the role writer on the lanes of every service that the lane has.',
      http: 'DELETE /v1/registry/lanes/{lane}',
      role: 'writer',
      on: anyGrant,
      effect: 'idempotent',
    },
    registerStatic: {
      id: 'registerStaticInstance',
      summary: 'Register or replace an instance that stays until it is removed',
      http: `PUT ${SERVICE_PATH}/static-instances/{id}`,
      input: StaticInstanceDto,
      role: 'writer',
      on: theService,
      effect: 'idempotent',
    },
    deregisterStatic: {
      id: 'deregisterStaticInstance',
      summary: 'Remove a static instance',
      http: `DELETE ${SERVICE_PATH}/static-instances/{id}`,
      status: 204,
      grpc: 'DeregisterStatic',
      role: 'writer',
      on: theService,
    },
    changeAvailability: {
      id: 'changeAvailability',
      summary: 'Override the status or weight of an instance; the status UP ends the override',
      http: `PATCH ${SERVICE_PATH}/instances/{id}/availability`,
      grpc: 'ChangeAvailability',
      input: OperatorChangeDto,
      role: 'writer',
      on: theService,
      effect: 'idempotent',
    },
    reportCheck: {
      id: 'reportCheck',
      summary: 'Report a check of kind ttl; repeat it within its TTL',
      http: `PUT ${SERVICE_PATH}/instances/{id}/checks/{check}`,
      status: 204,
      grpc: 'ReportCheck',
      input: CheckReportDto,
      report: 'body',
      role: 'writer',
      on: theService,
      effect: 'idempotent',
      rate: 'renewals',
    },
  },
};

/** Validates a request about a service, and returns its fields without the name of the service. @throws ProblemError invalid-input */
export function fieldsAbout<Input extends object>(input: InputClass<Input>, request: ServiceRef): Input {
  return checkRequest({ input, names: { service: INSTANCE_NAME } }, request).input as Input;
}
