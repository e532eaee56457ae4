import type { Client } from '@corral/client';
import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { RolloutSpec } from '../records/rollout-spec.js';
import type { GateVerdict } from '../records/rollout-state.js';
import { client, stage, store } from '../store-stage.fake.js';
import type { ConfigSubscription } from '../subscription/config-subscription.js';
import { ConflictError, NotFoundError, ParseError, RolloutActiveError } from '../values/errors.js';
import { type Gate, RolloutController } from './controller.js';

let verdict: GateVerdict;
let canary: ConfigSubscription;
let other: ConfigSubscription;

const rollout: RolloutSpec = {
  stages: [
    { name: 'canary', select: { labels: { tier: 'canary' } }, soakMs: 10_000, gate: 'healthy' },
    { name: 'all', select: { percent: 100 }, soakMs: 5000 },
  ],
};
const gates: Record<string, Gate> = { healthy: () => Promise.resolve(verdict) };
const controller = (on: Client, more = {}): RolloutController =>
  new RolloutController(on, stage.store(on), { gates, clock: stage.clock, ...more });
const seen = (): unknown[] => [canary.get('a'), other.get('a')];

beforeEach(async () => {
  verdict = 'pass';
  await stage.publish(store, 'a: 1\n');
  canary = stage.subscribe(await stage.client(), { instanceId: 'canary', labels: { tier: 'canary' } });
  other = stage.subscribe(await stage.client(), { instanceId: 'other' });
  await stage.pass(1000);
});

describe('a gradual release', () => {
  it('is not rolled back by a controller that has been replaced while it asked a gate', async () => {
    let answer: (verdict: Awaited<ReturnType<Gate>>) => void = () => undefined;
    const slow: Gate = () => new Promise((resolve) => (answer = resolve));
    const own = await stage.client();
    const replaced = controller(own, { gates: { healthy: slow } });
    replaced.start();
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.pass(3000);
    const election = '/corral/config/_controllers';
    const [candidate] = await stage.run(client.children(election));
    // The controller has decided, and its write is delayed until it has lost the election.
    const multi = own.multi.bind(own);
    own.multi = async (changes, options) => {
      own.multi = multi;
      await client.delete(`${election}/${candidate}`);
      return multi(changes, { ...options, signal: undefined });
    };
    answer({ failure: 'too many errors' });
    await stage.pass(500);
    expect(own.multi).toBe(multi);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ rollout: { stage: 0 } });
    await stage.runFor(100, replaced.stop());
  });

  it('reaches stage after stage, each after its soak time, and then is the release of all', async () => {
    const platform = controller(client);
    platform.start();
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.pass(8000);
    expect(seen()).toEqual([2, 1]);
    expect([canary.current.isCandidate, other.current.isCandidate]).toEqual([true, false]);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({
      release: 1,
      lastRelease: 2,
      rollout: { stage: 0, status: 'soaking' },
    });
    await stage.pass(4000);
    expect(seen()).toEqual([2, 2]);
    expect(await stage.run(store.rollouts())).toMatchObject([{ scope: SCOPE, rollout: { stage: 1 } }]);
    await stage.pass(6000);
    const status = await stage.run(store.status(SCOPE));
    expect(status).toMatchObject({ release: 2, lastRollout: { release: 2, outcome: 'completed' } });
    expect(status.rollout).toBeUndefined();
    expect(await stage.run(store.rollouts())).toEqual([]);
    await stage.run(platform.stop());
  });

  it('is rolled back by itself when its gate fails', async () => {
    controller(client).start();
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.pass(3000);
    expect(seen()).toEqual([2, 1]);
    verdict = 'fail';
    // The first ten seconds of a release are its warm-up.
    await stage.pass(7000);
    expect(seen()).toEqual([2, 1]);
    await stage.pass(2000);
    expect(seen()).toEqual([1, 1]);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({
      release: 1,
      lastRelease: 2,
      lastRollout: { release: 2, outcome: 'rolled-back', reason: 'gate healthy failed in stage 1 of 2' },
    });
    await stage.publish(store, 'a: 3\n');
    await stage.pass(1000);
    expect(seen()).toEqual([3, 3]);
    expect((await stage.run(store.history(SCOPE))).map(({ release, parent }) => [release, parent])).toEqual([
      [3, 1],
      [2, 1],
      [1, 0],
    ]);
  });

  it('goes no stage too far when an operator promotes the same stage twice', async () => {
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.run(store.promote(SCOPE, { release: 2, stage: 0 }));
    const again = stage.run(store.promote(SCOPE, { release: 2, stage: 0 }));
    await expect(again).rejects.toThrow('the gradual release of 2 is in its stage 1, counted from 0');
    await expect(again).rejects.toBeInstanceOf(ConflictError);
    await expect(stage.run(store.promote(SCOPE, { release: 1 }))).rejects.toThrow(ConflictError);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ rollout: { release: 2, stage: 1 } });
  });

  it('is promoted and given up by hand', async () => {
    await stage.publish(store, 'a: 2\n', { rollout });
    expect(await stage.run(store.promote(SCOPE))).toMatchObject({ rollout: { stage: 1 } });
    await stage.pass(1000);
    expect(seen()).toEqual([2, 2]);
    expect(await stage.run(store.abort(SCOPE, 'not today'))).toMatchObject({
      lastRollout: { outcome: 'aborted', reason: 'not today' },
    });
    await stage.pass(1000);
    expect(seen()).toEqual([1, 1]);
    await expect(stage.run(store.promote(SCOPE))).rejects.toThrow(NotFoundError);
  });

  it('stands in the way of the next release until it has ended', async () => {
    await stage.publish(store, 'a: 2\n', { rollout });
    await expect(stage.publish(store, 'a: 3\n')).rejects.toThrow(RolloutActiveError);
    await expect(stage.run(store.rollback(SCOPE, 0))).rejects.toThrow(
      'release 2 is being rolled out: promote or abort it first',
    );
    const changes = [{ name: 'main', format: 'yaml', content: 'a: 3\n' }] as const;
    expect(await stage.run(store.check({ scope: SCOPE, changes }))).toMatchObject({ release: 3, parent: 1 });
    const broken = [{ ...changes[0], content: 'a: [' }];
    await expect(stage.run(store.check({ scope: SCOPE, changes: broken }))).rejects.toThrow(ParseError);
  });

  it('is waited for only by those whom it has reached', async () => {
    const publish = store.publish(
      { scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content: 'a: 2\n' }], rollout },
      { wait: { share: 1, timeoutMs: 5000 } },
    );
    expect((await stage.runFor(1000, publish)).acknowledgement).toMatchObject({
      subscribers: 1,
      acknowledged: 1,
      reached: true,
    });
  });
});

