/** How `.ci/run` chooses its jobs, starts them beside each other, and continues a full run. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';

interface Job {
  readonly tier: string;
  readonly place: string;
}

interface Results {
  durationS: (name: string) => number;
  resultOf: (name: string, subject: string | undefined) => string | undefined;
  record: (name: string, outcome: object) => void;
}

const require = createRequire(import.meta.url);
const { affectedBy, isEdited } = require('../../../config/tooling/changed-specs.cjs') as {
  affectedBy: (files: string[]) => (spec: string) => boolean;
  isEdited: (spec: string, files: string[]) => boolean;
};
const { JobResults } = require('../../../config/tooling/job-results.cjs') as {
  JobResults: new (file: string) => Results;
};
const { nextJob } = require('../../../config/tooling/tier-plan.cjs') as {
  nextJob: (waiting: Job[], running: Job[], machine: object) => Job | undefined;
};

describe('a run for changes', () => {
  const OWN = 'libs/modules/live-config/src/any.slow.spec.ts';
  const IMPORTER = 'libs/services/nest/src/any.slow.spec.ts';
  const OTHER = 'libs/modules/sharding/src/any.slow.spec.ts';
  const CONTRACT = 'test/virtual/contract/config/config.spec.ts';
  const chosenFor = (file: string) => [OWN, IMPORTER, OTHER, CONTRACT].filter(affectedBy([file]));

  it.each([
    ['libs/modules/live-config/src/index.ts', [OWN, IMPORTER, CONTRACT]],
    ['libs/modules/presence/src/index.ts', [OWN, IMPORTER, OTHER, CONTRACT]],
    ['test/virtual/contract/support/two-platforms.ts', [CONTRACT]],
    ['package-lock.json', [OWN, IMPORTER, OTHER, CONTRACT]],
    ['libs/modules/live-config/README.md', []],
  ])('follows the imports of %s', (file, expected) => {
    expect(chosenFor(file)).toEqual(expected);
  });

  it.each([
    ['test/ecosystem/manual/console/console.spec.ts', true],
    ['test/ecosystem/manual/console/services.suite.ts', true],
    ['test/harness/until.ts', false],
  ])('takes a spec with processes only for a file of its own, given %s', (file, expected) => {
    expect(isEdited('test/ecosystem/manual/console/console.spec.ts', [file])).toBe(expected);
  });
});

describe('the next job', () => {
  const machine = { cores: 2, hasOwnNetworks: true, idleCores: 0 };
  const idle = { ...machine, idleCores: 1 };
  const virtual = { tier: 'virtual', place: 'offline' };
  const offline = { tier: 'system', place: 'offline' };
  const online = { tier: 'system', place: 'online' };

  it('takes a free core, or an idle one up to two jobs for each', () => {
    expect(nextJob([offline], [offline], machine)).toBe(offline);
    expect(nextJob([offline], [virtual], machine)).toBeUndefined();
    expect(nextJob([offline], [offline, offline], machine)).toBeUndefined();
    expect(nextJob([offline], [offline, offline], idle)).toBe(offline);
    expect(nextJob([offline], [offline, offline, offline, offline], idle)).toBeUndefined();
  });

  it("never shares the host's ports with another", () => {
    expect(nextJob([online, offline], [online], idle)).toBe(offline);
    expect(nextJob([offline], [offline], { ...idle, hasOwnNetworks: false })).toBeUndefined();
  });
});

describe('the results of a full run', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-jobs-'));
  const open = () => new JobResults(join(directory, 'state/jobs.json'));
  afterAll(() => rmSync(directory, { recursive: true }));

  it('hold for their commit only, failures too, while the costs stay', () => {
    open().record('e2e/tls', { subject: 'a', result: 'FAILED', durationS: 7, cpuS: 3 });
    open().record('e2e/tls', { result: 'passed', durationS: 8, cpuS: 3 });
    expect(['a', 'b', undefined].map((commit) => open().resultOf('e2e/tls', commit))).toEqual([
      'FAILED',
      undefined,
      undefined,
    ]);
    expect(open().durationS('e2e/tls')).toBe(8);
  });
});
