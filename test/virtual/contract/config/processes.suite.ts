/** These tests show how a rollout handles processes that crash, leave, restart or are cut off, judged by what the other processes run. */
import { directApi, remoteApi } from '@corral/api';
import { silentLogger } from '@corral/primitives';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { createHash } from 'node:crypto';
import { TwoPlatforms } from '../support/two-platforms.js';

const NAMESPACE = '/v1/config/namespaces/shop';
const CART = `${NAMESPACE}/applications/cart`;
const SOAK_MS = 20_000;
const BY_LABEL = { select: { labels: { track: 'canary' } }, soakMs: SOAK_MS, gate: 'applied' };
const BY_PERCENT = { ...BY_LABEL, select: { percent: 1 } };
const CANARY = { track: 'canary' };
/** Longer than a session timeout and the time to live together. */
const LOST_MS = 80_000;

/** Names in the order in which release 2 reaches them, none of them within 1 %. */
const bucketOf = (id: string) => createHash('sha256').update(`2:${id}`).digest().readUInt32BE(0) / 2 ** 32;
const NAMES = Array.from({ length: 12 }, (_, i) => `p-${i}`)
  .filter((id) => bucketOf(id) > 0.01)
  .sort((a, b) => bucketOf(a) - bucketOf(b));

function fleetOf(two: TwoPlatforms) {
  const publish = async (limit: number, stage?: object, application = 'cart') =>
    (
      await two.apis[1].send('POST', `${NAMESPACE}/applications/${application}/releases`, {
        changes: [{ name: 'main', format: 'yaml', content: `limit: ${limit}` }],
        ...(stage && { rollout: { stages: [stage] } }),
      })
    ).body as { release: { staged?: boolean }; strategySkipped?: unknown };
  const outcome = async (application = 'cart') => {
    const { lastRollout, rollout } = (await two.apis[1].get(`${NAMESPACE}/applications/${application}/status`)).body;
    return rollout ? String(rollout.status) : `${lastRollout.outcome}: ${lastRollout.reason}`;
  };
  const listed = async () =>
    (await two.apis[1].get(`${CART}/subscribers`)).body as Record<
      'ended' | 'subscribers',
      { instanceId: string; incarnation: string; failed?: object }[]
    >;
  const requireCanary = () =>
    two.as('root').send('PUT', `${NAMESPACE}/policy`, {
      strategies: { canary: { stages: [BY_LABEL] } },
      requiredStrategy: 'canary',
      requireApproval: false,
    });

  async function start(
    way: 'direct' | 'remote',
    instanceId: string,
    { application = 'cart', wallClockOffsetMs = 0, rejects = 100, labels = {} } = {},
  ) {
    const { stage } = two;
    const host = stage.cluster.host({ wallClockOffsetMs });
    const client = way === 'direct' ? stage.cluster.client({}, host) : undefined;
    const urls = two.platforms.map(({ url }) => url);
    const api = client ? directApi(client) : remoteApi(stage.platformClient({ urls, token: 'team' }, host), host);
    const seen: unknown[] = [];
    const state = { rejects };
    const subscribing = api.config.subscribe(`shop/${application}`, {
      instanceId,
      labels,
      host: 'web-7',
      logger: silentLogger,
      validate: ({ get }) => {
        if (get('limit') === state.rejects) throw new Error('too high');
      },
      apply: async ({ get }) => void seen.push(get('limit')),
    });
    const handle = await stage.wait(stage.cluster.hold(subscribing));
    await stage.wait(handle.started());
    await stage.sleep(500);
    return { client, handle, host, seen, state, crash: () => stage.cluster.crash(host) };
  }
  return { listed, outcome, publish, requireCanary, start };
}

