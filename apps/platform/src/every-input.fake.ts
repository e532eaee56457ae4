/** This file has a sample of every input class, with valid values for all of its fields. */
import {
  AbortDto,
  AcquireDto,
  AcquireMessage,
  AcquirePermitDto,
  ApplicationsQuery,
  ApplyDto,
  CandidateDto,
  CandidateReportDto,
  ChangeDto,
  ChangeGroupDto,
  CheckDto,
  CheckReleaseDto,
  CheckReportDto,
  CreateGroupDto,
  DiffQuery,
  DocumentQuery,
  DrainDto,
  FenceDto,
  GroupRecordDto,
  HandoffsDto,
  HeartbeatDto,
  HeartbeatsDto,
  ProcessHeartbeatDto,
  HistoryQuery,
  HoldersMessage,
  InstanceDrainDto,
  InstancesQuery,
  JobRunDto,
  StoredRunDto,
  KeyQuery,
  LeaseMessage,
  LeaseQuery,
  MoveDto,
  NamedCheckDto,
  NameUseQuery,
  OperatorChangeDto,
  PermitsDto,
  PinDto,
  PreflightDto,
  PromoteDto,
  PublishDto,
  RegisterDto,
  ReleaseQuery,
  RemovalQuery,
  RollbackDto,
  RolloutDto,
  SchemaDto,
  SplitDto,
  StageDto,
  StageSelectDto,
  StaticInstanceDto,
  SwitchoverDto,
  TermDto,
  UpdateInstanceDto,
  WaitDto,
} from '@corral/api/internal';
import { ChangesQuery } from './features/admin/changes/dto/changes.query.js';
import { SessionsQuery } from './features/admin/sessions/dto/sessions.query.js';
import {
  ChildrenQuery,
  CreateZnodeDto,
  DeleteQuery,
  PathQuery,
  SetZnodeDto,
  ZnodeDataDto,
} from './features/admin/znodes/dto/znode.dto.js';
import { RemoveInput } from './features/config/dto/config.input.js';
import { SpringImportDto } from './features/config/spring/spring-import.dto.js';
import {
  AbilitiesDto,
  AcknowledgementDto,
  AppliedInput,
  ConfigWatchInput,
  CountAnswerDto,
  EffectiveQuery,
  EffectiveReadQuery,
  PreflightAnswerDto,
  RequestCountsDto,
  TargetInput,
} from './features/config/subscriptions/inputs.js';
import { RotateDto, SigningRequestDto } from './features/identity/dto/identity.dto.js';
import { GrantDto, IssueTokenDto, RotateTokenDto, TokenGrantsDto } from './features/tokens/tokens.table.js';
import {
  InstanceInput,
  ListInput,
  RegisterInput,
  RegisterStaticInput,
  ServiceWatchInput,
} from './features/registry/dto/registry.input.js';
import { OwnersInput, ReportInput } from './features/sharding/dto/sharding.input.js';
import { HeldShardDto, JoinDto, ReportDto, ShardKeysDto } from './features/sharding/dto/worker.dto.js';
import { TargetsQuery } from './protocols/prometheus/targets.query.js';

const drain = { minMs: 5000, activity: 'busy', detail: '2 calls in flight' };
const instance = {
  port: 80,
  sslPort: 443,
  ports: { grpc: 50_051 },
  metadata: { team: 'shop', toString: 'x' },
  tags: ['primary'],
  zone: 'eu-1',
  weight: 2.5,
  version: '1.0',
  incarnation: 'run-1',
  host: 'web-3',
  hostAddresses: ['127.0.10.3'],
  status: 'UP',
  drain,
  check: { kind: 'http' },
  checks: [{ name: 'db', kind: 'ttl' }],
};
const check = {
  kind: 'http',
  path: '/health',
  statuses: [200, 429],
  warningStatuses: [429],
  method: 'HEAD',
  headers: { Accept: 'text/plain' },
  followsRedirects: true,
  tlsServerName: 'shop.example',
  warnAfter: 1,
  portName: 'grpc',
  serviceName: 'shop',
  port: 81,
  tls: true,
  intervalMs: 5000,
  timeoutMs: 500,
  rise: 1,
  fall: 2,
};

/** An input class, with samples of valid input. */
export interface InputCase {
  readonly inputClass: new () => object;
  readonly samples: readonly Record<string, unknown>[];
}

