import { execFileSync } from 'node:child_process';
import { relative } from 'node:path';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../harness/repository.js';

const linesOf = (program: string, ...args: string[]) =>
  execFileSync(program, args, { cwd: repositoryRoot(), encoding: 'utf8' }).trim().split('\n');

it('every spec belongs to a Jest project', () => {
  const listed = linesOf(process.execPath, 'node_modules/jest/bin/jest.js', '--listTests');
  const known = new Set(listed.map((file) => relative(repositoryRoot(), file)));
  expect(linesOf('git', 'ls-files', '*.spec.ts', '*.spec.tsx').filter((file) => !known.has(file))).toEqual([]);
});
