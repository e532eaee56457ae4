/**
 * Sends invalid messages to every gRPC method of the .proto files. Each error must name the invalid field, nothing may be stored, and the
 * platform must keep serving.
 */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type GrpcApi, type GrpcDialogue, type GrpcMessages, problemIn } from '../support/grpc-client.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';
import { type Method, ProtoFile, type Samples, type WrongMessage } from './wrong-messages.js';

const BODY_BYTES_MAX = 65_536;
const INVALID_ARGUMENT = 3;
const INTERNAL = 13;

const target = { namespace: 'shop', application: 'app', profiles: ['eu'], instance: 'i1', labels: { zone: 'eu' } };
const change = { profile: 'eu', name: 'a', format: 'yaml', content: 'x: 1', encrypted: false, delete: false };
const check = {
  kind: 'http',
  path: '/',
  serviceName: '',
  port: 80,
  tls: false,
  intervalMs: 5000,
  timeoutMs: 500,
  statuses: [200],
  method: 'HEAD',
  headers: { Accept: 'text/plain' },
  followsRedirects: true,
  tlsServerName: '',
  warnAfter: 1,
};
const instance = {
  service: 'web',
  id: 'w1',
  address: '127.0.10.1',
  port: 80,
  sslPort: 443,
  metadata: { team: 'a' },
  zone: 'eu',
  tags: ['primary'],
  ports: { grpc: 50_051 },
  checks: [],
  healthReason: '',
  checkResults: [],
  incarnation: 'a1',
  host: 'web-7',
  hostAddresses: ['127.0.10.2'],
  drain: { minMs: 1, activity: 'busy', detail: 'one call' },
  weight: 1,
  version: '1',
  status: 'UP',
  health: '',
  registeredAtMs: 0,
  check: { ...check, rise: 1, fall: 2, portName: '', warningStatuses: [] },
};

const fence = { path: '/locks/report/lock-0000000001', token: 7 };

const rolloutStage = { name: 'a', percent: 5, labels: {}, soakMs: 1, gate: 'applied', gateTimeoutMs: 1, manual: false };
const rollout = { stages: [rolloutStage] };

const shardKeys = { kind: 'hashed', count: 8, from: '', to: '' };
const shard = { shard: '7', role: 'online', epoch: 7, keys: shardKeys };
const workerLease = { group: 'indexer', leaseId: 'l-1' };
const workerFields = {
  incarnation: 'a1',
  readiness: 'not-ready',
  host: 'web-7',
  zone: 'eu',
  weight: 1,
  tags: ['ssd'],
  capacities: { memoryMb: 1 },
  shardLoads: { 7: 1 },
  isDraining: false,
};

const scope = { namespace: 'shop', application: 'app' };
const ofInstance = { service: 'web', id: 'w1' };
const groupChange = { group: 'indexer', without: ['w1'], with: ['w2'], shards: 8, isPaused: false, reassign: false };

