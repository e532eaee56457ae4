/** A spec that no suite runs would pass unnoticed, so these tests compare config/tooling/tiers.cjs with the files. */
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { filesBelow, readText } from './repository.js';

interface Suite {
  readonly name: string;
  readonly tier: string;
  readonly ci: 'all' | readonly string[] | { readonly except: readonly string[] };
}

const require = createRequire(import.meta.url);
const { suites } = require('../../../config/tooling/tiers.cjs') as { suites: readonly Suite[] };
const { allSpecs, namedSpecs, suiteOf } = require('../../../config/tooling/tier-plan.cjs') as {
  allSpecs: () => string[];
  namedSpecs: (suite: Suite) => string[];
  suiteOf: (spec: string) => Suite | undefined;
};
const specs = allSpecs();

describe('the tiers', () => {
  it('cover every spec', () => {
    expect(specs.filter((spec) => suiteOf(spec) === undefined)).toEqual([]);
  });

  it('cover every suite: a spec or another suite imports it', () => {
    const files = filesBelow('test').filter((file) => /\.(?:spec|suite)\.ts$/.test(file));
    const imported = files.flatMap((file) =>
      [...readText(file).matchAll(/'(\.[^']*\.suite)\.js'/g)].map(([, path]) => posix.join(file, '..', `${path}.ts`)),
    );
    expect(files.filter((file) => file.endsWith('.suite.ts') && !imported.includes(file))).toEqual([]);
  });

  it('let CI run `npm test` and the mission in full', () => {
    const whole = suites.filter(({ ci }) => ci === 'all').map(({ name }) => name);
    expect(whole).toEqual(expect.arrayContaining(['quick', 'mission']));
  });

  it('let CI run every spec of the virtual tier', () => {
    expect(suites.filter(({ ci, tier }) => tier === 'virtual' && ci !== 'all')).toEqual([]);
  });

  it('name only existing specs', () => {
    expect(suites.flatMap(namedSpecs).filter((spec) => !specs.includes(spec))).toEqual([]);
  });

  it("include the image's version of Node.js", () => {
    const [, version] = /^FROM node:(\d+)/m.exec(readText('Dockerfile')) ?? [];
    expect(suites.map(({ name }) => name)).toContain(`node-${version}`);
  });
});
