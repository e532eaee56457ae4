/** These tests show how a rollout handles processes that crash, leave, restart or are cut off, judged by what the other processes run. */
import { directApi } from '@corral/api';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { createHash } from 'node:crypto';
import { TwoPlatforms } from '../support/two-platforms.js';
import { BY_LABEL, CANARY, CART, fleetOf, LOST_MS, SOAK_MS } from './subscriber-fleet.js';

const BY_PERCENT = { ...BY_LABEL, select: { percent: 1 } };

/** Names in the order in which release 2 reaches them, none of them within 1 %. */
const bucketOf = (id: string) => createHash('sha256').update(`2:${id}`).digest().readUInt32BE(0) / 2 ** 32;
const NAMES = Array.from({ length: 12 }, (_, i) => `p-${i}`)
  .filter((id) => bucketOf(id) > 0.01)
  .sort((a, b) => bucketOf(a) - bucketOf(b));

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

  it('fails the stage when three successors of such a scale-in leave too', async () => {
    // Without a peer that stays, the group would vanish with its canaries, and no departure would be counted.
    await start('peer');
    const canaries = [];
    for (const name of ['a', 'b', 'c', 'd']) canaries.push(await start(name, { labels: CANARY }));
    await publish(2, BY_LABEL);
    await sleep(4000);
    await two.stage.wait(Promise.all(canaries.map(({ handle }) => handle.close())));
    await sleep(3000);
    for (const name of ['e', 'f', 'g']) {
      const successor = await start(name, { labels: CANARY });
      await sleep(3000);
      await two.stage.wait(successor.handle.close());
      await sleep(3000);
    }
    expect(await outcome()).toContain('7 canaries left');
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

  it('does not hold up a release during a long first start', async () => {
    const { seen } = await start('a', { startMs: 25_000 });
    const changes = [{ name: 'main', format: 'yaml', content: 'limit: 2' }];
    expect((await two.apis[1].send('POST', `${CART}/releases`, { changes })).status).toBe(201);
    await sleep(30_000);
    expect([seen, (await listed()).subscribers]).toMatchObject([[1, 2], [{ instanceId: 'a', release: 2 }]]);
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