/** The valid messages. Each invalid message differs from one of these in one field. */
const samples = {
  Target: target,
  WatchRequest: { target, revision: '1.0', service: 'web', healthy: true, tags: ['a'], metadata: { team: 'a' } },
  SubscribeRequest: {
    target,
    revision: '1.0',
    answersQuestions: false,
    applied: { revision: '1.0', error: '' },
    incarnation: 'a1',
    host: 'web-7',
  },
  Applied: {
    revision: '1.0',
    error: '',
    harmful: true,
    unconfirmed: true,
    running: '',
    restartPending: true,
    restarting: true,
    soaked: [],
    counts: [],
    abilities: undefined,
    preflight: undefined,
  },
  Abilities: { countsRequests: false, countProblem: 'no page', validates: true },
  CountAnswer: { key: 'own:1', round: 1, total: 2, failed: 0, refused: 1, before: undefined, failedInRow: 0 },
  RequestCounts: { total: 2, failed: 0, refused: 1 },
  PreflightAnswer: { id: 'p1', error: '' },
  InstanceDrain: instance.drain,
  Change: change,
  Wait: { share: 1, timeoutMs: 1, confirmed: true },
  WaitOptions: { share: 1, timeoutMs: 1, confirmed: true },
  PublishRequest: {
    namespace: 'shop',
    application: 'app',
    changes: [change],
    author: 'ada',
    comment: 'why',
    expectedRelease: 1,
    wait: { share: 1, timeoutMs: 1 },
    fence,
    allowRefusals: false,
    rollout,
    strategy: '',
    emergency: '',
  },
  Rollout: rollout,
  Stage: rolloutStage,
  RolloutRequest: { namespace: 'shop', application: 'app', release: 1 },
  PromoteRequest: { namespace: 'shop', application: 'app', release: 1, stage: 1 },
  AbortRequest: { namespace: 'shop', application: 'app', reason: 'why' },
  RemoveRequest: {
    namespace: 'shop',
    application: 'app',
    author: 'ada',
    comment: 'why',
    expectedRelease: 1,
    force: false,
    fence,
  },
  ScopeRequest: scope,
  ReleaseRequest: { ...scope, release: 1 },
  CheckRequest: { ...scope, changes: [change] },
  PreflightRequest: { ...scope, changes: [change], timeoutMs: 1, defaults: [change] },
  RollbackRequest: {
    ...scope,
    release: 1,
    author: 'ada',
    comment: 'why',
    expectedRelease: 1,
    wait: { share: 1, timeoutMs: 1 },
    fence,
    strategy: '',
    allowRefusals: false,
    withSchemas: false,
  },
  EmergencyRollbackRequest: { ...scope, release: 1, reason: 'why', author: 'ada', wait: { share: 1, timeoutMs: 1 } },
  ListReleasesRequest: { ...scope, limit: 1, before: 2 },
  ReportCallerRequest: { ...ofInstance, sequence: 1, revision: 'a1', released: ['w2'], confirms: false },
  ServiceRequest: { service: 'web' },
  InstanceRequest: ofInstance,
  ChangeAvailabilityRequest: { ...ofInstance, status: 'UP', weight: 1 },
  DrainRequest: { ...ofInstance, leaseId: 'l-1', graceMs: 1 },
  DeregisterRequest: { ...ofInstance, leaseId: 'l-1' },
  KindRequest: { kind: 'lock' },
  ResizeRequest: { name: 'report', permits: 1 },
  CreateRequest: {
    group: 'indexer',
    shards: 8,
    names: [],
    splitAt: [],
    replicas: 1,
    stateModel: 'OnlineOffline',
    strategy: 'even',
    tags: ['ssd'],
  },
  StatusRequest: { group: 'indexer' },
  PlanRequest: groupChange,
  ApplyRequest: { ...groupChange, hash: 'a1' },
  HostRequest: { host: 'web-7' },
  EvacuateRequest: {
    host: 'web-7',
    dryRun: true,
    minHealthy: 1,
    addresses: ['127.0.10.1'],
    force: false,
    startedAtMs: 1,
  },
  MayStopRequest: { id: 'w1', reserveMs: 0 },
  CertificateRequest: { service: 'web', csr: 'PEM' },
  Fence: fence,
  Instance: instance,
  Check: instance.check,
  NamedCheck: { ...instance.check, name: 'web', ttlMs: undefined },
  RegisterRequest: {
    instance,
    ttlMs: 5000,
    leaseId: '',
    clearMetadata: false,
    clearPorts: false,
    clearChecks: false,
    clearTags: false,
  },
  RegisterStaticRequest: { instance },
  DeregisterStaticRequest: { service: 'web', id: 'w1' },
  ReportCheckRequest: { service: 'web', id: 'w1', check: 'db', health: 'passing', reason: '', leaseId: '' },
  HeartbeatRequest: { service: 'web', id: 'w1', leaseId: '' },
  BatchHeartbeatRequest: { heartbeats: [{ service: 'web', id: 'w1', leaseId: '' }] },
  AcquireRequest: { kind: 'semaphore', name: 'report', ttlMs: 5000, waitMs: 0, id: 'ada', permits: 1 },
  LeaseRequest: { kind: 'lock', name: 'report', leaseId: 'l-1' },
  HoldersRequest: { kind: 'lock', name: 'report', revision: '' },
  GroupRequest: { group: 'orders-db', revision: '' },
  EndMaintenanceRequest: { group: 'orders-db', dryRun: true, acceptDataLoss: false },
  ReseedRequest: { group: 'orders-db', id: 'db-2', force: false },
  RestartStandbyRequest: { group: 'orders-db', id: 'db-2', timeoutMs: 1000 },
  SwitchoverRequest: {
    group: 'orders-db',
    to: 'db-2',
    askedBy: 'ada',
    timeoutMs: 1000,
    force: false,
    acceptDataLoss: false,
  },
  JoinRequest: { ...workerFields, group: 'indexer', id: 'w1', ttlMs: 5000, waitMs: 0 },
  ReportRequest: { ...workerFields, ...workerLease, revision: '0.0123456789abcdef', shards: [shard], problems: {} },
  AssignedShard: shard,
  ShardKeys: shardKeys,
  WorkerRequest: workerLease,
  KeyRequest: { group: 'indexer', key: 'customer-4711' },
  OwnersRequest: { group: 'indexer', revision: '' },
  ListRequest: {
    service: 'web',
    status: 'UP',
    zone: 'eu',
    version: '1',
    healthy: true,
    tags: ['a'],
    metadata: { team: 'a' },
  },
};

