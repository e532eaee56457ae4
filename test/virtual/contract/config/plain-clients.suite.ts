/** These tests show how a rollout handles subscribers that speak HTTP or gRPC themselves, without Corral's library. */
import { beforeEach, describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';
import { BY_LABEL, CART, fleetOf, LOST_MS, SOAK_MS } from './subscriber-fleet.js';

describe('a plain client of a platform', () => {
  const two = new TwoPlatforms();
  const { listed, outcome, publish, start } = fleetOf(two);
  const sleep = (ms: number) => two.stage.sleep(ms);
  const QUERY = 'acknowledge=true&instance=php-1&labels=track:canary';
  const acknowledge = (revision: unknown, more = {}) =>
    two.apis[0].send('POST', `${CART}/subscribers/php-1/acknowledgement`, { revision, ...more });
  async function watch(query = '', headers = {}, platform = 0) {
    const events = await two.apis[platform]!.events(`${CART}/watch?${QUERY}${query}`, headers);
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

  it.each([
    ['that', 0, SOAK_MS - 3000],
    // Here the soak time begins when the ensemble is back, which is up to 4 s before the subscriber returns.
    ['another', 1, SOAK_MS - 7000],
  ])(
    'begins its soak time again if it has restarted while its platform had no ensemble, and returns to %s platform',
    async (_which, platform, soakingMs) => {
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
      await watch('', { 'last-event-id': '2.0' }, platform);
      await acknowledge('2.0');
      await sleep(soakingMs);
      expect(await outcome()).toBe('soaking');
      await sleep(8000);
      expect(await outcome()).toContain('completed');
    },
  );

  it('is not set back by a platform that learns of its restart, but gets the ensemble back only minutes later', async () => {
    await (await watch()).apply();
    const { cluster } = two.stage;
    const { host } = cluster.platforms[0]!;
    cluster.cutOff(host, 'ensemble');
    await sleep(15_000);
    (await watch()).close();
    await watch('', { 'last-event-id': '1.0' }, 1);
    await sleep(LOST_MS);
    await publish(2, { ...BY_LABEL, soakMs: 40_000, gateTimeoutMs: 10_000 });
    await two.apis[1].send('POST', `${CART}/subscribers/php-1/acknowledgement`, { revision: '2.0' });
    await sleep(20_000);
    cluster.heal(host);
    await sleep(26_000);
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
