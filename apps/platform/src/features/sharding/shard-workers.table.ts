import type { WorkerAssignment, WorkerLease } from '@corral/api';
import {
  type Feature,
  LongPollQuery,
  NAME,
  type Operation,
  type ShardGroupRef,
  type Stream,
  theShardGroup,
  ZNODE_NAME,
} from '@corral/api/internal';
import { ReportInput } from './dto/sharding.input.js';
import { JoinDto, ReportDto, type ReportFieldsDto } from './dto/worker.dto.js';

/** Identifies a worker by its group and its lease. */
export type WorkerRef = ShardGroupRef & { readonly leaseId: string };

/** A worker's report of the shards that it holds. A gRPC message has no `shards` if the worker holds none. */
export type WorkerReport = WorkerRef & ReportFieldsDto & Partial<Pick<ReportDto, 'shards' | 'waitMs'>>;

const WORKERS = '/v1/sharding/{group}/workers';

/** The operations with which a worker in any language joins a group, reports the shards that it holds, and receives its assignment. */
export interface WorkerOperations {
  readonly join: Operation<ShardGroupRef & JoinDto, WorkerLease>;
  readonly report: Operation<WorkerReport, WorkerLease>;
  readonly watchAssignment: Stream<WorkerRef & LongPollQuery, WorkerAssignment>;
  readonly leave: Operation<WorkerRef, void>;
}

export const SHARD_WORKERS: Feature<WorkerOperations> = {
  name: 'shardWorkers',
  tag: 'sharding',
  grpcService: 'corral.sharding.v1.Sharding',
  names: { group: ZNODE_NAME, leaseId: NAME },
  operations: {
    join: {
      id: 'joinShardGroup',
      summary: 'Join the group as a worker',
      http: `POST ${WORKERS}`,
      description: 'Shards come with the answers to its reports.',
      status: 201,
      grpc: 'Join',
      input: JoinDto,
      role: 'writer',
      on: theShardGroup,
    },
    report: {
      id: 'reportShards',
      summary: 'Report held shards and get the assignment; on 404, stop all shards',
      http: `PUT ${WORKERS}/{leaseId}/report`,
      grpc: 'Report',
      input: ReportDto,
      report: 'body',
      message: ReportInput,
      role: 'writer',
      on: theShardGroup,
      rate: 'renewals',
    },
    watchAssignment: {
      id: 'watchShardAssignment',
      summary: 'Server-sent events: the assignment, now and after every change. The worker must keep reporting',
      http: `GET ${WORKERS}/{leaseId}/watch`,
      grpc: 'WatchAssignment',
      input: LongPollQuery,
      events: ['full'],
      role: 'writer',
      on: theShardGroup,
    },
    leave: {
      id: 'leaveShardGroup',
      summary: 'Leave the group after stopping all shards (idempotent)',
      http: `DELETE ${WORKERS}/{leaseId}`,
      status: 204,
      grpc: 'Leave',
      role: 'writer',
      on: theShardGroup,
    },
  },
};