const texts: Samples['texts'] = {
  namespace: 'name',
  application: 'name',
  profiles: 'name',
  profile: 'name',
  name: 'name',
  format: 'name',
  service: 'name',
  id: 'name',
  leaseId: 'name',
  kind: 'name',
  status: 'name',
  instance: 'text',
  author: 'text',
  comment: 'text',
  address: 'name',
  zone: 'text',
  version: 'text',
  emergency: 'text',
  released: 'text',
  names: 'text',
  splitAt: 'text',
  stateModel: 'name',
  without: 'text',
  with: 'text',
  hash: 'text',
  addresses: 'text',
  hostAddresses: 'text',
  activity: 'name',
  detail: 'text',
  running: 'name',
  soaked: 'text',
  'PreflightAnswer.id': 'text',
  csr: 'content',
  'HostRequest.host': 'name',
  'EvacuateRequest.host': 'name',
  gate: 'name',
  strategy: 'name',
  reason: 'text',
  incarnation: 'name',
  readiness: 'name',
  host: 'text',
  group: 'name',
  to: 'name',
  askedBy: 'text',
  'AcquireRequest.id': 'text',
  tags: 'text',
  shard: 'text',
  role: 'text',
  key: 'text',
  'ShardKeys.from': 'text',
  'ShardKeys.to': 'text',
  path: 'text',
  serviceName: 'text',
  error: 'text',
  countProblem: 'text',
  revision: 'text',
  content: 'content',
  method: 'name',
  tlsServerName: 'text',
  portName: 'name',
  check: 'name',
  health: 'ignored',
  healthReason: 'ignored',
  checkResults: 'ignored',
  registeredAtMs: 'ignored',
};

/** The first answer of a stream, or the error that it ends with. */
function firstOf(stream: GrpcMessages): Promise<unknown> {
  return Promise.race([stream.failure(), stream.next()]);
}

const services = [
  ['corral/config/v1/config.proto', 'corral.config.v1.Config'],
  ['corral/registry/v1/registry.proto', 'corral.registry.v1.Registry'],
  ['corral/coordination/v1/coordination.proto', 'corral.coordination.v1.Coordination'],
  ['corral/failover/v1/failover.proto', 'corral.failover.v1.Failover'],
  ['corral/sharding/v1/sharding.proto', 'corral.sharding.v1.Sharding'],
  ['corral/hosts/v1/hosts.proto', 'corral.hosts.v1.Hosts'],
  ['corral/identity/v1/identity.proto', 'corral.identity.v1.Identity'],
] as const;

