/** The same requests on Apache ZooKeeper and on Corral: every field of every reply and event is the same, or listed. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { comparisonSuite } from './comparison.suite.js';
import { allDifferences, listedDifferences } from './listed-differences.js';
import { groups } from './scenarios/index.js';

describeWith('Corral answers as Apache ZooKeeper does', [needsApache, needsCorral], () => {
  const occurred = comparisonSuite(groups);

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
});
