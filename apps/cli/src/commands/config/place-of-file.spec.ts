import { expect, it } from '@jest/globals';
import { documentId } from '@corral/live-config/internal';
import { placeOfFile } from './place-of-file.js';

const placeOf = (file: string, scope: string, document?: string, profile?: string): string =>
  documentId(placeOfFile(file, scope, { document, profile }));

it.each([
  ['web.yaml', 'shop/web', 'main'],
  ['-', 'shop/web', 'main'],
  ['config/web.yaml', 'shop/web', 'main'],
  ['deploy/web/main.yaml', 'shop/web', 'main'],
  ['corral-shared.yaml', 'shop', 'corral-shared'],
  ['deploy/_defaults/corral-shared.yaml', 'shop', 'corral-shared'],
  ['deploy/_defaults/eu/db.yaml', 'shop', 'eu/db'],
])('encrypts %s of %s for the document %s', (file, scope, document) => {
  expect(placeOf(file, scope)).toBe(document);
});

it('asks where a file goes if apply and publish would differ', () => {
  expect(() => placeOf('deploy/web/db.yaml', 'shop/web')).toThrow('--document db for');
  expect(() => placeOf('deploy/web/eu/main.yaml', 'shop/web')).toThrow('--document eu/main for');
  expect(placeOf('deploy/web/eu/main.yaml', 'shop/web', 'eu/main')).toBe('eu/main');
  expect(placeOf('deploy/web/eu/main.yaml', 'shop/web', undefined, 'eu')).toBe('eu/main');
  expect(placeOf('web/config/app.yaml', 'shop/web', 'main')).toBe('main');
});

it('refuses shared values for an application', () => {
  expect(() => placeOf('deploy/_defaults/corral-shared.yaml', 'shop/web')).toThrow('name the namespace');
});
