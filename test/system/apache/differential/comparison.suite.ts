import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startApache, startCorral } from '../../../harness/index.js';
import { covers, listedDifferences, type ListedDifference } from './listed-differences.js';
import { compareTranscripts, describeDifference } from './stage/compare.js';
import { playGroup, type Transcripts } from './stage/play.js';
import type { ScenarioGroup } from './stage/scenario.js';

/**
 * This timeout ends a group that hangs. The largest group takes under a minute with a core of its own, and several minutes beside the other
 * suites.
 */
const GROUP_TIMEOUT_MS = 600_000;

/** Declares a test for each scenario of these groups. The tests add each listed difference that they meet to the returned set. */
export function comparisonSuite(groups: readonly ScenarioGroup[]): ReadonlySet<ListedDifference> {
  const occurred = new Set<ListedDifference>();
  let stepsCompared = 0;

  for (const group of groups) {
    describe(`with ${group.name}`, () => {
      let apache: Transcripts;
      let corral: Transcripts;

      beforeAll(async () => {
        [apache, corral] = await Promise.all([playGroup(group, startApache), playGroup(group, startCorral)]);
      }, GROUP_TIMEOUT_MS);

      for (const { name } of group.scenarios) {
        it(name, () => {
          const expected = apache.get(name) ?? [];
          expect(expected.map((step) => step.label)).not.toContain('the scenario failed');
          stepsCompared += expected.length;
          const unlisted = compareTranscripts(name, expected, corral.get(name) ?? []).filter((difference) => {
            const listed = listedDifferences.filter((entry) => covers(entry, difference));
            for (const entry of listed) occurred.add(entry);
            return listed.length === 0;
          });
          expect(unlisted.map(describeDifference)).toEqual([]);
        });
      }
    });
  }

  afterAll(() => {
    process.stderr.write(`differential suite: ${stepsCompared} steps compared\n`);
  });
  return occurred;
}
