/**
 * Every name in the reference of the last release is in today's. Both are generated from the code, and `e2e/reference` checks that today's
 * pages are current, so a name on them exists.
 */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../../../harness/repository.js';
import { EXCEPTIONS } from './exceptions.js';
import { movedNamesOn, namesOn } from './reference-names.js';
import { readReleased, releasedFiles } from './released-manual.js';

const readToday = (file: string): string => readFileSync(join(repositoryRoot(), file), 'utf8');

const pages = releasedFiles()
  .filter((file) => /^docs\/reference\/.*\.md$/.test(file))
  .map((file) => ({ file, page: basename(file, '.md'), released: readReleased(file) }))
  .filter(({ released }) => released.startsWith('<!-- Generated'));

it.each(pages)('$file lacks only the names that are exceptions', ({ file, page, released }) => {
  const [before, text] = [namesOn(page, released), readToday(file)];
  const today = new Set([...namesOn(page, text), ...movedNamesOn(page, text, before)]);
  const excepted = EXCEPTIONS.flatMap(({ names = [] }) => names).filter((name) => name.startsWith(`${page}: `));
  expect(before.size).toBeGreaterThan(10);
  expect([...before].filter((name) => !today.has(name)).sort()).toEqual(excepted.sort());
});

it('each exception has a row in the changelog, which says what the user gains and what to do', () => {
  const [, table = ''] = /^### Before you upgrade$([^]*?)^## /m.exec(readToday('CHANGELOG.md')) ?? [];
  const rows = table.split('\n').flatMap((line) => /^\| (.+) \| .+ \| .+ \|$/.exec(line)?.[1] ?? []);
  expect(EXCEPTIONS.map(({ row }) => row).filter((row) => !rows.some((cell) => cell.includes(row)))).toEqual([]);
});
