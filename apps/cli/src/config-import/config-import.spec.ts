import { expect, it } from '@jest/globals';
import { exportPathOf, fromCorral, schemaPathOf, schemasFromCorral } from './from-corral.js';
import type { SourceFile } from './imported-document.js';

const files = (texts: Readonly<Record<string, string>>): SourceFile[] =>
  Object.entries(texts).map(([path, text]) => ({ path, text }));

it('what is exported is imported as it was', () => {
  const document = { profile: 'eu', name: 'a.b', format: 'text', content: 'x' } as const;
  const place = exportPathOf({ namespace: 'shop' }, document);
  const schemaPlace = (name: string): string => schemaPathOf({ namespace: 'shop', application: 'web' }, name);
  const exported = files({ [place]: 'x', [schemaPlace('main')]: '{}', [schemaPlace('*')]: '{}' });
  expect(fromCorral(exported)).toEqual([{ application: undefined, ...document }]);
  expect(schemasFromCorral(exported)).toEqual([
    { application: 'web', name: 'main', schema: {} },
    { application: 'web', name: '*', schema: {} },
  ]);
});