describe.each(['direct', 'remote'] as const)('a process that subscribes (%s)', (way) => {
  const two = new TwoPlatforms();
  const { listed, outcome, publish, requireCanary, ...fleet } = fleetOf(two);
  const start = (name: string, options = {}) => fleet.start(way, name, options);
  const sleep = (ms: number) => two.stage.sleep(ms);

  beforeEach(() => publish(1));

  it('is listed with its incarnation, and afterwards with how it ended', async () => {
    const [leaving, crashing, restarting] = [await start('a'), await start('b'), await start('c')];
    const before = (await listed()).subscribers;
    await two.stage.wait(leaving.handle.close());
    crashing.crash();
    restarting.crash();
    await start('c');
    await sleep(LOST_MS);
    const { ended, subscribers } = await listed();
    const endingOf = ({ incarnation }: { incarnation: string }) =>
      ended.find((one: { incarnation: string }) => one.incarnation === incarnation);
    const byName = (name: string) => before.find(({ instanceId }) => instanceId === name)!;
    expect(['a', 'b', 'c'].map(byName).map(endingOf)).toMatchObject([
      { instanceId: 'a', ending: 'left', host: 'web-7' },
      { instanceId: 'b', ending: 'lost' },
      { instanceId: 'c', ending: 'replaced' },
    ]);
    expect(subscribers).toMatchObject([{ instanceId: 'c', release: 1, host: 'web-7' }]);
  });

  it('fails the stage when it is lost, also beside a canary that survives', async () => {
    const [first, second] = [await start('a', { labels: CANARY }), await start('b', { labels: CANARY })];
    const other = await start('c');
    await publish(2, { ...BY_LABEL, gate: undefined });
    await sleep(SOAK_MS - 2000);
    first.crash();
    await sleep(LOST_MS);
    expect([await outcome(), second.seen, other.seen]).toEqual([
      'rolled-back: a was lost in stage 1 of 1',
      [1, 2, 1],
      [1],
    ]);
  });

  it('fails the stage when it is restarted after a crash', async () => {
    const [canary, other] = [await start('a', { labels: CANARY }), await start('b')];
    await publish(2, BY_LABEL);
    await sleep(5000);
    canary.crash();
    await start('a', { labels: CANARY });
    await sleep(3000);
    expect([await outcome(), other.seen]).toEqual([expect.stringMatching(/^rolled-back: a .*abruptly/), [1]]);
  });

  it('fails the stage when it ends because it has failed', async () => {
    const [canary, other] = [await start(NAMES[0]!), await start(NAMES[1]!)];
    await publish(2, BY_PERCENT);
    await sleep(5000);
    await two.stage.wait(canary.handle.close({ isFailure: true }));
    await sleep(3000);
    expect([await outcome(), other.seen]).toEqual([expect.stringContaining('was lost'), [1]]);
  });

  it('fails a stage without a gate when it finds the release harmful, also beside a canary that survives', async () => {
    const [first] = [await start('a', { labels: CANARY }), await start('b', { labels: CANARY })];
    const other = await start('c');
    await publish(2, { ...BY_LABEL, gate: undefined });
    await sleep(5000);
    await two.stage.wait(first.handle.rejectCandidate('the program exited'));
    await sleep(LOST_MS);
    expect([await outcome(), other.seen]).toEqual([expect.stringContaining('a rejected it'), [1]]);
  });

  it('is not blamed on a release that it never got', async () => {
    const [dead, other] = [await start(NAMES[0]!), await start(NAMES[1]!)];
    dead.crash();
    await sleep(3000);
    await publish(2, BY_PERCENT);
    await sleep(LOST_MS + SOAK_MS);
    expect([await outcome(), other.seen]).toEqual(['completed: all stages passed', [1, 2]]);
  });

  it('gets a successor when it leaves, which needs the whole soak time', async () => {
    const [canary, successor, other] = [await start(NAMES[0]!), await start(NAMES[1]!), await start(NAMES[2]!)];
    await publish(2, { ...BY_PERCENT, gateTimeoutMs: 5000 });
    await sleep(SOAK_MS - 2000);
    // A program may close its client and not its subscription.
    await two.stage.wait((canary.client ?? canary.handle).close());
    await sleep(SOAK_MS - 500);
    expect([successor.seen, other.seen]).toEqual([[1, 2], [1]]);
    await sleep(5000);
    expect([await outcome(), other.seen]).toEqual(['completed: all stages passed', [1, 2]]);
  });

  it('gets a successor when a scale-in takes all canaries at once', async () => {
    // Without a peer that stays, the group would vanish with its canaries, and no departure would be counted.
    await start('peer');
    const canaries = [];
    for (const name of ['a', 'b', 'c', 'd']) canaries.push(await start(name, { labels: CANARY }));
    await publish(2, BY_LABEL);
    await sleep(4000);
    await two.stage.wait(Promise.all(canaries.map(({ handle }) => handle.close())));
    await sleep(3000);
    await start('e', { labels: CANARY });
    await sleep(SOAK_MS + 5000);
    expect(await outcome()).toBe('completed: all stages passed');
  });

  it('fails the stage when the successor of such a scale-in leaves too', async () => {
    // Without a peer that stays, the group would vanish with its canaries, and no departure would be counted.
    await start('peer');
    const canaries = [];
    for (const name of ['a', 'b', 'c', 'd']) canaries.push(await start(name, { labels: CANARY }));
    await publish(2, BY_LABEL);
    await sleep(4000);
    await two.stage.wait(Promise.all(canaries.map(({ handle }) => handle.close())));
    await sleep(3000);
    const successor = await start('e', { labels: CANARY });
    await sleep(3000);
    await two.stage.wait(successor.handle.close());
    await sleep(3000);
    expect(await outcome()).toContain('5 canaries left');
  });

  it('gets at most three successors', async () => {
    const all = [];
    for (const name of NAMES.slice(0, 5)) all.push(await start(name));
    await publish(2, BY_PERCENT);
    for (const { handle } of all.slice(0, 4)) await sleep(4000).then(() => two.stage.wait(handle.close()));
    await sleep(3000);
    expect([await outcome(), all[4]!.seen]).toEqual([expect.stringContaining('4 canaries left'), [1]]);
  });

  it('fails the stage when it restarts in a loop, however gracefully', async () => {
    let canary = await start('a', { labels: CANARY });
    await publish(2, BY_LABEL);
    for (let i = 0; i < 3; i += 1) {
      await sleep(4000);
      await two.stage.wait(canary.handle.close());
      canary = await start('a', { labels: CANARY });
    }
    await sleep(2000);
    expect(await outcome()).toBe('rolled-back: a restarts in a loop in stage 1 of 1');
  });

  it('soaks only while it passes its checks', async () => {
    const [canary, other] = [await start('a', { labels: CANARY }), await start('b')];
    await publish(2, BY_LABEL);
    await sleep(SOAK_MS - 2000);
    canary.handle.setHealthy(false);
    await sleep(10_000);
    canary.handle.setHealthy(true);
    await sleep(SOAK_MS - 500);
    expect(other.seen).toEqual([1]);
    await sleep(4000);
    expect(other.seen).toEqual([1, 2]);
  });

  it.each([-1_200_000, 1_200_000])(
    'soaks for the soak time when the clocks differ by %i ms',
    async (wallClockOffsetMs) => {
      const [, other] = [await start('a', { labels: CANARY, wallClockOffsetMs }), await start('b')];
      const publisher = directApi(two.stage.cluster.client({}, two.stage.cluster.host({ wallClockOffsetMs })));
      const changes = [{ name: 'main', format: 'yaml', content: 'limit: 2' }] as const;
      await two.stage.wait(
        publisher.config.publish({ namespace: 'shop', application: 'cart', changes, rollout: { stages: [BY_LABEL] } }),
      );
      await sleep(SOAK_MS - 500);
      expect(other.seen).toEqual([1]);
      await sleep(4000);
      expect(other.seen).toEqual([1, 2]);
    },
  );

  it('keeps what it runs and rejects, and a required strategy in force, while its platforms are dead', async () => {
    const other = await start('b');
    await publish(100);
    await requireCanary();
    await sleep(2000);
    two.stage.cluster.cutOff(other.host);
    for (const platform of two.platforms) await platform.restart();
    await sleep(5000);
    expect((await listed()).subscribers).toMatchObject([{ release: 1, failed: { release: 2, error: 'too high' } }]);
    expect((await publish(3)).release.staged).toBe(true);
    two.stage.cluster.heal(other.host);
    await sleep(LOST_MS);
    expect([other.seen, (await listed()).subscribers.length]).toEqual([[1], 1]);
  });

  it('is lost in the end if its platform has died with it', async () => {
    const process = await start('a');
    process.crash();
    for (const platform of two.platforms) await platform.restart();
    await requireCanary();
    await sleep(LOST_MS);
    expect(await listed()).toMatchObject({ subscribers: [], ended: [{ instanceId: 'a', ending: 'lost' }] });
    expect((await publish(2)).strategySkipped).toBe('no process of shop/cart is present');
  });

  it.each([BY_PERCENT, BY_LABEL])(
    'tries a change of the defaults in its application, whatever %j selects',
    async (stage) => {
      await publish(1, undefined, '_defaults');
      const [, bystander] = [
        await start(NAMES[0]!, { application: 'web', labels: CANARY }),
        await start(NAMES[1]!, { application: 'web' }),
      ];
      await start(NAMES[2]!, { application: 'api', rejects: 2 });
      await publish(2, stage, '_defaults');
      await sleep(3000);
      expect([await outcome('_defaults'), bystander.seen]).toEqual([
        expect.stringContaining(`${NAMES[2]} rejected it`),
        [1],
      ]);
    },
  );

  it('answers a preflight, and applies nothing', async () => {
    const [accepting] = [await start('a', { rejects: 0 }), await start('b')];
    const changes = [{ name: 'main', format: 'yaml', content: 'limit: 100' }];
    const { body } = await two.apis[1].send('POST', `${CART}/preflight`, { changes });
    expect(body).toMatchObject({
      accepted: [{ instanceId: 'a' }],
      rejected: [{ instanceId: 'b', error: 'too high' }],
      unknown: [],
    });
    expect([accepting.seen, (await listed()).subscribers.map(({ failed }: { failed?: object }) => failed)]).toEqual([
      [1],
      [undefined, undefined],
    ]);
  });

  it('tries a rejected release again when it is told to', async () => {
    const { handle, seen, state } = await start('a');
    await publish(100);
    await sleep(2000);
    state.rejects = 0;
    handle.retry();
    await sleep(2000);
    expect([seen, (await listed()).subscribers[0]!.failed]).toEqual([[1, 100], undefined]);
  });
});