describe('platforms', () => {
  it('let one of them act, and another goes on where a dead one stopped', async () => {
    const [one, two] = await Promise.all([stage.client(), stage.client()]);
    const first = controller(one);
    const second = controller(two);
    first.start();
    await stage.pass(100);
    second.start();
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.pass(5000);
    expect([first.isActive, second.isActive]).toEqual([true, false]);
    // The first controller is cut off for good, so its session expires, and its claim with it.
    stage.ensemble.cut(one);
    await stage.pass(20_000);
    expect(second.isActive).toBe(true);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 2, lastRollout: { outcome: 'completed' } });
  });

  it('count no outage towards the timeout of a stage, even if the same one acts afterwards', async () => {
    const own = await stage.client();
    controller(own).start();
    verdict = 'unknown';
    const stages = [{ ...rollout.stages[0]!, gateTimeoutMs: 20_000 }];
    await stage.publish(store, 'a: 2\n', { rollout: { stages } });
    await stage.pass(3000);
    stage.ensemble.cut(own);
    await stage.pass(60_000);
    stage.ensemble.heal(own);
    await stage.pass(15_000);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ rollout: { stage: 0 } });
    verdict = 'pass';
    await stage.pass(15_000);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ lastRollout: { outcome: 'completed' } });
  });

  it('that were held up change nothing that has moved on', async () => {
    let answer: (verdict: Awaited<ReturnType<Gate>>) => void = () => undefined;
    const slow: Gate = () => new Promise((resolve) => (answer = resolve));
    controller(client, { gates: { healthy: slow }, intervalMs: 100 }).start();
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.pass(1000);
    // An operator promotes the release while the controller waits for the gate.
    await stage.run(store.promote(SCOPE));
    answer('fail');
    await stage.pass(200);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ rollout: { release: 2, stage: 1 } });
  });

  it('take a gate that throws, or that is unknown, for undecided', async () => {
    const warnings: string[] = [];
    const broken: Gate = () => Promise.reject(new Error('no metrics'));
    controller(client, {
      gates: { healthy: broken },
      logger: (_level: string, message: string) => void warnings.push(message),
    }).start();
    await stage.publish(store, 'a: 2\n', { rollout });
    await stage.pass(60_000);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ rollout: { stage: 0 } });
    expect(warnings).toContain('failed to evaluate gate');
    await stage.pass(600_000);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ lastRollout: { outcome: 'rolled-back' } });
  });
});
