/** These tests show which subscribers decide a rollout, which ones a wait counts, and how a release that repairs an incident gets out. */
import { awaitRelease, remoteApi } from '@corral/api';
import { subscribe } from '@corral/live-config';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CART, NAMESPACE, type Replica, Replicas } from './replicas.js';

const SOAK_MS = 10_000;
/** No name in these tests falls within this share by its hash. */
const SMALL = { select: { percent: 0.01 }, soakMs: SOAK_MS, gate: 'applied', gateTimeoutMs: 20_000 };
const CANARY = { track: 'canary' };
const BY_LABEL = { ...SMALL, select: { labels: CANARY } };
const COMPLETED = 'completed: all stages passed';

const countOn = (limit: number, replicas: readonly Replica[]): number =>
  replicas.filter(({ seen }) => seen.includes(limit)).length;

describe.each(['direct', 'remote'] as const)('among processes that subscribe (%s)', (way) => {
  const two = new TwoPlatforms();
  const fleet = new Replicas(two, way);
  const sleep = (ms: number) => two.stage.sleep(ms);
  const drain = (id: string) =>
    two.apis[0].send('PATCH', `/v1/registry/services/shop-cart/instances/${id}/availability`, { status: 'DRAINING' });
  const startAll = async (names: string, traits = {}) => {
    const started: Replica[] = [];
    for (const name of names.split(' ')) started.push(await fleet.start(name, traits));
    return started;
  };

  beforeEach(() => fleet.publish(1));

  it('each effective configuration gets one canary, and a profile without documents is none', async () => {
    await fleet.publish(1, { profile: 'eu' });
    const eu = await startAll('eu-1 eu-2', { profiles: ['eu'] });
    const plain = [await fleet.start('a', { profiles: ['host-a'] }), await fleet.start('b', { profiles: ['host-b'] })];
    const changes = [undefined, 'eu'].map((profile) => ({
      name: 'main',
      profile,
      format: 'yaml',
      content: 'limit: 2',
    }));
    const request = { scopes: [{ application: 'cart', documents: changes }], rollout: { stages: [SMALL] } };
    const [{ groups }] = (await two.apis[0].send('POST', `${NAMESPACE}/plan`, request)).body.scopes;
    await two.apis[0].send('POST', `${CART}/releases`, { changes, rollout: request.rollout });
    await sleep(3000);
    expect([countOn(2, eu), countOn(2, plain)]).toEqual([1, 1]);
    const { canaries } = (await two.apis[0].get(`${CART}/status`)).body.rollout;
    expect(groups).toEqual([
      { application: 'cart', profiles: ['eu'], subscribers: 2, canaries: [canaries[0]], stage: 0, evidence: 'health' },
      { application: 'cart', profiles: [], subscribers: 2, canaries: [canaries[1]], stage: 0, evidence: 'health' },
    ]);
  });

  it('a profile that the labels leave out tries a release after the labelled canaries, and before its peers', async () => {
    await fleet.start('us', { labels: CANARY });
    const eu = await startAll('eu-1 eu-2', { profiles: ['eu'], crashesOn: 2 });
    await fleet.publish(2, { profile: 'eu', stage: { ...BY_LABEL, gateTimeoutMs: 60_000 } });
    await sleep(SOAK_MS - 1000);
    expect(countOn(2, eu)).toBe(0);
    await sleep(60_000);
    expect([await fleet.outcome(), countOn(2, eu)]).toEqual([expect.stringMatching(/eu-\d was lost/), 1]);
  });

  it('a stage keeps its size when the fleet grows', async () => {
    const first = await startAll('a b');
    await fleet.publish(2, { stage: { ...SMALL, soakMs: 600_000 } });
    const added = await startAll('c d e f g h i j k l');
    expect([countOn(2, first), countOn(2, added)]).toEqual([1, 0]);
  });

  it('the canary is a serving instance, and neither a drained one nor an unregistered copy', async () => {
    const idle = [...(await startAll('copy-1 copy-2 copy-3')), ...(await startAll('a b c', { registers: true }))];
    const serving = await fleet.start('d', { registers: true });
    for (const id of ['a', 'b', 'c']) expect((await drain(id)).status).toBeLessThan(300);
    await fleet.publish(2, { stage: SMALL });
    await sleep(3000);
    expect([countOn(2, idle), serving.seen]).toEqual([0, [1, 2]]);
  });

  it('a canary that is drained during its stage is replaced by another, which soaks in full', async () => {
    const replicas = await startAll('a b c', { registers: true });
    await fleet.publish(2, { stage: SMALL });
    await drain((await two.apis[0].get(`${CART}/status`)).body.rollout.canaries[0] as string);
    await sleep(2 * SOAK_MS - 1000);
    expect([await fleet.outcome(), countOn(2, replicas)]).toEqual(['soaking', 2]);
    await sleep(SOAK_MS);
    expect(await fleet.outcome()).toBe(COMPLETED);
  });

  it('a drained canary with the label passes no stage, and the reason says so', async () => {
    await fleet.start('a', { registers: true, labels: CANARY });
    const other = await fleet.start('b', { registers: true });
    await drain('a');
    await fleet.publish(2, { stage: BY_LABEL });
    await sleep(35_000);
    expect([await fleet.outcome(), other.seen]).toEqual([
      expect.stringContaining('a was not serving (it is drained'),
      [1],
    ]);
  });

  it('good defaults are not blamed for a bad release of the application', async () => {
    await fleet.start('a', { labels: CANARY, rejects: 2 });
    await fleet.publish(2, { stage: BY_LABEL, force: true } as object);
    const changes = [{ name: 'main', format: 'yaml', content: 'zone: eu' }];
    await two.apis[1].send('POST', `${NAMESPACE}/applications/_defaults/releases`, {
      changes,
      force: true,
      rollout: { stages: [BY_LABEL] },
    });
    await sleep(2 * SOAK_MS);
    expect([await fleet.outcome(), await fleet.outcome(`${NAMESPACE}/applications/_defaults`)]).toEqual([
      expect.stringContaining('a rejected it (too high)'),
      COMPLETED,
    ]);
  });

  describe('the gate requests', () => {
    const stage = { ...BY_LABEL, soakMs: 20_000, gate: 'requests' };
    /** Each replica serves 100 requests a second. Of those, `failed` returns how many fail on a value of `limit`. */
    async function serve(replicas: readonly Replica[], failed: (limit: unknown) => number): Promise<string> {
      for (const { handle } of replicas) for (let i = 0; i < 300; i += 1) handle.countRequest(i < 3);
      await fleet.publish(2, { stage });
      for (let second = 0; second < 45; second += 1) {
        await sleep(1000);
        for (const { handle, seen } of replicas)
          for (let i = 0; i < 100; i += 1) handle.countRequest(i < failed(seen.at(-1)));
      }
      return fleet.outcome();
    }
    const startTwo = async () => [await fleet.start('a', { labels: CANARY }), await fleet.start('b')];

    it('stops a release that makes requests fail, and shows both sides', async () => {
      const replicas = await startTwo();
      expect(await serve(replicas, (limit) => (limit === 2 ? 10 : 1))).toMatch(
        /gate requests failed \(.*; the canaries of cart failed 10.0 % of \d+ requests, the others 1.0 % of \d+ requests\)/,
      );
      expect(replicas[1]!.seen).toEqual([1]);
    });

    it('passes a harmless release while a dependency fails for all', async () => {
      expect(await serve(await startTwo(), () => 20)).toBe(COMPLETED);
    });

    it('compares a single replica with its own past', async () => {
      const outcome = await serve([await fleet.start('a', { labels: CANARY })], (limit) => (limit === 2 ? 10 : 1));
      expect(outcome).toContain('before the release 1.0 % of 300 requests');
    });

    it('is undecided without traffic, and says so', async () => {
      for (const { handle } of await startTwo()) handle.countRequest('served', 0);
      expect(await serve([], () => 0)).toContain('gate requests did not decide in time (cart has no traffic)');
    });
  });

  it('every wait counts those that the release has killed', async () => {
    await fleet.start('a');
    await startAll('b c d', { crashesOn: 2 });
    const { stage } = two;
    const { config } = remoteApi(
      stage.platformClient({ urls: [two.platforms[0].url], token: 'team' }),
      stage.cluster.host(),
    );
    const changes = [{ name: 'main', format: 'yaml', content: 'limit: 2' } as const];
    const answer = config.publish({ namespace: 'shop', application: 'cart', changes, wait: { timeoutMs: 60_000 } });
    const release = { namespace: 'shop', application: 'cart', release: 2 };
    const outcome = await stage.wait(awaitRelease(config, release, { clock: stage.cluster.host().clock }));
    const counts = { reached: false, acknowledged: 1, lostCount: 3 };
    expect([(await two.stage.wait(answer)).acknowledgement, outcome.acknowledgement]).toMatchObject([counts, counts]);
    expect(outcome.error).toMatch(/applied by 1 of 1 subscribers; \w, \w, \w ended abruptly/);
  });

  it('two live processes with one name are both shown, and the rejection of each counts', async () => {
    await fleet.start('a', { rejects: 2, platform: 0 });
    await fleet.start('a', { platform: 1 });
    await sleep(7000);
    expect(await fleet.names()).toEqual(['a', 'a']);
    const { acknowledgement } = await fleet.publish(2, { wait: {}, force: true } as object);
    expect(acknowledgement).toMatchObject({ reached: false, acknowledged: 1, failed: [{ instanceId: 'a' }] });
    await sleep(120_000);
    expect((await two.apis[0].get(`${CART}/subscribers`)).body).toMatchObject({ subscribers: [{}, {}], ended: [] });
  });

  it('only an admin removes a subscriber, and one that is alive returns', async () => {
    await fleet.start('a');
    const path = `${CART}/subscribers/a/revoke`;
    expect((await two.apis[0].send('POST', path)).status).toBe(403);
    expect((await two.as('root').send('POST', path)).body).toMatchObject({
      subscribers: [],
      ended: [{ ending: 'revoked' }],
    });
    // It learns of its removal with its next heartbeat, within 12 s.
    await sleep(15_000);
    expect(await fleet.names()).toEqual(['a']);
  });
});

