import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import type { FleetResults } from '../../../bench/fleet/fleet-table.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

const TIMEOUT_MS = 400_000;

it(
  '50 processes of the SDK converge, and fail no call, when a host of a secured cluster is killed',
  async () => {
    const program = join(repositoryRoot(), 'test/dist/bench/run.js');
    const bench = new TestProcess(process.execPath, [
      program,
      '--only=cluster',
      '--processes=50',
      '--storm=platform',
      // The benchmark refuses the suite's temporary directory, which is in memory.
      '--dir=/var/tmp',
      '--json',
    ]);
    expect(await bench.ended(TIMEOUT_MS)).toMatchObject({ code: 0 });
    const { lines } = (JSON.parse(bench.stdout) as { fleet: FleetResults }).fleet;
    const [converged, connections, failedCalls] = ['converged after', 'connections opened', 'failed calls'].map(
      (figure) => lines.find(({ title }) => title.endsWith(figure))!.corral!,
    );
    expect(converged!.isLowerBound).toBeUndefined();
    expect(connections!.value).toBeGreaterThan(0);
    expect(failedCalls!.value).toBe(0);
  },
  TIMEOUT_MS,
);
