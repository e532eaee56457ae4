/** Every HTTP operation of the OpenAPI document and every gRPC method of the .proto files checks the caller and its role. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { smallestRequest } from '../support/examples.js';
import { GrpcApi, type GrpcMessages, PROTO_ROOT } from '../support/grpc-client.js';
import type { Body } from '../support/http-api.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

const UNAUTHENTICATED = 16;
const PERMISSION_DENIED = 7;

const entry = (name: string, grant: object): string =>
  `  - { name: ${name}, sha256: ${createHash('sha256').update(name).digest('hex')}, grants: [${JSON.stringify(grant)}] }\n`;

/** The operations that are open to callers without a token. Every entry needs a reason. */
const OPEN = ['GET /health/live', 'GET /health/ready'];
/** The lists and metrics that every caller with a role may read. Lists show only what the caller may see. */
const LISTS = [
  'GET /metrics',
  'GET /metrics/member',
  'GET /v1/prometheus/targets',
  'GET /v1/registry/services',
  'GET /v1/registry/calls',
  'GET /v1/registry/lanes',
  // Each service that the lane has is authorized by itself; see `lanes.suite.ts`.
  'DELETE /v1/registry/lanes/{lane}',
  'GET /v1/evacuations',
  'GET /v1/registry/summary',
  'GET /v1/registry/summary/watch',
  'GET /v1/config/namespaces',
  'GET /v1/config/rollouts',
  'GET /v1/config/approvals',
  'GET /v1/config/search',
  'GET /v1/identity',
  'GET /v1/identity/bundle',
  'GET /v1/jobs',
  'GET /v1/locks',
  'GET /v1/semaphores',
  'GET /v1/elections',
  'GET /v1/failover',
  'GET /v1/sharding',
  'GET /v1/me',
  'GET /v1/changes',
  'GET /v1/events',
  'GET /v1/events/watch',
  'GET /v1/config/scopes',
  'POST /v1/registry/counts',
  'GET /v1/overview/problems',
  'GET /v1/overview/applications',
  'GET /v1/overview/departures',
  'GET /v1/overview/conditions',
  'GET /v1/overview/hosts',
  'GET /v1/overview/search',
  'GET /v1/ensemble',
  'GET /v1/ensemble/watch',
  'GET /v1/ensemble/series',
  // Each part of these two is authorized by itself; see `link.suite.ts`.
  'POST /v1/link',
  'POST /v1/process-heartbeat',
];
/**
 * The writes that a reader may send: acknowledgements of releases, requests to reveal a secret, and reads that are too long for a query.
 */
const FOR_READERS =
  /\/subscribers\/\{instance\}(\/acknowledgement|\/heartbeat)?$|\/declarations$|\/flag-counts$|\/counts$|\/link$|\/process-heartbeat$|\/reveal$|\/compare$|\/explain$|\/plan$|\/callers\/\{id\}$/;
/**
 * These reads require the writer role, because they serve only a worker, a candidate, or a process that is listed as the user of a name.
 */
const FOR_WRITERS = [
  'GET /v1/failover/{group}/znodes',
  'GET /v1/sharding/{group}/workers/{leaseId}/watch',
  'GET /v1/names/{name}/users/watch',
];

/** The operations whose subject may belong to any team, and which therefore require a role on everything. */
const OF_EVERYTHING = / \/v1\/(znodes|sessions|tokens|evacuations\/|identity\/rotate)/;

/** Whether an operation requires an admin, because it changes the rules, or removes more than a release does. */
const isForAdmins = (operation: string): boolean =>
  OF_EVERYTHING.test(operation) ||
  /\/schemas\/|\/subscribers\/\{name\}\/revoke$|^(PUT|PATCH) .*\/policy$|^DELETE .*\/(applications\/\{application\}|sharding\/\{group\})$|\{group\}\/(failover|confirm-fenced|reseed|restart-standby|start-maintenance|end-maintenance)$/.test(
    operation,
  );

const changes = [{ name: 'a', format: 'yaml', content: 'x: 1' }];