const note = { author: 'ada', comment: 'why', expectedRelease: 3 };
const fence = { path: '/locks/report/lock-0000000001', token: 7 };
const wait = { share: 0.95, timeoutMs: 1000 };
const effective = [
  { instance: 'web-1', incarnation: 'k2x9fq', host: 'web-3' },
  { profiles: 'a,b', instance: 'i-1', labels: 'zone:eu,tier:a', acknowledge: 'true', index: '3.1', wait: '30s' },
  { secrets: 'masked' },
];
const stage = { name: 'canary', select: { percent: 10 }, soakMs: 5, gate: 'up', gateTimeoutMs: 9, promote: 'manual' };
const rollout = { stages: [stage, { select: { labels: { zone: ['eu', 'us'] } }, soakMs: 0 }] };
const written = { profile: 'production', name: 'discount', format: 'yaml', content: 'percent: 10', encrypted: true };
const deleted = { name: 'discount', delete: true };
const target = {
  namespace: 'shop',
  application: 'pricing',
  profiles: ['a', 'b'],
  instance: 'i-1',
  labels: { zone: 'eu' },
};
const schemas = { discount: { type: 'object' } };
const kept = [{ document: 'main', name: 'db.pool', cause: 'rollback', release: 3, outdated: [2] }];
const origin = { strategy: 'canary', source: { plan: 'ab12', commit: 'cd34', kept } };
const publish = { changes: [written, deleted], schemas, rollout, wait, ...note };

const pin = { shard: '7', worker: 'w-1', role: 'online' };
const split = { shard: '1', at: 'k' };
const groupChange = {
  without: ['w-1'],
  with: ['w-2'],
  shards: 8,
  names: ['a', 'b'],
  pin,
  unpin: '7',
  split,
  merge: ['0', '1'],
  isPaused: true,
  reassign: true,
};
const groupOptions = {
  replicas: 2,
  stateModel: 'LeaderStandby',
  strategy: 'even',
  tags: ['ssd'],
  needs: { memoryMb: 512 },
  loadTolerance: 0.1,
  patienceMs: 0,
  lostWorkersMax: 1,
  handoffs: { total: 5, perWorker: 1, perZone: 5 },
};
const workerFields = {
  incarnation: 'run-1',
  host: 'web-3',
  zone: 'eu',
  weight: 2,
  tags: ['ssd'],
  capacities: { memoryMb: 4096 },
  shardLoads: { 7: 1.5 },
  isDraining: true,
  readiness: 'stopping',
};
const shardKeys = { kind: 'range', from: 'g', to: 'n' };
const heldShard = { shard: '7', role: 'online', epoch: 4_294_967_310, keys: shardKeys };
const report = { ...workerFields, revision: '3.0123456789abcdef', shards: [heldShard], problems: { 7: 'late' } };

const counts = { key: 'own:12', round: 1, total: 500, failed: 2, before: { total: 400, failed: 1 } };

