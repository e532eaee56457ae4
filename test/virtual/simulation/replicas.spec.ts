import { describe, expect, it } from '@jest/globals';
import { runReplicas } from './replicas/run-replicas.js';

/** CORRAL_SIMULATION_SEEDS sets the number of seeds, CORRAL_SIMULATION_FIRST the first one. */
const seeds = Number(process.env['CORRAL_SIMULATION_SEEDS'] ?? 200);
const first = Number(process.env['CORRAL_SIMULATION_FIRST'] ?? 1);

describe('ensembles of replicas', () => {
  it(`keep all guarantees under the seeds ${String(first)} to ${String(first + seeds - 1)}`, () => {
    const failures: string[] = [];
    for (let seed = first; seed < first + seeds; seed += 1) {
      const { failure } = runReplicas(seed);
      if (failure === undefined) continue;
      failures.push(`${failure.message}\n  npm run simulate -- --seed ${String(seed)} --trace`);
    }
    expect(failures).toEqual([]);
  });

  it('repeat a seed exactly', () => {
    const once = runReplicas(7, { trace: true });
    const again = runReplicas(7, { trace: true });
    expect(once.trace.length).toBeGreaterThan(1000);
    expect(again.trace).toEqual(once.trace);
  });

  it('behave differently under another seed', () => {
    expect(runReplicas(8, { trace: true }).trace).not.toEqual(runReplicas(7, { trace: true }).trace);
  });
});
