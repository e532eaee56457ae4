import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { corralProgram } from '../../../bench/corral-program.js';
import { newCorralFleet } from '../../../bench/fleet/corral/clients.js';
import { CorralCluster } from '../../../bench/fleet/corral/cluster.js';
import { startAll } from '../../../bench/fleet/server.js';
import { recover, STORMS } from '../../../bench/fleet/storms.js';
import { Prng } from '../../../harness/prng.js';
import { judge } from '../../../bench/soak/fleet/flatness.js';

describe('a fleet of 500 instances', () => {
  it('converges, and loses no instance and no lock, when a platform and then the leader is killed', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'corral-fleet-'));
    const times = { sessionTimeoutMs: 40_000, ttlMs: 60_000, heartbeatMs: 2000 };
    const cluster = await CorralCluster.start({
      directory,
      sessionTimeoutMs: times.sessionTimeoutMs,
      node: process.execPath,
      nodeArguments: [],
      program: corralProgram(),
    });
    const prng = new Prng(1);
    const fleet = newCorralFleet(cluster, { instances: 500, heartbeats: 'batched', times, random: () => prng.next() });
    try {
      await fleet.build(() => undefined);
      for (const storm of [STORMS.platform, STORMS.leader]) {
        const damage = await storm.strike(fleet);
        await recover(fleet, damage);
        await startAll(damage.down);
        await fleet.converged(performance.now());
      }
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
