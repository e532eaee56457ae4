import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { Cluster } from '../../../bench/fleet/cluster.js';
import { Fleet } from '../../../bench/fleet/fleet.js';
import { KILL_LEADER, KILL_PLATFORM, runStorm } from '../../../bench/fleet/storms.js';
import { Prng } from '../../../harness/prng.js';
import { judge } from '../../../bench/soak/fleet/flatness.js';

describe('a fleet of 500 instances', () => {
  it('converges, and loses no instance and no lock, when a platform and then the leader is killed', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'corral-fleet-'));
    const times = { sessionTimeoutMs: 40_000, ttlMs: 60_000, heartbeatMs: 2000 };
    const cluster = await Cluster.start({ directory, sessionTimeoutMs: times.sessionTimeoutMs, nodeArguments: [] });
    const prng = new Prng(1);
    const fleet = new Fleet(cluster, { instances: 500, ...times, random: () => prng.next() });
    try {
      await fleet.build(() => undefined);
      for (const storm of [KILL_PLATFORM, KILL_LEADER]) await runStorm(fleet, storm, 0);
      expect(fleet.faults).toEqual({ disappeared: [], expired: [], lostLocks: [] });
    } finally {
      await fleet.close();
      await cluster.stop();
      rmSync(directory, { recursive: true, force: true });
    }
  });
});

describe('the verdict of the soak', () => {
  const samples = (valueAt: (index: number) => number): number[] => Array.from({ length: 120 }, (_, at) => valueAt(at));

  it('accepts growth during the warm-up and garbage collection, but not a leak', () => {
    const settling = samples((at) => 100 + Math.min(at, 40) + (at % 27) * 2);
    expect(judge('memory MB', settling).isFlat).toBe(true);
    expect(
      judge(
        'memory MB',
        samples((at) => 100 + at),
      ).isFlat,
    ).toBe(false);
  });
});
