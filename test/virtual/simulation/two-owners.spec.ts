/** Keys of workers that lose followers and connections, are stopped, restarted and drained, and of controllers that die in the middle of every step. */

import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Client } from '@corral/client';
import { KEYS, schedules, ShardRound } from './shards/shard-round.js';

const SEED = 13;
/** CORRAL_SIMULATION_SCHEDULES sets another number, for 1,000 of the simpler ones of locks. */
const SCHEDULE_COUNT = Math.ceil(Number(process.env['CORRAL_SIMULATION_SCHEDULES'] ?? 1000) * 0.08);
/** A deliberate fault is seen before. */
const FAULTY_SCHEDULES_MAX = 80;
const TIMEOUT_MS = 900_000;

/** What is wrong with a client whose shards end too late. */
const faults: Readonly<Record<string, (client: Client, round: ShardRound) => void>> = {
  'relies on a confirmation for two session timeouts': (client) => {
    const confirm = client.lifetime.confirm.bind(client.lifetime);
    client.lifetime.confirm = async () => (await confirm()) + client.sessionTimeoutMs;
  },
  'takes the answer of a follower for that of the leader': (client) => {
    client.lifetime.confirm = async () => {
      const sentMs = client.lifetime.timers.nowMs();
      await client.exists('/');
      return sentMs + client.sessionTimeoutMs;
    };
  },
  'takes its shards for those of a group that was divided anew': (client, round) => {
    const set = client.set.bind(client);
    client.set = (path, data, call) => set(path, String(data).replace(/"of":\d+/g, `"of":${round.shardCount}`), call);
  },
};

describe('a key', () => {
  it.each([
    ['is hashed', false, SCHEDULE_COUNT],
    ['is in a range that splits and merges', true, Math.ceil(SCHEDULE_COUNT / 4)],
  ])(
    'that %s never has two owners, and has one in the end',
    async (_, hasRanges, numRuns) => {
      let acquisitions = 0;
      const property = fc.asyncProperty(schedules, async (incidents) => {
        const round = await ShardRound.open({ hasRanges });
        await round.play(incidents);
        const owned = await round.recover();
        await round.close();
        acquisitions += round.acquisitions;
        expect(round.violations).toEqual([]);
        expect(owned).toEqual(KEYS);
      });
      await fc.assert(property, { numRuns, seed: SEED });
      expect(acquisitions).toBeGreaterThan(5 * numRuns);
    },
    TIMEOUT_MS,
  );

  it.each(Object.entries(faults))(
    'is seen to have two when a client %s',
    async (_, sabotage) => {
      const property = fc.asyncProperty(schedules, async (incidents) => {
        const round = await ShardRound.open({ sabotage });
        await round.play(incidents);
        expect(round.violations).toEqual([]);
      });
      const { failed } = await fc.check(property, { numRuns: FAULTY_SCHEDULES_MAX, seed: SEED, endOnFailure: true });
      expect(failed).toBe(true);
    },
    TIMEOUT_MS,
  );

  it(
    'has one owner after a controller has died in the middle of any step',
    async () => {
      for (let step = 1; ; step += 1) {
        const round = await ShardRound.open({ deadlyWrite: step });
        await round.play([
          { kind: 'drain', worker: 2, passMs: 500 },
          { kind: 'undrain', worker: 2, passMs: 500 },
          { kind: 'divide anew', worker: 1, passMs: 500 },
        ]);
        const isOver = round.writeCount < step;
        const owned = await round.recover();
        await round.close();
        expect([step, round.violations, owned]).toEqual([step, [], KEYS]);
        if (isOver) break;
      }
    },
    TIMEOUT_MS,
  );
});
