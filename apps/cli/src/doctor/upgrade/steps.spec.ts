import { expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { judgeSteps, stepsInWords } from './steps.js';

const UNUSED = { scopesWithFiles: [], databaseGroups: [], jobs: [], narrowedTokens: [], isStandalone: false };

it("judges exactly the steps of the changelog's newest table", () => {
  const table = readFileSync('CHANGELOG.md', 'utf8').split('### Before you upgrade')[1]!.split('\n## ')[0]!;
  const steps = [...table.matchAll(/^\| (?:\*\*(.+?)\.\*\*)?/gmu)].slice(2).map(([, step]) => step);
  expect(judgeSteps(UNUSED).map(({ step }) => step)).toEqual(steps);
});

it('rules a step out only if the stored state shows all its users', () => {
  const jobs = Array.from({ length: 12 }, (_, index) => `j${index}`);
  const text = stepsInWords(judgeSteps({ ...UNUSED, jobs })).join('\n');
  expect(text).toMatch(/apply:\n {2}Jobs: j0, .*j9, and 2 more\n\nRead these too.*\n(.+\n)* {2}Grants\n/u);
  expect(text).toMatch(/do not apply:\n(.+\n)* {2}Failsafe mode\n/u);
  expect(judgeSteps({ ...UNUSED, narrowedTokens: ['orders'] })).toContainEqual({
    step: 'Grants',
    applies: 'yes',
    names: ['orders'],
  });
});
