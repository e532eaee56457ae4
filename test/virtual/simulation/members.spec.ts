import { describe, expect, it } from '@jest/globals';
import { runMembers } from './members/run-members.js';

/** A run of full members takes three times as long as one of replicas, so there are a third as many. */
const seeds = Math.ceil(Number(process.env['CORRAL_SIMULATION_SEEDS'] ?? 200) / 3);
const first = Number(process.env['CORRAL_SIMULATION_FIRST'] ?? 1);

describe('ensembles of members', () => {
  it(`keep all guarantees under the seeds ${String(first)} to ${String(first + seeds - 1)}`, () => {
    const failures: string[] = [];
    let events = 0;
    let expired = 0;
    for (let seed = first; seed < first + seeds; seed += 1) {
      const outcome = runMembers(seed);
      events += outcome.events;
      expired += outcome.expired;
      if (outcome.failure === undefined) continue;
      failures.push(`${outcome.failure.message}\n  npm run simulate -- --members --seed ${String(seed)} --trace`);
    }
    expect(failures).toEqual([]);
    expect(events).toBeGreaterThan(seeds);
    expect(expired).toBeGreaterThan(0);
  });

  it('keep every connection when leadership is transferred, also because a reconfig removes them', () => {
    const outcomes = Array.from({ length: Math.ceil(seeds / 10) }, (_, at) =>
      runMembers(first + at, { transfersOnly: true }),
    );
    expect(
      outcomes.flatMap(({ failure, seed }) => (failure === undefined ? [] : [`${seed}: ${failure.message}`])),
    ).toEqual([]);
    expect(outcomes.reduce((sum, { epochs }) => sum + epochs, 0)).toBeGreaterThan(outcomes.length);
    expect(outcomes.reduce((sum, { reconfigs }) => sum + reconfigs, 0)).toBeGreaterThan(outcomes.length / 2);
  });

  it('repeat a seed exactly', () => {
    const once = runMembers(7, { trace: true });
    const again = runMembers(7, { trace: true });
    expect(once.trace.length).toBeGreaterThan(1000);
    expect(again.trace).toEqual(once.trace);
  });
});
