import type { Client } from '@corral/client';
import { ForeignSubscriberError, NotFoundError } from '@corral/live-config';
import { RolloutController } from '@corral/live-config/internal';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { testHost } from '@corral/serving/testing';
import { describe, expect, it, jest } from '@jest/globals';
import type { SessionlessSubscribers } from './sessionless-subscribers.js';

const ACKS = '/corral/config/shop/cart/acks';
const ROLLOUT = { stages: [{ select: { percent: 100 }, soakMs: 5000 }] };
const STREAM = { isStream: true, isResuming: true };
const processNamed = (instanceId: string) => ({ instanceId, labels: {}, incarnation: `run-${instanceId}` });
/** This is how Corral's own client subscribes. */
const beating = (instanceId: string) => ({
  ...processNamed(instanceId),
  request: STREAM,
  heartbeats: true,
  confirms: true,
});

async function open() {
  const stage = new ConfigStage();
  const operator = await stage.client();
  const store = stage.store(operator);
  await stage.publish(store, 'a: 1');
  const platform = async () => {
    const client = await stage.client();
    return { client, host: testHost(client) };
  };
  const [a, b] = [await platform(), await platform()];
  await stage.pass(1000);
  const present = async () => (await stage.run(store.subscribers(SCOPE))).map(({ instanceId }) => instanceId);
  return { stage, operator, a, b, platform, present };
}

function countRequests(client: Client, kinds: readonly (keyof Client)[]): () => number {
  const spies = kinds.map((kind) => jest.spyOn(client, kind as 'set'));
  return () => spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0);
}

/** Tries once a second, as a client does. */
async function reconnectWithNewToken(
  stage: ConfigStage,
  host: SessionlessSubscribers,
  triesMax: number,
): Promise<void> {
  const connect = () => stage.run(host.host(SCOPE, { ...beating('one'), owner: 'new' }));
  for (let tries = 1; tries < triesMax; tries += 1) {
    if (await connect().catch(() => undefined)) return;
    await stage.pass(1000);
  }
  await connect();
}

