import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../../../harness/repository.js';
import { GENERATED_PAGES } from './pages.js';

it.each(GENERATED_PAGES)('$file is up to date; otherwise run "npm run docs"', async ({ file, generate }) => {
  expect(readFileSync(join(repositoryRoot(), file), 'utf8')).toBe(await generate());
});
