import { MemoryCopy, SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { ReleaseRequest } from '../../records/types.js';
import { stage, store } from '../../store-stage.fake.js';
import type { SubscriptionOptions } from '../types.js';

const STAGED = { rollout: { stages: [{ select: { percent: 100 }, soakMs: 600_000 }] } };

/** An instance that fails on the state `bad`, and takes a minute for `slow` unless that is superseded. */
async function instance(options: SubscriptionOptions = {}) {
  const applied: number[] = [];
  const subscription = stage.subscribe(await stage.client(), {
    instanceId: 'a',
    apply: async ({ get, release }, superseded) => {
      if (get('state') === 'bad') throw new Error('crashed');
      if (get('state') === 'slow') {
        await new Promise<void>((resolve) => {
          stage.clock.after(60_000, resolve);
          superseded.addEventListener('abort', () => resolve());
        });
        superseded.throwIfAborted();
      }
      applied.push(release);
    },
    ...options,
  });
  await stage.pass(1000);
  return { applied, subscription };
}

async function release(state: string, more: Partial<ReleaseRequest> = {}): Promise<void> {
  await stage.publish(store, `state: ${state}`, more);
  await stage.pass(1000);
}

/** The release that it runs, and the one that it rejects. */
async function report(): Promise<unknown[]> {
  const [{ failed, release } = { release: undefined }] = await stage.run(store.subscribers(SCOPE));
  return failed ? [release, failed.release, failed.error] : [release];
}

beforeEach(() => release('good'));

describe('the option apply', () => {
  it('holds back the acknowledgement for longer than a handler may', async () => {
    const { subscription } = await instance();
    await release('slow');
    await stage.pass(50_000);
    expect([await report(), subscription.current.release]).toEqual([[1], 1]);
    await stage.pass(11_000);
    expect(await report()).toEqual([2]);
  });

  it('rejects with its own error, and is not called to restore', async () => {
    const { applied } = await instance();
    await release('bad');
    expect([await report(), applied]).toEqual([[1, 2, 'crashed'], [1]]);
  });

  it('may give up a release that is superseded', async () => {
    const { applied } = await instance();
    await release('slow');
    await release('better');
    expect([await report(), applied]).toEqual([[3], [1, 3]]);
  });

  it('does not acknowledge a first release that fails', async () => {
    await release('bad');
    const { subscription } = await instance();
    await expect(stage.run(subscription.started())).rejects.toThrow('release 2: crashed');
    expect(await report()).toEqual([0, 2, 'crashed']);
  });

  it('starts on the local copy instead of a release that fails', async () => {
    const localCopy = { store: new MemoryCopy() };
    await stage.run((await instance({ localCopy })).subscription.close());
    await release('bad');
    const { applied } = await instance({ localCopy });
    expect([await report(), applied]).toEqual([[1, 2, 'crashed'], [1]]);
  });

  it('starts on the stable release instead of a candidate that fails', async () => {
    await release('bad', STAGED);
    const { applied } = await instance();
    expect([await report(), applied]).toEqual([[1, 2, 'crashed'], [1]]);
  });

  it('lets a candidate be rejected after its acknowledgement, but not the stable release', async () => {
    const { applied, subscription } = await instance();
    await stage.runFor(1000, subscription.rejectCandidate('late'));
    expect(await report()).toEqual([1]);
    await release('fragile', STAGED);
    await stage.runFor(1000, subscription.rejectCandidate('late'));
    expect([await report(), applied]).toEqual([
      [1, 2, 'late'],
      [1, 2, 1],
    ]);
  });

  it('lets the next candidate be rejected too', async () => {
    const { subscription } = await instance();
    for (const [index, state] of ['fragile', 'brittle'].entries()) {
      await release(state, STAGED);
      await stage.runFor(1000, subscription.rejectCandidate(state));
      expect(await report()).toEqual([1, 2 + index, state]);
      await stage.run(store.abort(SCOPE, state));
    }
  });
});