describe('the lease of a hosted subscriber', () => {
  it('moves from a failed platform without a write, and with far less than a request each', async () => {
    const { stage, a, b, present } = await open();
    const all = Array.from({ length: 200 }, (_, index) => beating(`p${index}`));
    const connect = async (host: SessionlessSubscribers, each: (typeof all)[0]) => {
      await host.host(SCOPE, each);
      await host.acknowledge(SCOPE, each, { release: 1, defaultsRelease: 0 });
    };
    await stage.run(Promise.all(all.map((each) => connect(a.host, each))));
    stage.ensemble.crash(a.client);
    await stage.run(b.host.host(SCOPE, beating('local')));
    const writes = countRequests(b.client, ['set', 'create', 'delete', 'multi']);
    const reads = countRequests(b.client, ['getOrUndefined', 'exists', 'children', 'multiRead', 'sync']);
    await stage.run(Promise.all(all.map((each) => connect(b.host, each))));
    expect(writes()).toBe(0);
    expect(reads()).toBeLessThan(all.length / 5);
    expect(await present()).toHaveLength(all.length + 1);
  });

  it('goes on by heartbeats at any platform, and ends without them although its stream is open', async () => {
    const { stage, operator, a, b, present } = await open();
    await stage.run(a.host.host(SCOPE, beating('one')));
    const version = async () => (await stage.run(operator.exists(`${ACKS}/:one`)))!.version;
    const before = await version();
    for (let beat = 0; beat < 30; beat += 1) {
      await stage.pass(5000);
      await stage.run(b.host.heartbeat(SCOPE, processNamed('one')));
    }
    expect(await version()).toBe(before);
    await stage.pass(41_000);
    expect(await present()).toEqual(['one']);
    await stage.pass(2000);
    expect(await present()).toEqual([]);
    await expect(stage.run(b.host.heartbeat(SCOPE, processNamed('one')))).rejects.toThrow(NotFoundError);
  });

  it('is saved by a heartbeat that reaches one platform just before the other would end it', async () => {
    const { stage, a, b, present } = await open();
    await stage.run(a.host.host(SCOPE, beating('late')));
    await stage.pass(41_000);
    await stage.run(b.host.heartbeat(SCOPE, processNamed('late')));
    await stage.pass(41_000);
    expect(await present()).toEqual(['late']);
    await stage.pass(2000);
    expect(await present()).toEqual([]);
  });

  it('is kept by an open stream without heartbeats, but not by one that the subscriber has left behind', async () => {
    const { stage, a, b, present } = await open();
    const plain = { ...processNamed('plain'), request: STREAM };
    await stage.run(a.host.host(SCOPE, plain));
    await stage.pass(120_000);
    expect(await present()).toEqual(['plain']);
    (await stage.run(b.host.host(SCOPE, plain))).end();
    await stage.pass(32_000);
    expect(await present()).toEqual([]);
  });

  it.each([true, false])(
    'ends a connection without heartbeats when another platform gives its name away (stream: %s)',
    async (isStream) => {
      const { stage, a, b, present } = await open();
      const first = { ...processNamed('one'), request: { isStream, isResuming: true } };
      const { lost } = await stage.run(a.host.host(SCOPE, first));
      await stage.run(a.host.acknowledge(SCOPE, first, { release: 1, defaultsRelease: 0 }));
      await stage.pass(1000);
      expect(lost.aborted).toBe(false);

      const second = await stage.run(b.host.host(SCOPE, { ...first, incarnation: 'second' }));
      await stage.pass(100);
      expect(lost.aborted).toBe(true);

      const again = await stage.run(a.host.host(SCOPE, first));
      await stage.pass(120_000);
      expect(await present()).toEqual(['one', 'one']);
      expect([again.lost.aborted, second.lost.aborted]).toEqual([false, false]);
    },
  );

  it('is renewed without a request where its stream is, but only while its record is unchanged', async () => {
    const { stage, operator, a, b, present } = await open();
    const one = { ...processNamed('one'), owner: 'team' };
    await stage.run(a.host.host(SCOPE, { ...beating('one'), ...one }));
    await stage.pass(1000);
    const reads = countRequests(a.client, ['getOrUndefined', 'multiRead', 'sync']);
    expect(a.host.renewFromMemory(SCOPE, one)).toBe(true);
    expect(reads()).toBe(0);
    for (let beat = 0; beat < 30; beat += 1) {
      await stage.pass(5000);
      expect(a.host.renewFromMemory(SCOPE, one)).toBe(true);
    }
    expect(await present()).toEqual(['one']);
    expect(a.host.renewFromMemory(SCOPE, { ...one, owner: 'other' })).toBe(false);
    expect(b.host.renewFromMemory(SCOPE, one)).toBe(false);

    await stage.run(operator.delete(`${ACKS}/:one`));
    await stage.pass(100);
    expect(a.host.renewFromMemory(SCOPE, one)).toBe(false);
  });

  it('ends after its platform has failed, also if no other was running then', async () => {
    const { stage, a, b, platform, present } = await open();
    await stage.run(a.host.host(SCOPE, beating('first')));
    stage.ensemble.crash(a.client);
    await stage.pass(30_000);
    expect(await present()).toEqual(['first']);
    await stage.pass(10_000);
    expect(await present()).toEqual([]);

    await stage.run(b.host.host(SCOPE, beating('second')));
    stage.ensemble.crash(b.client);
    await stage.pass(100_000);
    await platform();
    await stage.pass(29_000);
    expect(await present()).toEqual(['second']);
    await stage.pass(3000);
    expect(await present()).toEqual([]);
  });

  it('ends with the rollouts that it was in at its new platform, also if the old one has had its last heartbeat', async () => {
    const { stage, operator, a, b } = await open();
    (await stage.run(a.host.host(SCOPE, beating('moved')))).end();
    await stage.run(b.host.host(SCOPE, beating('moved')));
    await stage.publish(stage.store(operator), 'a: 2', { rollout: ROLLOUT });
    await stage.pass(5000);
    await stage.run(a.host.heartbeat(SCOPE, processNamed('moved')));
    await stage.pass(47_000);
    const { data } = await stage.run(operator.get('/corral/config/shop/cart/endings/:moved@run-moved'));
    expect(JSON.parse(String(data))).toMatchObject({ ending: 'lost', trials: ['own:2'], given: { release: 2 } });
  });

  it('passes to the new token of its process at any platform, but only once the old token has fallen silent', async () => {
    const { stage, a, b } = await open();
    await stage.run(a.host.host(SCOPE, { ...beating('one'), owner: 'old' }));
    const heartbeat = () => stage.run(a.host.heartbeat(SCOPE, { ...processNamed('one'), owner: 'new' }));
    await expect(heartbeat()).rejects.toThrow(ForeignSubscriberError);
    await expect(stage.run(b.host.host(SCOPE, { ...beating('one'), owner: 'new' }))).rejects.toThrow(
      ForeignSubscriberError,
    );
    await stage.pass(20_000);
    const stranger = { ...beating('one'), incarnation: 'another', owner: 'new' };
    await expect(stage.run(b.host.host(SCOPE, stranger))).rejects.toThrow(ForeignSubscriberError);
    await reconnectWithNewToken(stage, b.host, 2);
    await heartbeat();
  });

  it('lets its stream answer for a rollout after a late heartbeat was stored', async () => {
    const { stage, operator, a, b } = await open();
    await stage.run(a.host.host(SCOPE, { ...beating('late'), confirms: false }));
    await stage.pass(25_000);
    const store = stage.store(operator);
    new RolloutController(operator, store).start();
    await stage.run(b.host.heartbeat(SCOPE, processNamed('late')));
    await stage.publish(store, 'a: 2', { rollout: ROLLOUT });
    await stage.run(b.host.acknowledge(SCOPE, processNamed('late'), { release: 2, defaultsRelease: 0 }));
    await stage.pass(20_000);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 2 });
  });

  it.each([
    ['keeps running the release', false],
    ['has gone back to the release before', true],
  ])(
    'starts its soak time again after a failure that is over before the controller has looked, if it %s',
    async (_how, goesBack) => {
      const { stage, operator, a } = await open();
      const plain = { ...processNamed('plain'), request: STREAM };
      await stage.run(a.host.host(SCOPE, plain));
      const store = stage.store(operator);
      new RolloutController(operator, store).start();
      await stage.publish(store, 'a: 2', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 20_000 }] } });
      const say = (error?: string) =>
        stage.run(a.host.acknowledge(SCOPE, plain, { release: 2, defaultsRelease: 0, error }));
      await say();
      await stage.pass(15_500);
      if (goesBack) await stage.run(a.host.acknowledge(SCOPE, plain, { release: 1, defaultsRelease: 0 }));
      await say('its checks fail');
      await say();
      await stage.pass(15_000);
      expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 1, rollout: { release: 2 } });
      await stage.pass(10_000);
      expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 2 });
    },
  );

  it('keeps its soak time when it rejects, takes and leaves a release of the defaults', async () => {
    const { stage, operator, a } = await open();
    const plain = { ...processNamed('plain'), request: STREAM };
    await stage.run(a.host.host(SCOPE, plain));
    const store = stage.store(operator);
    new RolloutController(operator, store).start();
    await stage.publish(store, 'b: 1', { scope: { namespace: SCOPE.namespace } });
    await stage.publish(store, 'a: 2', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 20_000 }] } });
    const say = (defaultsRelease: number, error?: string) =>
      stage.run(a.host.acknowledge(SCOPE, plain, { release: 2, defaultsRelease, error }));
    await say(0);
    await stage.pass(15_500);
    await say(1, 'its disk is full');
    await say(1);
    await say(0);
    await stage.pass(10_000);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 2 });
  });

  it('ends at the platform that has heard it last, also after a third one has left', async () => {
    const { stage, operator, a, b, platform } = await open();
    const third = await platform();
    await stage.run(third.host.host(SCOPE, beating('other')));
    (await stage.run(a.host.host(SCOPE, beating('moved')))).end();
    await stage.pass(1000);
    const stream = await stage.run(b.host.host(SCOPE, beating('moved')));
    await stage.publish(stage.store(operator), 'a: 2', { rollout: ROLLOUT });
    await stage.pass(1000);
    stream.end();
    // The first platform learns of the departure later than the second.
    stage.ensemble.suspend(a.client);
    third.host.close();
    await stage.pass(100);
    stage.ensemble.resume(a.client);
    await stage.pass(47_000);
    const { data } = await stage.run(operator.get('/corral/config/shop/cart/endings/:moved@run-moved'));
    expect(JSON.parse(String(data))).toMatchObject({ trials: ['own:2'], given: { release: 2 } });
  });

  it('is not kept by a platform that keeps crashing before it serves', async () => {
    const { stage, a, platform, present } = await open();
    await stage.run(a.host.host(SCOPE, beating('dead')));
    for (let start = 0; start < 5; start += 1) {
      const { client } = await platform();
      await stage.pass(100);
      stage.ensemble.crash(client);
      await stage.pass(10_000);
    }
    expect(await present()).toEqual([]);
  });

  it('passes to a new token long before it would end, also if its platform has failed', async () => {
    const { stage, a, b, present } = await open();
    await stage.run(a.host.host(SCOPE, { ...beating('one'), owner: 'old' }));
    stage.ensemble.crash(a.client);
    await reconnectWithNewToken(stage, b.host, 18);
    expect(await present()).toEqual(['one']);
  });

  it.each([true, false])(
    'counts for a rollout after it has moved to a platform that has failed (acknowledged: %s)',
    async (hasAcknowledged) => {
      const { stage, operator, a, b } = await open();
      (await stage.run(a.host.host(SCOPE, beating('moved')))).end();
      await stage.run(b.host.host(SCOPE, beating('moved')));
      await stage.publish(stage.store(operator), 'a: 2', { rollout: ROLLOUT });
      if (hasAcknowledged)
        await stage.run(b.host.acknowledge(SCOPE, processNamed('moved'), { release: 2, defaultsRelease: 0 }));
      stage.ensemble.crash(b.client);
      await stage.pass(50_000);
      const { data } = await stage.run(operator.get('/corral/config/shop/cart/endings/:moved@run-moved'));
      expect(JSON.parse(String(data))).toMatchObject({ trials: ['own:2'], given: { release: 2 } });
    },
  );

  it('ends if it names a holder of an earlier release', async () => {
    const { stage, operator, a, b, platform, present } = await open();
    for (const { host } of [a, b]) host.close();
    await stage.run(operator.create(`${ACKS}/:old`, JSON.stringify({ hosting: { holder: 'abc', run: 'r' } })));
    expect(await present()).toEqual(['old']);
    await platform();
    await stage.pass(60_000);
    expect(await present()).toEqual([]);
  });
});
