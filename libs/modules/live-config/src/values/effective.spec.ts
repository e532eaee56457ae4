import { expect, it } from '@jest/globals';
import { type LevelDocument, mergeLevels } from './effective.js';
import type { ConfigValue } from './tree.js';

const document = (value: ConfigValue, profile?: string, name = 'main'): LevelDocument => ({
  name,
  profile,
  format: typeof value === 'string' ? 'text' : 'json',
  content: JSON.stringify(value),
  value,
});

/** The layers from the weakest to the strongest. */
const LAYERS = [
  ['defaults', undefined],
  ['defaults', 'eu'],
  ['defaults', 'canary'],
  ['application', undefined],
  ['application', 'eu'],
  ['application', 'canary'],
] as const;
const PAIRS = LAYERS.flatMap((weaker, at) => LAYERS.slice(at + 1).map((stronger) => [stronger, weaker] as const));

it.each(PAIRS)('the layer %j beats the layer %j', (stronger, weaker) => {
  const documentsOf = (scope: string): LevelDocument[] => [
    ...(stronger[0] === scope ? [document({ db: { host: 'stronger' } }, stronger[1])] : []),
    ...(weaker[0] === scope ? [document({ db: { host: 'weaker', port: 1 } }, weaker[1])] : []),
  ];
  const { documents, values } = mergeLevels([documentsOf('defaults'), documentsOf('application')], ['eu', 'canary']);
  expect(values).toEqual({ db: { host: 'stronger', port: 1 } });
  expect(documents.get('main')?.value).toEqual(values);
});

it('a profile that is not asked for has no effect', () => {
  expect(mergeLevels([[document({ a: 1 }), document({ a: 2 }, 'us')]], ['eu']).values).toEqual({ a: 1 });
});

it.each([
  ['a', 'b', 'c'],
  ['c', 'b', 'a'],
  ['b', 'c', 'a'],
])('within a layer the last name wins, if they are stored as %s, %s, %s', (...names) => {
  const layer = names.map((name) => document({ last: name }, undefined, name));
  expect(mergeLevels([layer], []).values).toEqual({ last: 'c' });
});

it('a text or a list replaces the document of its name, and adds no values', () => {
  const defaults = [document('old', undefined, 'banner'), document([1, 2], undefined, 'hosts')];
  const own = [document('new', undefined, 'banner'), document([3], undefined, 'hosts'), document({ a: 1 })];
  const { documents, values } = mergeLevels([defaults, own], []);
  expect(values).toEqual({ a: 1 });
  expect(documents.get('banner')).toEqual({ name: 'banner', format: 'text', content: '"new"', value: 'new' });
  expect(documents.get('hosts')?.value).toEqual([3]);
});