/** These bodies name what the token must have a role on. All others are derived from the examples of their fields. */
const BODIES: Readonly<Record<string, object>> = {
  'POST /v1/registry/heartbeats': { heartbeats: [{ service: 'shop-web', id: 'w' }] },
};

/** A valid message for each method of a service, and which of the methods change something. */
interface ServiceMessages {
  readonly file: string;
  readonly unary: Readonly<Record<string, object>>;
  readonly streams: Readonly<Record<string, object>>;
  readonly dialogues: Readonly<Record<string, object>>;
  readonly writes: readonly string[];
  readonly forAdmins?: readonly string[];
  /** These are open to every token, and show only what it may see. */
  readonly lists?: readonly string[];
}

const messages: Readonly<Record<string, ServiceMessages>> = {
  'corral.config.v1.Config': {
    file: 'corral/config/v1/config.proto',
    unary: {
      Get: { namespace: 'shop', application: 'app' },
      Publish: { namespace: 'shop', application: 'app', changes: [{ name: 'a', format: 'yaml', content: 'x: 1' }] },
      Remove: { namespace: 'shop', application: 'other' },
      Promote: { namespace: 'shop', application: 'app', release: 1 },
      Check: { namespace: 'shop', application: 'app', changes },
      Preflight: { namespace: 'shop', application: 'app', changes },
      Rollback: { namespace: 'shop', application: 'app', release: 1 },
      EmergencyRollback: { namespace: 'shop', application: 'app', release: 1, reason: 'why' },
      GetStatus: { namespace: 'shop', application: 'app' },
      ListReleases: { namespace: 'shop', application: 'app' },
      GetAcknowledgements: { namespace: 'shop', application: 'app', release: 1 },
      Abort: { namespace: 'shop', application: 'app', reason: 'why' },
    },
    streams: {
      Watch: { target: { namespace: 'shop', application: 'app' } },
      WatchRollout: { namespace: 'shop', application: 'app', release: 1 },
    },
    dialogues: { Subscribe: { target: { namespace: 'shop', application: 'app', instance: 'i' } } },
    writes: ['Publish', 'Promote', 'Abort', 'Remove', 'Check', 'Preflight', 'Rollback', 'EmergencyRollback'],
    forAdmins: ['Remove'],
  },
  'corral.registry.v1.Registry': {
    file: 'corral/registry/v1/registry.proto',
    unary: {
      Heartbeat: { service: 'shop-web', id: 'w' },
      BatchHeartbeat: { heartbeats: [{ service: 'shop-web', id: 'w' }] },
      RegisterStatic: { instance: { service: 'shop-web', id: 's', address: '127.0.10.1' } },
      DeregisterStatic: { service: 'shop-web', id: 's' },
      ReportCheck: { service: 'shop-web', id: 's', check: 'db', health: 'passing' },
      List: { service: 'shop-web' },
      ListServices: {},
      ListCallers: { service: 'shop-web' },
      ReportCaller: { service: 'shop-web', id: 'c', sequence: 1 },
      GetDrainConfirmations: { service: 'shop-web', id: 's' },
      ChangeAvailability: { service: 'shop-web', id: 's', status: 'UP' },
      Drain: { service: 'shop-web', id: 'w', graceMs: 1 },
      Deregister: { service: 'shop-web', id: 'w' },
    },
    streams: { Watch: { service: 'shop-web' } },
    dialogues: { Register: { instance: { service: 'shop-web', address: '127.0.10.1', port: 80 } } },
    writes: [
      'Heartbeat',
      'BatchHeartbeat',
      'Register',
      'RegisterStatic',
      'DeregisterStatic',
      'ReportCheck',
      'ChangeAvailability',
      'Drain',
      'Deregister',
    ],
    lists: ['ListServices'],
  },
  'corral.coordination.v1.Coordination': {
    file: 'corral/coordination/v1/coordination.proto',
    unary: {
      Acquire: { kind: 'lock', name: 'shop-job', ttlMs: 5000 },
      Renew: { kind: 'lock', name: 'shop-job', leaseId: 'l' },
      Release: { kind: 'lock', name: 'shop-job', leaseId: 'l' },
      Get: { kind: 'lock', name: 'shop-job' },
      List: { kind: 'lock' },
      Resize: { name: 'shop-imports', permits: 2 },
    },
    streams: { Watch: { kind: 'lock', name: 'shop-job' } },
    dialogues: {},
    writes: ['Acquire', 'Renew', 'Release', 'Resize'],
    lists: ['List'],
  },
  'corral.failover.v1.Failover': {
    file: 'corral/failover/v1/failover.proto',
    unary: {
      Get: { group: 'shop-db' },
      List: {},
      Switchover: { group: 'shop-db' },
      ConfirmFenced: { group: 'shop-db' },
      Pause: { group: 'shop-db' },
      Resume: { group: 'shop-db' },
      StartMaintenance: { group: 'shop-db' },
      EndMaintenance: { group: 'shop-db' },
      Reseed: { group: 'shop-db', id: 'b' },
      RestartStandby: { group: 'shop-db', id: 'b' },
    },
    streams: { Watch: { group: 'shop-db' } },
    dialogues: {},
    writes: [
      'Switchover',
      'ConfirmFenced',
      'Pause',
      'Resume',
      'Reseed',
      'RestartStandby',
      'StartMaintenance',
      'EndMaintenance',
    ],
    lists: ['List'],
    forAdmins: ['ConfirmFenced', 'StartMaintenance', 'EndMaintenance', 'Reseed', 'RestartStandby'],
  },
  'corral.sharding.v1.Sharding': {
    file: 'corral/sharding/v1/sharding.proto',
    unary: {
      Join: { group: 'shop-jobs', id: 'w', ttlMs: 5000 },
      Report: { group: 'shop-jobs', leaseId: 'l', revision: '0.0123456789abcdef' },
      Leave: { group: 'shop-jobs', leaseId: 'l' },
      FindOwner: { group: 'shop-jobs', key: 'a' },
      GetOwners: { group: 'shop-jobs' },
      Create: { group: 'shop-mail', shards: 2 },
      List: {},
      GetStatus: { group: 'shop-mail' },
      Plan: { group: 'shop-mail', shards: 3 },
      Apply: { group: 'shop-mail', shards: 3 },
    },
    streams: { WatchAssignment: { group: 'shop-jobs', leaseId: 'l' }, WatchOwners: { group: 'shop-jobs' } },
    dialogues: {},
    writes: ['Join', 'Report', 'Leave', 'WatchAssignment', 'Create', 'Apply'],
    lists: ['List'],
  },
  'corral.events.v1.Events': {
    file: 'corral/events/v1/events.proto',
    unary: { List: {} },
    streams: { Watch: {} },
    dialogues: {},
    writes: [],
    lists: ['List', 'Watch'],
  },
  'corral.hosts.v1.Hosts': {
    file: 'corral/hosts/v1/hosts.proto',
    unary: {
      Evacuate: { host: 'web-7' },
      GetEvacuation: { host: 'web-7' },
      UndoEvacuation: { host: 'web-7' },
      ListEvacuations: {},
      MayStop: { id: 'a-1' },
    },
    streams: {},
    dialogues: {},
    writes: ['Evacuate', 'GetEvacuation', 'UndoEvacuation', 'MayStop'],
    forAdmins: ['Evacuate', 'GetEvacuation', 'UndoEvacuation'],
    lists: ['ListEvacuations'],
  },
  'corral.identity.v1.Identity': {
    file: 'corral/identity/v1/identity.proto',
    unary: { IssueCertificate: { service: 'shop-web', csr: 'PEM' }, GetTrustBundle: {} },
    streams: {},
    dialogues: {},
    writes: ['IssueCertificate'],
    lists: ['GetTrustBundle'],
  },
};

