import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { settings } from './platform-settings.js';

// The manual's reference of settings is generated from this file.
it('config/platform.yaml shows every setting', () => {
  const text = readFileSync(new URL('../../../../../config/platform.yaml', import.meta.url), 'utf8');
  const sections = text.split(/^ {2}(?:# )?(?=\w+:)/m);
  const isShown = ([first, ...rest]: string[]) =>
    sections.some((section) => section.startsWith(`${first}:`) && rest.every((key) => section.includes(`${key}:`)));
  expect(settings.map(({ path }) => path).filter((path) => !isShown(path.split('.')))).toEqual([]);
});