describe('a plain client of a platform', () => {
  const two = new TwoPlatforms();
  const { listed, outcome, publish, start } = fleetOf(two);
  const sleep = (ms: number) => two.stage.sleep(ms);
  const QUERY = 'acknowledge=true&instance=php-1&labels=track:canary';
  const acknowledge = (revision: unknown, more = {}) =>
    two.apis[0].send('POST', `${CART}/subscribers/php-1/acknowledgement`, { revision, ...more });
  async function watch(query = '', headers = {}) {
    const events = await two.apis[0].events(`${CART}/watch?${QUERY}${query}`, headers);
    return { close: () => events.close(), apply: async () => acknowledge((await events.next())?.id) };
  }

  beforeEach(() => publish(1));

  it.each([
    ['polls again', true, 'completed'],
    ['vanishes during its last poll', false, 'rolled-back'],
  ])('vouches for a candidate only with a new request, if it %s', async (_what, isAlive, expected) => {
    const poll = async (index: string) =>
      (await two.apis[0].get(`${CART}/effective?${QUERY}&index=${index}&wait=120s`)).body?.revision as string;
    await acknowledge(await poll('0.0'));
    await publish(2, { select: { labels: { track: 'canary' } }, soakMs: 5000, gateTimeoutMs: 60_000 });
    await acknowledge(await poll('1.0'));
    await poll('2.0');
    if (isAlive) await two.apis[0].get(`${CART}/effective?${QUERY}&index=2.0&wait=1s`);
    await sleep(40_000);
    expect(await outcome()).toContain(isAlive ? expected : 'soaking');
    await sleep(30_000);
    expect(await outcome()).toContain(expected);
  });

  it.each([
    ['opens its stream again', true, 'completed'],
    ['has vanished behind its open stream', false, 'rolled-back'],
  ])(
    'that has promised heartbeats passes a stage only with a new request, if it %s',
    async (_what, isAlive, expected) => {
      const query = '&incarnation=a1&heartbeats=true';
      const say = (revision: string) => acknowledge(revision, { incarnation: 'a1' });
      await watch(query);
      await say('1.0');
      await publish(2, { ...BY_LABEL, soakMs: 5000, gateTimeoutMs: 60_000 });
      await say('2.0');
      await sleep(12_000);
      expect(await outcome()).toBe('soaking');
      if (isAlive) await watch(query, { 'last-event-id': '2.0' });
      await sleep(isAlive ? 5000 : LOST_MS);
      expect(await outcome()).toContain(expected);
    },
  );

  it('begins its soak time again if it has restarted while its platform had no ensemble', async () => {
    const former = await watch();
    await former.apply();
    await publish(2, { ...BY_LABEL, gateTimeoutMs: 60_000 });
    await former.apply();
    await sleep(8000);
    await two.stage.killEnsemble();
    former.close();
    const successor = await watch();
    await two.stage.restartEnsemble();
    await sleep(4000);
    successor.close();
    await watch('', { 'last-event-id': '2.0' });
    await acknowledge('2.0');
    await sleep(SOAK_MS - 3000);
    expect(await outcome()).toBe('soaking');
    await sleep(8000);
    expect(await outcome()).toContain('completed');
  });

  it('is not set back by an acknowledgement that it has given up, and that arrives late', async () => {
    const stream = await watch();
    await stream.apply();
    const [, slow] = two.platforms;
    const client = two.stage.platformClient({ urls: [slow.url], token: 'team' });
    slow.freeze();
    const late = client.request(
      'post',
      '/v1/config/namespaces/{namespace}/applications/{application}/subscribers/{instance}/acknowledgement',
      {
        path: { namespace: 'shop', application: 'cart', instance: 'php-1' },
        body: { revision: '1.0' },
        signal: two.stage.clock.timeout(1000),
      },
    );
    await expect(two.stage.wait(late)).rejects.toThrow();
    await acknowledge('1.0', { error: 'the checks fail' });
    slow.resume();
    await sleep(1000);
    expect((await listed()).subscribers).toMatchObject([{ failed: { error: 'the checks fail' } }]);
  });

  it('does not pass a stage with what it acknowledged before it died', async () => {
    const [stream, other] = [await watch(), await start('remote', 'b')];
    await stream.apply();
    await publish(2, { ...BY_LABEL, gateTimeoutMs: 60_000 });
    await stream.apply();
    await sleep(SOAK_MS - 2000);
    stream.close();
    await sleep(LOST_MS);
    expect([await outcome(), other.seen]).toEqual([expect.stringContaining('rolled-back'), [1]]);
  });

  it.each([
    ['from zero after a restart', {}, 2 * SOAK_MS - 5000],
    ['on after a reconnection', { 'Last-Event-ID': '2.0' }, SOAK_MS],
  ])('soaks %s', async (_, headers, passesAtMs) => {
    const other = await start('remote', 'b');
    await publish(2, BY_LABEL);
    const first = await watch();
    await first.apply();
    await sleep(SOAK_MS - 5000);
    first.close();
    await watch('', headers);
    await acknowledge('2.0');
    await sleep(passesAtMs - (SOAK_MS - 5000) - 500);
    expect(other.seen).toEqual([1]);
    await sleep(6000);
    expect(other.seen).toEqual([1, 2]);
  });

  it('causes no write by polling or by repeating an acknowledgement', async () => {
    const poll = () => two.apis[0].get(`${CART}/effective?${QUERY}&index=1.0&wait=20s`);
    await poll();
    await acknowledge('1.0');
    const before = await two.stage.everything('/corral/config');
    for (let i = 0; i < 4; i += 1) await poll().then(() => acknowledge('1.0'));
    expect(await two.stage.everything('/corral/config')).toEqual(before);
    expect((await listed()).subscribers).toMatchObject([{ release: 1 }]);
  });

  it('is sent its release again when it polls after its time to live', async () => {
    await two.apis[0].get(`${CART}/effective?${QUERY}`);
    await acknowledge('1.0');
    await sleep(LOST_MS);
    const poll = () => two.timeOf(two.apis[1].get(`${CART}/effective?${QUERY}&index=1.0&wait=5s`));
    expect([await poll(), await poll()]).toEqual([0, 5000]);
  });

  it('cannot speak or leave for its successor, or for another token', async () => {
    await watch('&incarnation=one');
    await watch('&incarnation=two');
    const leave = (token: string, incarnation: string) =>
      two.as(token, 1).send('DELETE', `${CART}/subscribers/php-1?incarnation=${incarnation}`);
    const answers = [
      await acknowledge('1.0', { incarnation: 'one' }),
      await leave('team', 'one'),
      await leave('colleague', 'two'),
    ];
    expect(answers.map(({ status }) => status)).toEqual([404, 204, 403]);
    expect((await listed()).subscribers).toMatchObject([{ incarnation: 'two', release: 0 }]);
    await leave('team', 'two');
    expect(await listed()).toMatchObject({ subscribers: [], ended: [{ ending: 'left' }, { ending: 'replaced' }] });
  });

  it('may return with another token once its stream has ended', async () => {
    const stream = await watch();
    await expect(two.as('colleague').events(`${CART}/watch?${QUERY}`)).rejects.toThrow('403');
    stream.close();
    await sleep(1000);
    await two.as('colleague').events(`${CART}/watch?${QUERY}`);
    expect((await listed()).subscribers).toMatchObject([{ owner: expect.stringContaining('colleague') }]);
  });

  it('leaves over gRPC by closing its side of the stream, and is lost if it crashes', async () => {
    const subscribe = async (instance: string) => {
      const host = two.stage.cluster.host();
      const api = two.stage.grpc(
        two.platforms[0].grpcAddress,
        'corral/config/v1/config.proto',
        'corral.config.v1.Config',
        'team',
        host,
      );
      const stream = api.duplex('Subscribe');
      stream.write({ target: { namespace: 'shop', application: 'cart', instance }, incarnation: 'one' });
      await stream.next();
      return { host, stream };
    };
    (await subscribe('a')).stream.end();
    two.stage.cluster.crash((await subscribe('b')).host);
    await sleep(LOST_MS);
    expect((await listed()).ended).toMatchObject([
      { instanceId: 'b', ending: 'lost' },
      { instanceId: 'a', ending: 'left' },
    ]);
  });
});
