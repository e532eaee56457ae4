import type { ConfigStore, Scope } from '@corral/live-config';
import { expect, it } from '@jest/globals';
import { readContents } from './scope-lists.js';

const MIB = 1024 * 1024;

it('pages through small and large scopes, and returns each once', async () => {
  const names = Array.from({ length: 130 }, (_, i) => `app-${1000 + i}`);
  const sizeOf = ({ application }: Scope) => (application!.startsWith('app-106') ? 3 * MIB : 100);
  const store = {
    listApplications: () => Promise.resolve(names),
    status: ({ application }: Scope) => Promise.resolve({ release: application === undefined ? 0 : 1 }),
    release: (scope: Scope) =>
      Promise.resolve({ release: 1, schemas: [], documents: [{ name: 'main', sizeBytes: sizeOf(scope) }] }),
    getDocument: (scope: Scope) => Promise.resolve({ content: 'x'.repeat(sizeOf(scope)) }),
  } as unknown as ConfigStore;
  const pages = [await readContents(store, 'shop', undefined, { signal: undefined })];
  while (pages.at(-1)!.next !== undefined)
    pages.push(await readContents(store, 'shop', pages.at(-1)!.next, { signal: undefined }));
  expect(pages.flatMap(({ scopes }) => scopes.map(({ application }) => application))).toEqual(names);
  expect(Math.max(...pages.map((page) => JSON.stringify(page).length))).toBeLessThan(8 * MIB);
});