describe.each(services)('every call of %s', (file, service) => {
  const proto = new ProtoFile(file);
  const methods = proto.methodsOf(service);
  let stage: VirtualStage;
  let platform: VirtualPlatform;
  let api: GrpcApi;
  let subscription: GrpcDialogue | undefined;
  let before: Record<string, number>;

  beforeAll(async () => {
    stage = new VirtualStage();
    platform = await stage.startPlatform({ CORRAL_PLATFORM_LIMITS_BODY_BYTES_MAX: `${BODY_BYTES_MAX}` });
    api = stage.grpc(platform.grpcAddress, file, service);
    // A first subscription creates the parents of the subscribers' znodes, so that later comparisons show only what subscribers write.
    const config = stage.grpc(platform.grpcAddress, services[0][0], services[0][1]);
    subscription = config.duplex('Subscribe');
    subscription.write({ target });
    await subscription.next();
    before = await stage.everythingAtRest();
  });

  afterAll(async () => {
    subscription?.cancel();
    api?.close();
    await stage?.stop();
  });

  /** Sends a message, and returns its error or its answer. */
  function outcomeOf({ name, isClientStream, isServerStream }: Method, message: object): Promise<unknown> {
    if (!isClientStream && !isServerStream) return api.call(name, message).catch((failure: unknown) => failure);
    if (!isClientStream) return firstOf(api.open(name, message));
    const stream = api.duplex(name);
    stream.write(message);
    return firstOf(stream);
  }

  /** Sends an acknowledgement after a valid first message, and returns its error. */
  async function acknowledging(applied: unknown): Promise<unknown> {
    const stream = api.duplex('Subscribe');
    stream.write({ target, revision: '0.0' });
    await stream.next();
    stream.write({ applied });
    return stream.failure();
  }

  async function complaintsAbout(method: Method, { message, field, what }: WrongMessage): Promise<string[]> {
    const { applied, ...first } = message;
    const outcome = field.startsWith('applied') ? acknowledging(applied) : outcomeOf(method, first);
    const failure = (await outcome) as { code?: number; details?: string };
    const told = failure.code === INVALID_ARGUMENT ? (problemIn(failure).errors?.[0]?.field as string) : undefined;
    return told === field ? [] : [`${method.name}, ${field} ${what}: ${failure.code} ${failure.details}`];
  }

  it('is known here', () => {
    expect(methods.length).toBeGreaterThanOrEqual(2);
  });

  const byName = methods.map((method) => [method.name, method] as const);
  // A request without fields, as for a list, cannot be wrong.
  const withFields = byName.filter(([, { request }]) => request.field.length > 0);
  it.each(withFields)('%s names the field that is wrong', async (_, method) => {
    const wrong = proto.wrong(method.request, { messages: samples, texts });
    // The messages go one at a time, because the platform limits the wait for a stream's first message in real time. Streams that are
    // opened together share one connection, so on a busy machine the last ones would spend that time in its queue.
    const complaints = [];
    for (const message of wrong) complaints.push(...(await complaintsAbout(method, message)));
    expect(complaints).toEqual([]);
    expect(wrong.length).toBeGreaterThan(5);
  });

  it.each(withFields)('%s names what is missing', async (_, method) => {
    const failure = await outcomeOf(method, {});
    expect(failure).toMatchObject({ code: INVALID_ARGUMENT, details: expect.stringContaining('is missing') });
  });

  it.each(byName)('%s survives bytes that are no message', async (_, { path, request }) => {
    // The bytes are a field of the wrong type, and no protobuf at all. gRPC itself reports an unreadable message as INTERNAL.
    const otherType = request.field.length > 0 ? [[0x0d, 1, 2, 3, 4]] : [];
    for (const bytes of [...otherType, [0xff, 0xff, 0xff]]) {
      const failure = await api.callWithBytes(path, Buffer.from(bytes)).catch((error: unknown) => error);
      expect([INVALID_ARGUMENT, INTERNAL]).toContain((failure as { code?: number }).code);
    }
  });

  it('has met no bug, has stored nothing, and goes on', async () => {
    expect((await stage.http(platform.url).get('/health/live')).status).toBe(200);
    expect(platform.output).not.toContain('a bug failed');
    expect(await stage.everything('/')).toEqual(before);
  });
});

describe('gRPC calls', () => {
  let stage: VirtualStage;
  let config: GrpcApi;
  let registry: GrpcApi;

  beforeAll(async () => {
    stage = new VirtualStage();
    const platform = await stage.startPlatform({ CORRAL_PLATFORM_LIMITS_BODY_BYTES_MAX: `${BODY_BYTES_MAX}` });
    [config, registry] = services.map(([file, service]) => stage.grpc(platform.grpcAddress, file, service)) as [
      GrpcApi,
      GrpcApi,
    ];
  });

  afterAll(async () => {
    config?.close();
    registry?.close();
    await stage?.stop();
  });

  it('refuse a subscriber whose name would lead elsewhere', async () => {
    const stream = config.duplex('Subscribe');
    stream.write({ target: { ...target, instance: '../x' } });
    const failure = await stream.failure();
    expect(failure).toMatchObject({ code: INVALID_ARGUMENT, details: expect.stringContaining('instance') });
  });

  it('say what is not there, and what is too large', async () => {
    const missing = registry.call('Heartbeat', { service: 'web', id: 'missing' });
    await expect(missing).rejects.toMatchObject({ code: 5 });
    const large = { ...target, changes: [{ ...change, content: 'x'.repeat(BODY_BYTES_MAX) }] };
    await expect(config.call('Publish', large)).rejects.toMatchObject({ code: 8 });
  });
});
