import { FastPath } from '../input/fast-path.js';
import { NameField, PartsField } from '../input/fields.js';
import type { Feature, Operation } from '../operation.js';
import { theService } from '../subject.js';
import { DrainDto, INSTANCE_NAME, RegisterDto, UpdateInstanceDto } from './inputs.js';
import { type InstanceRef, REGISTRY_SERVICE, SERVICE_PATH, type ServiceRef } from './registry.js';
import type { HeartbeatsReport, LeaseView } from './responses.js';

/** The maximum number of heartbeats in one request. */
const HEARTBEATS_MAX = 10_000;

/** An instance whose lease is renewed. */
@FastPath()
export class HeartbeatDto {
  @NameField({ description: 'The service', example: 'pricing' }, INSTANCE_NAME)
  readonly service!: string;

  @NameField({ description: 'The instance', example: 'pricing-1' }, INSTANCE_NAME)
  readonly id!: string;

  @NameField({ description: 'Only the registration that got this lease', optional: true })
  readonly leaseId?: string;
}

/** The heartbeats of many instances, as an agent or a sidecar sends them. */
@FastPath()
export class HeartbeatsDto {
  @PartsField(() => HeartbeatDto, { description: 'The leases to renew', min: 1, max: HEARTBEATS_MAX })
  readonly heartbeats!: HeartbeatDto[];
}

/** A query that restricts a request to one registration of an instance. */
@FastPath()
export class LeaseQuery {
  @NameField({
    description: 'The lease of the registration; 409 when another process has registered the instance again',
    optional: true,
  })
  readonly leaseId?: string;
}

/** Identifies an instance that is registered with a lease. */
export type LeaseRef = InstanceRef & LeaseQuery;

/** The leases of instances that have no session. A `Registration` of `remoteApi` calls these. */
export interface LeaseOperations {
  readonly register: Operation<ServiceRef & RegisterDto, LeaseView>;
  readonly heartbeat: Operation<LeaseRef, LeaseView>;
  readonly heartbeats: Operation<HeartbeatsDto, HeartbeatsReport>;
  readonly update: Operation<LeaseRef & UpdateInstanceDto, LeaseView>;
  readonly drain: Operation<LeaseRef & DrainDto, LeaseView>;
  readonly leave: Operation<LeaseRef, void>;
}

export const LEASES: Feature<LeaseOperations> = {
  name: 'leases',
  tag: 'registry',
  grpcService: REGISTRY_SERVICE,
  names: { service: INSTANCE_NAME, id: INSTANCE_NAME },
  operations: {
    register: {
      id: 'registerInstance',
      summary: 'Register an instance with a lease',
      http: `POST ${SERVICE_PATH}/instances`,
      status: 201,
      input: RegisterDto,
      report: 'drain',
      role: 'writer',
      on: theService,
    },
    heartbeat: {
      id: 'renewInstance',
      summary: 'Renew the lease; on 404, register again',
      http: `PUT ${SERVICE_PATH}/instances/{id}/heartbeat`,
      query: LeaseQuery,
      role: 'writer',
      on: theService,
      rate: 'renewals',
      effect: 'idempotent',
    },
    heartbeats: {
      id: 'renewInstances',
      summary: 'Renew many leases; the response lists those that have expired',
      http: 'POST /v1/registry/heartbeats',
      grpc: 'BatchHeartbeat',
      input: HeartbeatsDto,
      role: 'writer',
      on: ({ heartbeats }) =>
        [...new Set(heartbeats.map(({ service }) => service))].map((service) => theService({ service })),
      rate: 'renewals',
      effect: 'idempotent',
    },
    update: {
      id: 'updateInstance',
      summary: 'Change an instance in place: status, weight, metadata, …',
      http: `PATCH ${SERVICE_PATH}/instances/{id}`,
      input: UpdateInstanceDto,
      report: 'drain',
      query: LeaseQuery,
      role: 'writer',
      on: theService,
      effect: 'idempotent',
    },
    drain: {
      id: 'drainInstance',
      summary: 'Drain an instance and deregister it after the grace period',
      http: `POST ${SERVICE_PATH}/instances/{id}/drain`,
      grpc: 'Drain',
      input: DrainDto,
      query: LeaseQuery,
      role: 'writer',
      on: theService,
    },
    leave: {
      id: 'deregisterInstance',
      summary: 'Deregister an instance immediately',
      http: `DELETE ${SERVICE_PATH}/instances/{id}`,
      status: 204,
      grpc: 'Deregister',
      input: LeaseQuery,
      role: 'writer',
      on: theService,
      effect: 'idempotent',
    },
  },
};
