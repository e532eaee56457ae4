/** A lock that goes round among processes that lose followers and connections, are stopped, and have their wall clocks stepped. */

import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Client } from '@corral/client';
import { LockRound, schedules } from './grants/lock-round.js';

const SEED = 12;
/** CORRAL_SIMULATION_SCHEDULES sets another number. */
const SCHEDULE_COUNT = Number(process.env['CORRAL_SIMULATION_SCHEDULES'] ?? 1000);
/** A deliberate fault is seen before. */
const FAULTY_SCHEDULES_MAX = 1000;
const TIMEOUT_MS = 600_000;

/** What is wrong with a client whose holders stop too late. */
const faults: Readonly<Record<string, (client: Client) => void>> = {
  'takes the answer of a follower for that of the leader': (client) => {
    client.lifetime.confirm = async () => {
      const sentMs = client.lifetime.timers.nowMs();
      await client.exists('/');
      return sentMs + client.sessionTimeoutMs;
    };
  },
  'relies on a confirmation for two session timeouts': (client) => {
    const confirm = client.lifetime.confirm.bind(client.lifetime);
    client.lifetime.confirm = async () => (await confirm()) + client.sessionTimeoutMs;
  },
};

describe('a lock', () => {
  it(
    `never has two holders, in ${SCHEDULE_COUNT} schedules`,
    async () => {
      let grantCount = 0;
      const property = fc.asyncProperty(schedules, async (incidents) => {
        const round = await LockRound.run(incidents);
        grantCount += round.grantCount;
        expect(round.violations).toEqual([]);
      });
      await fc.assert(property, { numRuns: SCHEDULE_COUNT, seed: SEED });
      expect(grantCount).toBeGreaterThan(5 * SCHEDULE_COUNT);
    },
    TIMEOUT_MS,
  );

  it.each(Object.entries(faults))(
    'is seen to have two when a client %s',
    async (_, sabotage) => {
      const property = fc.asyncProperty(schedules, async (incidents) => {
        expect((await LockRound.run(incidents, sabotage)).violations).toEqual([]);
      });
      const { failed } = await fc.check(property, { numRuns: FAULTY_SCHEDULES_MAX, seed: SEED, endOnFailure: true });
      expect(failed).toBe(true);
    },
    TIMEOUT_MS,
  );
});
