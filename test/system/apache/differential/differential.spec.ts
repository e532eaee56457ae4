/** The same requests on Apache ZooKeeper and on Corral: every field of every reply and event is the same, or listed. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startApache, startCorral } from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { allDifferences, covers, listedDifferences, type ListedDifference } from './listed-differences.js';
import { groups } from './scenarios/index.js';
import { compareTranscripts, describeDifference } from './stage/compare.js';
import { playGroup, type Transcripts } from './stage/play.js';

/**
 * This timeout ends a group that hangs. The largest group takes under a minute with a core of its own, and several minutes beside the other
 * suites.
 */
const GROUP_TIMEOUT_MS = 600_000;

describeWith('Corral answers as Apache ZooKeeper does', [needsApache, needsCorral], () => {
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

  // This block must come last, because it judges what all the scenarios above have seen. The tests of a file run in order.
  describe('the list of differences', () => {
    it('names only differences that still occur', () => {
      expect(listedDifferences.filter((entry) => !occurred.has(entry))).toEqual([]);
    });

    it('is justified in test/system/apache/README.md, entry by entry', () => {
      const readme = readFileSync(`${repositoryRoot()}/test/system/apache/README.md`, 'utf8');
      const justified = [...readme.matchAll(/^### (.+)$/gm)].map((heading) => heading[1]);
      expect([...new Set(allDifferences.map((entry) => entry.reason))].sort()).toEqual(justified.sort());
    });
  });

  afterAll(() => {
    process.stderr.write(`differential suite: ${stepsCompared} steps compared\n`);
  });
});
