/** Every operation of the tables in `libs/api/api`, in each way. Each outcome is read back through the other platform. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { subscribe } from '@corral/live-config';
import { claimOf, placeInLane } from '@corral/primitives';
import type { Body } from '../support/http-api.js';
import { ApiStage, outcomeOf, type Way, WAYS } from './api-stage.js';
import { GRPC_CALLS, OPERATIONS, overHttp, type Send } from './wire.js';

const namespace = 'shop';
const cart = { namespace, application: 'cart' };
const main = (content: string) => [{ name: 'main', format: 'yaml', content }];

interface Calls {
  way: Way;
  stage: ApiStage;
  call: (name: string, request?: object) => Promise<Body>;
  kindOf: (name: string, request: object) => Promise<string | undefined>;
  stored: Send;
}

async function checkSchedule({ call, kindOf, stage, stored, way }: Calls) {
  const scope = { namespace, application: 'later' };
  const request = (content: string) => ({
    ...scope,
    changes: main(content),
    atMs: stage.clock.wallClockMs() + 30_000,
  });
  await call('config.publish', { ...scope, changes: main('n: 1') });
  // A platform must be able to check the rights of the author again, which it cannot do for a direct connection.
  if (way === 'direct') expect(await kindOf('config.schedule', request('n: 2'))).toBe('forbidden');
  const schedule = (content: string) => (way === 'direct' ? stored : call)('config.schedule', request(content));

  const { id } = await schedule('n: 2');
  expect(await call('config.cancelScheduled', { ...scope, id })).toMatchObject({ status: 'cancelled' });
  await schedule('n: 3');
  expect(await stored('config.document', { ...scope, name: 'main' })).toMatchObject({ content: 'n: 1' });
  await stage.sleep(35_000);
  expect(await stored('config.document', { ...scope, name: 'main' })).toMatchObject({ content: 'n: 3' });
  const changes = (await call('config.scheduledChanges', scope)).changes as { status: string }[];
  expect(changes.map(({ status }) => status).sort()).toEqual(['cancelled', 'released']);
}

async function checkLane({ call, stored }: Calls) {
  const preview = placeInLane({ service: 'shop-web', id: 'a' }, 'pr-1');
  await call('registry.registerStatic', claimOf(preview));
  expect(await call('registry.lanes')).toMatchObject({
    members: [{ lane: 'pr-1', service: 'shop-web', id: 'a', state: 'missing' }],
  });
  expect(await call('registry.removeLane', { lane: 'pr-1' })).toEqual({ services: ['shop-web'] });
  expect(await stored('registry.lanes', {})).toEqual({ members: [] });
  expect(await call('registry.removeLane', { lane: 'pr-1' })).toEqual({ services: [] });
}

describe.each(WAYS)('every operation, %s', (way) => {
  let stage: ApiStage;
  const called = new Set<string>();
  let senders: Record<'team' | 'colleague', Send>;

  const call = async (name: string, request: object = {}, author: keyof typeof senders = 'team'): Promise<Body> => {
    called.add(name);
    try {
      return await senders[author](name, { ...request });
    } finally {
      await stage.sleep(600);
    }
  };
  const kindOf = async (name: string, request: object) =>
    ((await outcomeOf(call(name, request))) as { kind?: string }).kind;
  const other = () => stage.http(stage.platforms[1]!.url, 'team');
  const stored: Send = (name, request) => overHttp(other())(name, request);
  const calls = (): Calls => ({ way, stage, call, kindOf, stored });
  const get = async (path: string): Promise<Body> => (await other().get(`/v1/${path}`)).body;
  const journal = async (name: string) =>
    ((await get('changes?limit=100')).changes as Record<string, string>[])
      .filter((change) => change['name'] === name)
      .map(({ by, text }) => `${by}: ${text}`);

  beforeAll(async () => {
    stage = await new ApiStage().start();
    senders = { team: stage.sender(way), colleague: stage.sender(way, 'colleague') };
  });
  afterAll(() => stage.stop());

  it('publishes, reads, compares and rolls back releases', async () => {
    expect(await call('config.check', { ...cart, changes: main('n: 1') })).toMatchObject({ release: 1 });
    await call('config.publish', { ...cart, changes: main('n: 1'), comment: 'first' });
    await call('config.publish', { ...cart, changes: main('n: 2\npassword: "{encrypt}s3cret"'), expectedRelease: 1 });
    expect(await kindOf('config.publish', { ...cart, changes: main('n: 3'), expectedRelease: 1 })).toBe('conflict');
    expect(await kindOf('config.publish', { ...cart, changes: main('n: [') })).toBe('not-valid-configuration');

    expect(await call('config.namespaces')).toEqual({ namespaces: ['shop'] });
    expect(await call('config.applications', { namespace })).toEqual({ applications: ['cart'] });
    expect(await call('config.scopes')).toMatchObject({ scopes: [{ scope: cart, release: 2 }] });
    expect(await call('config.contents', { namespace })).toMatchObject({
      scopes: [
        { application: 'cart', documents: [{ name: 'main', content: expect.stringMatching(/^n: 2\n.*aes-gcm/) }] },
      ],
    });
    expect(await call('config.contents', { namespace, after: 'cart' })).toEqual({ scopes: [] });
    expect(await call('config.scopeContents', cart)).toMatchObject({ release: 2, documents: [{ name: 'main' }] });
    expect(await call('config.status', cart)).toMatchObject({ scope: cart, release: 2 });
    expect(await call('config.status', { namespace })).toMatchObject({ scope: { namespace }, release: 0 });
    expect(await call('config.history', { ...cart, before: 2 })).toMatchObject({
      releases: [{ author: 'team', comment: 'first' }],
    });
    expect(await call('config.release', { ...cart, release: 2 })).toMatchObject({ release: 2, parent: 1 });
    expect(await kindOf('config.release', { ...cart, release: 9 })).toBe('not-found');
    expect(await call('config.documents', cart)).toMatchObject({ documents: [{ name: 'main', format: 'yaml' }] });
    expect(await call('config.documents', { ...cart, release: 0 })).toEqual({ documents: [] });
    expect((await call('config.document', { ...cart, name: 'main' })).content).toMatch(/^n: 2\npassword: .*aes-gcm/);
    expect((await call('config.revealDocument', { ...cart, name: 'main' })).content).toContain('{encrypt}s3cret');
    const marked = { ...cart, name: 'main', format: 'yaml', content: 'pin: "{encrypt}4711"' };
    expect((await call('config.encryptDocument', marked)).content).toMatch(/^pin: .*aes-gcm/);
    expect(await call('config.reencrypt', cart)).toEqual({});
    expect(await call('config.revealValue', { ...cart, path: 'password' })).toEqual({ value: 's3cret' });
    expect((await call('config.keys', cart)).keys).toMatchObject([{ name: 'n', value: 2 }, { text: '{encrypted}' }]);
    expect(await call('config.explainKey', { ...cart, key: 'password' })).toMatchObject({
      setBy: { document: 'main', value: '{encrypted}' },
    });
    expect(await call('config.revealKey', { ...cart, key: 'password' })).toEqual({ text: '{encrypt}s3cret' });
    expect(await call('config.searchKeys', { text: 'password', namespace: 'shop' })).toMatchObject({ total: 1 });
    expect(
      (await call('config.compareKeys', { ...cart, source: [{ name: 'n', text: '3' }] })).differences,
    ).toMatchObject([{ edit: { name: 'n', text: '3' } }, { heldBack: 'secret' }]);
    expect(await call('config.releaseChoices', cart)).toMatchObject({
      strategies: ['canary'],
      emergencyRole: 'writer',
    });
    expect(await call('config.pendingApprovals', {})).toEqual({ approvals: [] });
    expect((await call('config.diff', { ...cart, from: 1, to: 2 })).documents[0].values[0]).toMatchObject({
      before: 1,
      after: 2,
    });

    await call('config.rollback', { ...cart, release: 1 });
    expect(await get('config/namespaces/shop/applications/cart/effective')).toMatchObject({
      release: 3,
      values: { n: 1 },
    });
    await call('config.emergencyRollback', { ...cart, release: 3, reason: 'down' });
    expect(await stored('config.release', { ...cart, release: 4 })).toMatchObject({ emergency: true, author: 'team' });
    expect(await journal('shop/cart')).toEqual(
      expect.arrayContaining([
        'team: revealed password',
        'team: revealed document main',
        'team: made an emergency rollback to release 3',
      ]),
    );
  });

  it('binds schemas, plans a namespace and removes an application', async () => {
    const scope = { namespace, application: 'typed' };
    const schema = { type: 'object', properties: { n: { maximum: 5 } } };
    await call('config.publish', { ...scope, changes: main('n: 1') });
    await call('config.setSchema', { ...scope, name: '*', schema });
    expect(await call('config.schema', { ...scope, name: '*' })).toEqual(schema);
    expect(await kindOf('config.publish', { ...scope, changes: main('n: 6') })).toBe('not-valid-configuration');
    await call('config.removeSchema', { ...scope, name: '*' });
    expect(await kindOf('config.schema', { ...scope, name: '*' })).toBe('not-found');

    const plan = await call('config.plan', {
      namespace,
      partial: true,
      scopes: [{ application: 'typed', documents: main('n: 6') }],
    });
    expect(plan.scopes).toMatchObject([{ scope, release: 3, errors: [], documents: [{ kind: 'changed' }] }]);
    const releases = ['n: 6', 'n: ['].map((content) => ({ application: 'typed', changes: main(content) }));
    expect(await call('config.planReleases', { namespace, releases })).toMatchObject({
      outcomes: [{ plan: { base: 3 } }, { refusal: { kind: 'not-valid-configuration' } }],
    });
    await call('config.remove', scope);
    expect(await stored('config.status', scope)).toMatchObject({ removal: { release: 3, author: 'team' } });
  });

  it('rolls a release out to half of the instances with a label', async () => {
    const scope = { namespace, application: 'web' };
    await call('config.publish', { ...scope, changes: main('n: 1') });
    const client = stage.connectClient();
    const fleet = await stage.wait(
      Promise.all(
        Array.from({ length: 40 }, (_, i) =>
          subscribe(client, 'shop/web', { instanceId: `web-${i}`, labels: { track: i < 20 ? 'canary' : 'stable' } }),
        ),
      ),
    );
    const running = (n: number) => fleet.flatMap(({ current }, i) => (current.values['n'] === n ? [i] : []));
    const rollout = { stages: [{ select: { labels: { track: 'canary' }, percent: 50 }, soakMs: 600_000 }] };
    expect((await call('config.planRelease', { ...scope, changes: main('n: 77') })).documents).toHaveLength(1);
    expect((await call('config.preflight', { ...scope, changes: main('n: 2') })).accepted).toHaveLength(40);

    await call('config.publish', { ...scope, changes: main('n: 2'), rollout });
    const canaries = running(2);
    expect(Math.max(...canaries)).toBeLessThan(20);
    expect(canaries.length).toBeGreaterThan(4);
    expect(canaries.length).toBeLessThan(16);
    expect(await call('config.acknowledgement', { ...scope, release: 2 })).toMatchObject({
      acknowledged: canaries.length,
    });
    expect(await call('config.rollouts')).toMatchObject({ rollouts: [{ scope, rollout }] });
    await call('config.abort', { ...scope, reason: 'errors' });
    expect(running(1)).toHaveLength(40);

    await call('config.publish', { ...scope, changes: main('n: 3'), rollout });
    expect(await kindOf('config.promote', { ...scope, release: 3, stage: 1 })).toBe('conflict');
    await call('config.promote', { ...scope, release: 3, stage: 0 });
    expect(running(3)).toHaveLength(40);
    expect((await call('config.subscribers', scope)).subscribers[0]).toMatchObject({ release: 3, lags: false });
    expect((await call('config.removeSubscriber', { ...scope, name: 'web-0' })).release).toBe(3);
    expect(await kindOf('config.removeSubscriber', { ...scope, name: 'web-40' })).toBe('not-found');
  });

  it('releases a scheduled change when it is due, and never a cancelled one', () => checkSchedule(calls()));

  it('requires a second identity under a policy', async () => {
    await call('config.setPolicy', { namespace, requireApproval: true });
    await call('config.changePolicy', { namespace, rules: { environmentKeys: ['db'], watchMs: 60_000 } });
    await call('config.changePolicy', { namespace, rules: { watchMs: null } });
    expect(await call('config.policy', { namespace })).toEqual({
      requireApproval: true,
      environmentKeys: ['db'],
      strategies: {},
    });
    const propose = async (content: string): Promise<string> => {
      const problem = await call('config.publish', { ...cart, changes: main(content) }).catch(
        (error: unknown) => error,
      );
      expect(problem.kind).toBe('approval-required');
      return problem.extras.members.approval as string;
    };
    const rejected = await propose('n: 7');
    await call('config.reject', { namespace, id: rejected, reason: 'no' }, 'colleague');
    const id = await propose('n: 8');
    expect(await call('config.approval', { namespace, id })).toMatchObject({
      status: 'pending',
      documents: [{ name: 'main' }],
    });
    expect(await kindOf('config.approve', { namespace, id })).toBe('forbidden');
    await call('config.approve', { namespace, id }, 'colleague');

    expect(await call('config.approvals', { namespace })).toMatchObject({
      approvals: [{ status: 'approved' }, { status: 'rejected' }],
    });
    expect(await stored('config.document', { ...cart, name: 'main' })).toMatchObject({ content: 'n: 8' });
    expect(await journal('shop/_defaults')).toEqual(
      expect.arrayContaining([`colleague: approved ${id}`, `colleague: rejected ${rejected}`]),
    );
  });

  it('registers, drains and removes a static instance', async () => {
    const which = { service: 'shop-db', id: 'primary one' };
    const listed = async () => (await get('registry/services/shop-db/instances')).instances as unknown;
    await call('registry.registerStatic', {
      ...which,
      address: '127.0.9.1',
      port: 5432,
      ports: { metrics: 9187 },
      tags: ['sql'],
      checks: [{ name: 'backup', kind: 'ttl' }],
    });
    await call('registry.reportCheck', { ...which, check: 'backup', health: 'warning', reason: 'late' });
    expect(await listed()).toMatchObject([{ health: 'warning', healthReason: 'backup: late' }]);
    expect(await kindOf('registry.reportCheck', { ...which, check: 'disk', health: 'passing' })).toBe('invalid-input');
    expect(await call('registry.services')).toEqual({ services: ['shop-db'] });
    expect(await call('registry.counts')).toEqual({ services: [{ service: 'shop-db', healthy: 1, instances: 1 }] });
    expect(await call('registry.counts', { tags: ['none'] })).toEqual({ services: [] });
    expect(await call('registry.changeAvailability', { ...which, status: 'DRAINING' })).toMatchObject({
      status: 'DRAINING',
    });
    expect((await call('registry.callers', { service: 'shop-db' })).callers).toMatchObject([
      { name: 'team', kind: 'poll' },
    ]);
    expect((await call('registry.callGraph')).edges).toEqual([{ to: 'shop-db', callers: 1 }]);
    expect((await call('registry.confirmations', which)).unconfirmable).toContain('team (poll) cannot confirm');
    expect(await kindOf('registry.confirmations', { ...which, id: 'typo' })).toBe('not-found');
    expect(await listed()).toMatchObject([
      { id: 'primary one', port: 5432, ports: { metrics: 9187 }, tags: ['sql'], status: 'DRAINING' },
    ]);
    await call('registry.deregisterStatic', which);
    expect(await listed()).toEqual([]);
    expect(await kindOf('registry.deregisterStatic', which)).toBe('not-found');
    expect(await journal('shop-db')).toEqual(
      expect.arrayContaining(
        ['registered static', 'drained', 'deregistered static'].map((verb) => `team: ${verb} instance primary one`),
      ),
    );
  });

  it('lists and removes a lane', () => checkLane(calls()));

  it('pauses a failover group, switches it over, and confirms fencing', async () => {
    const group = { group: 'shop-db' };
    expect(await kindOf('failover.pause', group)).toBe('not-found');
    const clients = await stage.startCandidates();
    expect(await call('failover.list')).toEqual({ groups: ['shop-db'] });
    await call('failover.pause', group);
    expect(await get('failover/shop-db')).toMatchObject({ paused: { askedBy: 'team' }, active: { id: 'a' } });
    await call('failover.resume', group);
    expect((await get('failover/shop-db')).paused).toBeUndefined();

    expect(await kindOf('failover.switchover', { ...group, acceptDataLoss: true })).toBe('invalid-input');
    expect(await call('failover.switchover', group)).toMatchObject({ to: 'b', cause: 'switchover', askedBy: 'team' });
    expect(await call('failover.failover', { ...group, to: 'a' })).toMatchObject({ to: 'a', cause: 'failover' });
    expect(await get('failover/shop-db')).toMatchObject({ active: { id: 'a' } });
    expect(await kindOf('failover.confirmFenced', group)).toBe('conflict');
    expect(await kindOf('failover.reseed', { ...group, id: 'b' })).toBe('conflict');
    expect(await kindOf('failover.restartStandby', { ...group, id: 'b' })).toBe('conflict');
    expect(await kindOf('failover.startMaintenance', group)).toBe('conflict');
    for (const client of clients.reverse()) await stage.wait(client.close());
    await call('failover.confirmFenced', group);
    await call('failover.startMaintenance', group);
    expect(await get('failover/shop-db')).toMatchObject({ maintenance: { askedBy: 'team' } });
    expect(await call('failover.endMaintenance', group)).toMatchObject({ risks: [] });
    expect(await kindOf('failover.endMaintenance', group)).toBe('conflict');
    expect(await journal('shop-db')).toContain('team: ended maintenance mode');
    expect(await journal('shop-db')).toContain('team: confirmed that the old active is fenced');
  });

  it('creates, changes and deletes shard groups', async () => {
    const group = 'shop-mail boxes';
    expect(await kindOf('sharding.status', { group })).toBe('not-found');
    expect(await call('sharding.create', { group, names: ['eu', 'us'] })).toEqual({ created: true });
    expect(await call('sharding.create', { group, shards: 8 })).toEqual({ created: false });
    await stage.startWorkers(group);
    await call('sharding.move', { group, shard: 'eu', worker: 'w2' });
    expect(await call('sharding.findOwner', { group, key: 'eu' })).toMatchObject({
      shard: 'eu',
      owners: [{ instance: 'w2' }],
    });
    await expect(call('sharding.findOwner', { group, key: 'asia' })).rejects.toMatchObject({
      extras: { members: { reason: 'no-shard' } },
    });

    const { hash } = await call('sharding.plan', { group, without: ['w2'] });
    expect(await kindOf('sharding.apply', { group, hash: 'old', without: ['w2'] })).toBe('conflict');
    await call('sharding.apply', { group, hash, without: ['w2'] });
    expect((await call('sharding.status', { group })).workers).toMatchObject([{ shardCount: 2 }, { shardCount: 0 }]);
    expect(await kindOf('sharding.delete', { group })).toBe('conflict');

    await call('sharding.create', { group: 'shop-old', shards: 2 });
    await call('sharding.delete', { group: 'shop-old' });
    expect(await call('sharding.list')).toEqual({ groups: [group] });
    expect((await journal(group)).sort()).toEqual([
      'team: created the group',
      'team: drained worker w2',
      'team: moved shard eu to w2',
    ]);
  });

  it('resizes a semaphore', async () => {
    const { coordination } = stage.api('direct');
    const acquire = () =>
      stage.wait(coordination.acquire({ kind: 'semaphore', name: 'shop-imports', permits: 1, waitMs: 0 }));
    await acquire();
    await expect(acquire()).rejects.toMatchObject({ kind: 'held' });
    await call('coordination.resize', { name: 'shop-imports', permits: 2 });
    await acquire();
    expect((await get('semaphores/shop-imports')).holders).toHaveLength(2);
  });

  it('has left out no operation, and no gRPC method of one', () => {
    expect([...OPERATIONS.keys()].filter((name) => !called.has(name))).toEqual([]);
    expect(
      [...OPERATIONS].filter(([name, { grpc }]) => grpc !== undefined && GRPC_CALLS[name]?.method !== grpc),
    ).toEqual([]);
  });
});