describe('a subscriber of the library that crashes in a handler', () => {
  const two = new TwoPlatforms();
  const fleet = new Replicas(two, 'direct');

  it('counts against the release in a wait, although it has left no record', async () => {
    const { cluster } = two.stage;
    await fleet.publish(1);
    await fleet.start('a');
    const host = cluster.host();
    const subscription = await two.stage.wait(subscribe(cluster.client({}, host), 'shop/cart', { instanceId: 'b' }));
    subscription.onChange(() => cluster.crash(host));
    await two.stage.sleep(1000);
    const { acknowledgement } = await fleet.publish(2, { wait: { timeoutMs: 20_000 } });
    expect(acknowledgement).toMatchObject({ reached: false, acknowledged: 1, lost: ['b'] });
  });
});

describe('a watch that promises heartbeats', () => {
  const two = new TwoPlatforms();
  const fleet = new Replicas(two, 'remote');

  it.each([0, 1] as const)(
    'is present while platform %i gets them, and then lost although it is open',
    async (index) => {
      await fleet.publish(1);
      await two.apis[0].events(`${CART}/watch?acknowledge=true&instance=a&incarnation=k1&heartbeats=true`);
      for (let count = 0; count < 20; count += 1) {
        await two.stage.sleep(5000);
        expect((await two.apis[index].send('POST', `${CART}/subscribers/a/heartbeat?incarnation=k1`)).status).toBe(204);
      }
      await two.stage.sleep(25_000);
      expect(await fleet.names()).toEqual(['a']);
      await two.stage.sleep(22_000);
      expect((await two.apis[0].get(`${CART}/subscribers`)).body).toMatchObject({
        subscribers: [],
        ended: [{ ending: 'lost' }],
      });
    },
  );
});