describe('who may do what', () => {
  let stage: VirtualStage;
  let platform: VirtualPlatform;
  let operations: readonly (readonly [method: string, path: string])[];
  let document: Body;

  beforeAll(async () => {
    stage = new VirtualStage();
    const tokenFile = join(mkdtempSync(join(tmpdir(), 'corral-tokens-')), 'tokens.yaml');
    const on = (name: string) => ({
      namespace: name,
      services: `${name}-`,
      locks: `${name}-`,
      failover: `${name}-`,
      sharding: `${name}-`,
    });
    const reader = entry('reader', { role: 'reader', ...on('shop') });
    const writer = entry('writer', { role: 'writer', ...on('shop') });
    const stranger = entry('stranger', { role: 'admin', ...on('bank') });
    const neighbour = entry('neighbour', { role: 'admin', namespace: 'shop/ca' });
    const owner = entry('owner', { role: 'admin', namespace: 'shop/cart' });
    const keeper = entry('keeper', { role: 'admin', namespace: 'shop/removed' });
    writeFileSync(tokenFile, `tokens:\n${reader}${writer}${stranger}${neighbour}${owner}${keeper}`);
    platform = await stage.startPlatform({ CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile });
    // Who may ask about a stop depends on what has the id.
    const instance = { address: '127.0.10.1', port: 80 };
    await stage
      .http(platform.url, 'writer')
      .send('PUT', '/v1/registry/services/shop-api/static-instances/a-1', instance);
    const { body } = await stage.http(platform.url).get('/openapi.json');
    document = body;
    operations = Object.entries(body.paths as Record<string, Body>).flatMap(([path, methods]) =>
      Object.keys(methods as object).map((method) => [method.toUpperCase(), path] as const),
    );
  });

  afterAll(() => stage?.stop());

  /** Returns the status that a token gets from each operation, except the open ones. */
  async function statuses(
    token: string | undefined,
    application = '7',
  ): Promise<(readonly [operation: string, status: number])[]> {
    const asked = operations.filter(([method, path]) => !OPEN.includes(`${method} ${path}`));
    return Promise.all(
      asked.map(async ([method, path]) => {
        const url = path
          .replace('{namespace}', 'shop')
          .replace('{application}', application)
          .replace('{service}', 'shop-web')
          .replace(/\{(name|group)\}/, 'shop-db')
          .replace('sessions/{id}', 'sessions/0x7')
          .replace('stops/{id}', 'stops/a-1')
          .replaceAll(/\{\w+\}/g, '7');
        const operation = `${method} ${path}`;
        // Input is validated before the role is checked, so each request must be valid.
        const { body: smallest, query } = smallestRequest(
          document.paths[path][method.toLowerCase()] as Parameters<typeof smallestRequest>[0],
        );
        const body = BODIES[operation] ?? smallest;
        const headers = {
          ...(body && { 'Content-Type': 'application/json' }),
          ...(token !== undefined && { Authorization: `Bearer ${token}` }),
        };
        const answer = await stage.fetch(platform.url + url + query, { method, headers, body: JSON.stringify(body) });
        // The body is cancelled, because a stream that was accepted would not end.
        await answer.body?.cancel();
        return [operation, answer.status] as const;
      }),
    );
  }

  it('asks every caller over HTTP for a token', async () => {
    const let_in = (await statuses(undefined)).filter(([, status]) => status !== 401);
    expect(let_in).toEqual([]);
    expect(operations.length).toBeGreaterThan(30);
  });

  it('lets no token over HTTP at what another may see', async () => {
    const let_in = (await statuses('stranger')).filter(([, status]) => status !== 403).map(([operation]) => operation);
    expect(let_in.sort()).toEqual([...LISTS].sort());
  });

  it('confines a grant on one application to the routes of that application', async () => {
    const allowed = async (token: string): Promise<string[]> =>
      (await statuses(token, 'cart'))
        .filter(([operation, status]) => status !== 403 && !LISTS.includes(operation))
        .map(([operation]) => operation);
    expect(await allowed('neighbour')).toEqual([
      'GET /v1/config/namespaces/{namespace}/applications/{application}/status',
    ]);
    expect(await allowed('owner')).toEqual(
      operations.map((each) => each.join(' ')).filter((each) => each.includes('{application}')),
    );
  });

  it("shows only the release numbers of another application of the token's namespace", async () => {
    const path = '/v1/config/namespaces/shop/applications/removed';
    const writer = stage.http(platform.url, 'writer');
    await writer.send('POST', `${path}/releases`, { changes: [{ name: 'main', format: 'yaml', content: 'a: 1' }] });
    const neighbour = stage.http(platform.url, 'neighbour');
    expect((await neighbour.get(`${path}/status`)).body.release).toBe(1);
    await stage.http(platform.url, 'keeper').send('DELETE', path);
    expect((await writer.get(`${path}/status`)).body.removal).toBeDefined();
    expect(Object.keys((await neighbour.get(`${path}/status`)).body as object)).toEqual([
      'scope',
      'release',
      'lastRelease',
    ]);
  });

  it('lets a reader over HTTP read, a writer write, and only an admin change schemas or remove applications', async () => {
    const refused = async (token: string): Promise<string[]> =>
      (await statuses(token)).filter(([, status]) => status === 403).map(([operation]) => operation);
    const writes = operations
      .map(([method, path]) => `${method} ${path}`)
      .filter(
        (operation) =>
          FOR_WRITERS.includes(operation) ||
          OF_EVERYTHING.test(operation) ||
          !(operation.startsWith('GET') || FOR_READERS.test(operation)),
      );
    expect((await refused('reader')).sort()).toEqual(writes.sort());
    expect((await refused('writer')).sort()).toEqual(writes.filter(isForAdmins));
  });

  it('lets a writer go back to old documents, and only an admin to old schemas', async () => {
    const path = '/v1/config/namespaces/shop/applications/empty/releases/1/rollback';
    const writer = stage.http(platform.url, 'writer');
    expect((await writer.send('POST', path, {})).status).toBe(404);
    expect((await writer.send('POST', path, { withSchemas: true })).status).toBe(403);
  });

  it('knows every gRPC service of Corral', () => {
    const files = readdirSync(join(PROTO_ROOT, 'corral')).map((name) => `corral/${name}/v1/${name}.proto`);
    expect(
      Object.values(messages)
        .map(({ file }) => file)
        .sort(),
    ).toEqual(files.sort());
  });

  describe.each(Object.entries(messages))(
    '%s',
    (service, { file, unary, streams, dialogues, writes, forAdmins = [], lists = [] }) => {
      /** Returns the status that a token gets from each method, which is 0 if the call was accepted. */
      async function codes(token: string | undefined): Promise<Record<string, number>> {
        const api = stage.grpc(platform.grpcAddress, file, service, token);
        const code = (error: unknown): number => (error as { code: number }).code;
        const found: Record<string, number> = {};
        for (const [name, message] of Object.entries(unary)) {
          found[name] = await api.call(name, message).then(() => 0, code);
        }
        const watch = async (name: string, stream: GrpcMessages): Promise<void> => {
          found[name] = await Promise.race([stream.failure().then(code), stream.next().then(() => 0)]);
          stream.cancel();
        };
        for (const [name, message] of Object.entries(streams)) await watch(name, api.open(name, message));
        for (const [name, message] of Object.entries(dialogues)) {
          const stream = api.duplex(name);
          stream.write(message);
          await watch(name, stream);
        }
        api.close();
        return found;
      }

      it('asks every caller for a token, and for one that fits', async () => {
        for (const code of Object.values(await codes(undefined))) expect(code).toBe(UNAUTHENTICATED);
        const asStranger = await codes('stranger');
        expect(Object.keys(asStranger).filter((name) => asStranger[name] !== PERMISSION_DENIED)).toEqual(lists);
        const asReader = await codes('reader');
        const refused = Object.keys(asReader).filter((name) => asReader[name] === PERMISSION_DENIED);
        expect(refused.sort()).toEqual([...writes].sort());
        const asWriter = await codes('writer');
        expect(Object.keys(asWriter).filter((name) => asWriter[name] === PERMISSION_DENIED)).toEqual(forAdmins);
      });

      it('is known here whole', () => {
        const known = [...Object.keys(unary), ...Object.keys(streams), ...Object.keys(dialogues)];
        expect(known.sort()).toEqual(GrpcApi.methodsOf(file, service).sort());
      });
    },
  );
});
