import type { ConfigApi } from '@corral/api';
import { expect, it } from '@jest/globals';
import { numberTypeOf } from './number-type.js';
import { setValue } from '@corral/live-config/internal';

const SCHEMA = { properties: { db: { properties: { share: { type: 'number' }, version: { type: 'string' } } } } };
const store = {
  schema: () => Promise.resolve(SCHEMA),
  effective: () => Promise.resolve({ values: { inherited: 0.25, account: '123456' } }),
} as unknown as ConfigApi;

it.each([
  ['ratio', 0.25, '0.50', 0.5],
  ['tag', '1.9', '1.10', '1.10'],
  ['tag', '1.9', '2.1', '2.1'],
  ['workers', 'auto', '4', 4],
  ['inherited', undefined, '0.50', 0.5],
  ['account', undefined, '654321', '654321'],
  ['db.share', '0.10', '0.50', 0.5],
  ['db.version', undefined, '15', '15'],
  ['unknown', undefined, '1.10', '1.10'],
])('%s, which was %j, is set from %s to %j', async (name, own, value, expected) => {
  const place = { scope: { namespace: 'shop', application: 'web' }, key: { name: 'main' }, own };
  const type = await numberTypeOf(store, place, { name, value });
  expect(JSON.parse(setValue('{}', name, value, 'json', type))).toHaveProperty(name, expected);
});