/** The samples of all input classes. */
export const everyInput: readonly InputCase[] = [
  { inputClass: ChangeDto, samples: [written, deleted] },
  {
    inputClass: PublishDto,
    samples: [
      { ...publish, fence, ...origin, allowRefusals: true },
      {
        changes: publish.changes,
        edits: [{ name: 'db.pool', path: ['db', 'pool'], text: '5', type: 'json' }],
        promotedFrom: 'staging:shop/cart release 7',
      },
      { changes: publish.changes, emergency: 'the database has moved' },
    ],
  },
  { inputClass: CheckReleaseDto, samples: [{ changes: publish.changes, schemas }] },
  {
    inputClass: PreflightDto,
    samples: [{ changes: publish.changes, schemas, timeoutMs: 5000, defaults: publish.changes, source: origin.source }],
  },
  { inputClass: FenceDto, samples: [fence] },
  {
    inputClass: RollbackDto,
    samples: [{ ...note, fence, withSchemas: true, rollout, strategy: 'canary', allowRefusals: true, wait }],
  },
  { inputClass: RemovalQuery, samples: [{ ...note, force: true }] },
  { inputClass: SchemaDto, samples: [{ ...note, fence, schema: { type: 'object' } }] },
  {
    inputClass: SpringImportDto,
    samples: [{ applications: ['cart'], defaults: true, document: 'spring', author: 'ada', comment: 'why' }],
  },
  { inputClass: WaitDto, samples: [{ ...wait, confirmed: true }] },
  {
    inputClass: AcknowledgementDto,
    samples: [
      { revision: '12.3', error: 'too large', profiles: ['a', 'b'], running: '11.3', harmful: true, unconfirmed: true },
      { revision: '12.3', incarnation: 'k2x9fq', soaked: ['12.0'], preflight: { id: 'p1', error: 'too large' } },
      {
        revision: '12.3',
        restartPending: true,
        restarting: true,
        counts: [counts],
        abilities: { countsRequests: true, validates: false },
      },
    ],
  },
  { inputClass: CountAnswerDto, samples: [{ ...counts, refused: 1, failedInRow: 2 }] },
  { inputClass: AbilitiesDto, samples: [{ countsRequests: false, countProblem: 'no page', validates: false }] },
  { inputClass: RequestCountsDto, samples: [{ ...counts.before, refused: 1 }] },
  { inputClass: PreflightAnswerDto, samples: [{ id: 'p1', error: 'too large' }] },
  { inputClass: RolloutDto, samples: [rollout] },
  { inputClass: StageDto, samples: [stage] },
  { inputClass: StageSelectDto, samples: [{ percent: 10 }, { labels: { zone: 'eu' }, percent: 50 }] },
  { inputClass: PromoteDto, samples: [{ release: 7, stage: 0 }] },
  { inputClass: AbortDto, samples: [{ reason: 'errors' }] },
  { inputClass: EffectiveQuery, samples: [...effective, { heartbeats: 'true' }] },
  { inputClass: EffectiveReadQuery, samples: [...effective, { earlier: '2', heartbeats: 'true' }] },
  { inputClass: ApplicationsQuery, samples: [{ withRemoved: 'true' }] },
  { inputClass: HistoryQuery, samples: [{ limit: '10', before: '5' }] },
  { inputClass: DiffQuery, samples: [{ from: '0', to: '2' }] },
  { inputClass: ReleaseQuery, samples: [{ release: '1' }] },
  { inputClass: DocumentQuery, samples: [{ profile: 'production', release: '1' }] },
  { inputClass: CheckDto, samples: [check] },
  { inputClass: InstanceDrainDto, samples: [drain] },
  { inputClass: RegisterDto, samples: [{ ...instance, id: 'a-1', address: '10.0.0.1', ttlMs: 5000 }] },
  { inputClass: StaticInstanceDto, samples: [{ ...instance, address: '10.0.0.1' }] },
  { inputClass: RegisterStaticInput, samples: [{ instance: { service: 'web', address: '10.0.0.1' } }] },
  {
    inputClass: TargetsQuery,
    samples: [{ services: 'web,cart', portName: 'metrics', tags: 'a', metadata: 'team:shop' }],
  },
  { inputClass: UpdateInstanceDto, samples: [{ ...instance, address: '10.0.0.1' }] },
  { inputClass: NamedCheckDto, samples: [{ ...check, name: 'db', ttlMs: 5000 }] },
  { inputClass: CheckReportDto, samples: [{ health: 'warning', reason: 'slow', leaseId: 'l-1' }] },
  { inputClass: HeartbeatDto, samples: [{ service: 'web', id: 'a-1', leaseId: 'l-1' }] },
  { inputClass: LeaseQuery, samples: [{ leaseId: 'l-1' }] },
  {
    inputClass: ProcessHeartbeatDto,
    samples: [
      {
        instances: [{ service: 'web', id: 'a-1' }],
        subscribers: [{ namespace: 'shop', application: 'web', instance: 'a-1', profiles: ['eu'], incarnation: 'k3' }],
      },
    ],
  },
  { inputClass: HeartbeatsDto, samples: [{ heartbeats: [{ service: 'web', id: 'a-1' }] }] },
  { inputClass: AcquireDto, samples: [{ ttlMs: 60_000, waitMs: 0, id: 'report-job' }] },
  { inputClass: AcquirePermitDto, samples: [{ ttlMs: 60_000, waitMs: 0, id: 'report-job', permits: 5 }] },
  {
    inputClass: StoredRunDto,
    samples: [
      {
        dueAtMs: 1,
        state: 'failed',
        attempt: 1,
        process: 'web-1',
        beganAtMs: 2,
        endedAtMs: 3,
        error: 'no printer',
        hasArguments: true,
      },
    ],
  },
  { inputClass: JobRunDto, samples: [{ dueAtMs: 1_800_000_000_000 }] },
  { inputClass: NameUseQuery, samples: [{ kind: 'job', service: 'web', namespace: 'shop', isShared: 'true' }] },
  { inputClass: TermDto, samples: [{ id: 'db-1', ttlMs: 10_000 }] },
  { inputClass: CandidateDto, samples: [{ id: 'db-1', ttlMs: 10_000, data: '{"priority":0}' }] },
  { inputClass: CandidateReportDto, samples: [{ data: '{"priority":0}', version: 3 }] },
  { inputClass: GroupRecordDto, samples: [{ data: '{"transitions":[]}', version: 3 }] },
  { inputClass: PermitsDto, samples: [{ permits: 5 }] },
  { inputClass: SwitchoverDto, samples: [{ to: 'db-2', askedBy: 'ada', timeoutMs: 1000, acceptDataLoss: true }] },
  {
    inputClass: AcquireMessage,
    samples: [{ kind: 'semaphore', name: 'report', ttlMs: 60_000, waitMs: 0, id: 'report-job', permits: 5 }],
  },
  { inputClass: LeaseMessage, samples: [{ kind: 'lock', name: 'report', leaseId: 'l-1' }] },
  { inputClass: HoldersMessage, samples: [{ kind: 'election', name: 'billing', revision: 'a1' }] },
  { inputClass: OwnersInput, samples: [{ group: 'orders-db', revision: 'a1' }] },
  {
    inputClass: CreateGroupDto,
    samples: [
      { shards: 8, ...groupOptions, shardNeeds: { 7: { memoryMb: 2048 } } },
      { names: ['a'] },
      { splitAt: ['g', 'n'] },
    ],
  },
  { inputClass: HandoffsDto, samples: [groupOptions.handoffs] },
  { inputClass: ChangeGroupDto, samples: [groupChange] },
  { inputClass: ApplyDto, samples: [{ ...groupChange, hash: 'ab12' }] },
  { inputClass: PinDto, samples: [pin] },
  { inputClass: MoveDto, samples: [{ ...pin, timeoutMs: 1000 }] },
  { inputClass: SplitDto, samples: [split] },
  { inputClass: JoinDto, samples: [{ ...workerFields, id: 'w-1', ttlMs: 5000, waitMs: 0 }] },
  { inputClass: ReportDto, samples: [{ ...report, waitMs: 1000 }] },
  { inputClass: HeldShardDto, samples: [heldShard] },
  { inputClass: ShardKeysDto, samples: [shardKeys, { kind: 'hashed', count: 8 }] },
  { inputClass: KeyQuery, samples: [{ key: 'customer-4711' }] },
  { inputClass: ReportInput, samples: [{ ...report, group: 'indexer', leaseId: 'l-1' }] },
  { inputClass: PathQuery, samples: [{ path: '/shop' }] },
  { inputClass: ChildrenQuery, samples: [{ path: '/shop', offset: '0', limit: '10', contains: 'a' }] },
  { inputClass: DeleteQuery, samples: [{ path: '/shop', version: '0', descendants: '3' }] },
  { inputClass: ZnodeDataDto, samples: [{ path: '/shop', data: '', encoding: 'base64' }] },
  {
    inputClass: CreateZnodeDto,
    samples: [{ path: '/shop', data: '10', encoding: 'utf8', sequential: true, createParents: false }],
  },
  { inputClass: SetZnodeDto, samples: [{ path: '/shop', data: '10', encoding: 'utf8', version: 0 }] },
  { inputClass: SessionsQuery, samples: [{ after: '0x1', limit: '10' }] },
  { inputClass: SigningRequestDto, samples: [{ csr: 'PEM' }] },
  { inputClass: RotateDto, samples: [{ certificate: 'PEM', key: 'PEM', builtIn: false, force: true }] },
  {
    inputClass: GrantDto,
    samples: [{ role: 'reader', namespace: 'a/b', services: 'a', locks: 'a', failover: 'a', sharding: '*' }],
  },
  { inputClass: TokenGrantsDto, samples: [{ grants: [{ role: 'reader', services: '*' }] }] },
  { inputClass: IssueTokenDto, samples: [{ grants: [{ role: 'reader', services: '*' }], expiresInMs: 1000 }] },
  { inputClass: RotateTokenDto, samples: [{ graceMs: 0, expiresInMs: 1000 }] },
  { inputClass: ChangesQuery, samples: [{ limit: '20' }] },
  { inputClass: OperatorChangeDto, samples: [{ status: 'DRAINING', weight: 2 }] },
  { inputClass: DrainDto, samples: [{ graceMs: 0 }] },
  {
    inputClass: InstancesQuery,
    samples: [
      { status: 'UP', zone: 'eu', version: '1', healthy: 'true', index: '1-a', wait: '0' },
      { tags: 'a,b', metadata: 'team:shop' },
    ],
  },
  { inputClass: InstanceInput, samples: [{ ...instance, service: 'web', id: 'a-1', address: '10.0.0.1' }] },
  {
    inputClass: RegisterInput,
    samples: [
      {
        instance: { service: 'web', address: '10.0.0.1' },
        ttlMs: 5000,
        leaseId: 'l-1',
        clearMetadata: true,
        clearTags: true,
        clearPorts: true,
        clearChecks: true,
      },
    ],
  },
  {
    inputClass: ListInput,
    samples: [
      {
        service: 'web',
        status: 'UP',
        zone: 'eu',
        version: '1',
        healthy: true,
        tags: ['a'],
        metadata: { team: 'shop' },
      },
    ],
  },
  {
    inputClass: ServiceWatchInput,
    samples: [{ service: 'web', revision: '1-a', healthy: true, tags: ['a'], metadata: { team: 'shop' } }],
  },
  { inputClass: TargetInput, samples: [target] },
  { inputClass: ConfigWatchInput, samples: [{ target, revision: '3.1' }] },
  { inputClass: AppliedInput, samples: [{ applied: { revision: '3.1', harmful: true, unconfirmed: true } }] },
  { inputClass: RemoveInput, samples: [{ namespace: 'shop', application: 'pricing', ...note, fence, force: true }] },
];