describe('an emergency release', () => {
  const two = new TwoPlatforms();
  const fleet = new Replicas(two, 'remote');
  const changes = [{ name: 'main', format: 'yaml', content: 'limit: 3' }];
  const force = (token: string) =>
    two.as(token).send('POST', `${CART}/releases`, { changes, emergency: 'the database has moved' });
  const setPolicy = (rules: object) =>
    two.as('root').send('PUT', `${NAMESPACE}/policy`, {
      strategies: { canary: { stages: [BY_LABEL] } },
      requiredStrategy: 'canary',
      requireApproval: false,
      ...rules,
    });

  beforeEach(() => fleet.publish(1));

  it('skips the required strategy, aborts the rollout, and stands out in the timeline', async () => {
    const replica = await fleet.start('a');
    await setPolicy({});
    await fleet.publish(2);
    expect((await force('team')).body.release).toMatchObject({ release: 3, emergency: true });
    await two.stage.sleep(5000);
    expect([replica.seen, await fleet.outcome()]).toEqual([
      [1, 3],
      'aborted: emergency release: the database has moved',
    ]);
    const timeline = JSON.stringify((await two.as('root').get('/v1/events')).body);
    expect(timeline).toContain('EMERGENCY: Release 3 was published: the database has moved');
    expect(JSON.stringify((await two.as('root').get('/v1/changes')).body)).toContain(
      'forced release 3 in an emergency',
    );
  });

  it('is made over gRPC too', async () => {
    await setPolicy({});
    const grpc = two.stage.grpc(
      two.platforms[0].grpcAddress,
      'corral/config/v1/config.proto',
      'corral.config.v1.Config',
      'team',
    );
    const request = { namespace: 'shop', application: 'cart', changes, emergency: 'the database has moved' };
    await grpc.call('Publish', request);
    grpc.close();
    expect((await two.apis[0].get(`${CART}/releases`)).body.releases[0]).toMatchObject({ release: 2, emergency: true });
  });

  it.each([{ emergencyRequiresAdmin: true }, { requireApproval: true }])('is for admins under %j', async (rules) => {
    await setPolicy(rules);
    expect((await two.apis[0].get(`${NAMESPACE}/policy`)).body).toMatchObject(rules);
    expect([(await force('team')).status, (await force('root')).status]).toEqual([403, 201]);
    await setPolicy({});
    expect((await force('team')).status).toBe(201);
  });
});
