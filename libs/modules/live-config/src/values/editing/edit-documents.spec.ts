import { expect, it } from '@jest/globals';
import type { DocumentFormat } from '../documents.js';
import { parseContent } from '../formats/parse.js';
import type { KeyEdit } from '../keys/types.js';
import { type EditableDocument, editDocuments, type EditedDocuments } from './edit-documents.js';

const run = (documents: EditableDocument[], edits: KeyEdit[]): EditedDocuments =>
  editDocuments({ kind: 'edit', documents, edits, schemas: new Map(), inherited: new Map() });
const edit = (format: DocumentFormat, content: string, ...edits: KeyEdit[]): string =>
  run([{ name: 'main', format, content }], edits).edited[0]!.content;

it.each([
  ['yaml', '# top\na:\n    b: 1 # old\n    # on c\n    c: 2\n', 'a.b', '# top\na:\n    # on c\n    c: 2\n'],
  ['yaml', '\uFEFFa:\r\n  b: 1\r\n# on z\r\nz: 1\r\n', 'a.b', '\uFEFF# on z\r\nz: 1\r\n'],
  ['yaml', 'a: |\n  text\nb:\nc:\n- 1\nz: 1', 'a', 'b:\nc:\n- 1\nz: 1'],
  ['yaml', 'a:\nz: 1', 'a', 'z: 1'],
  ['yaml', 'a.b: 1\nab: 2\na.c: 3', 'a', 'ab: 2\n'],
  ['json', '{\n  "a": 1,\n  "b": [2]\n}', 'b', '{\n  "a": 1\n}'],
  ['json', '{"a": {"b": 1}, "z": 1}', 'a.b', '{"z": 1}'],
  ['properties', '# top\nl[0]=a\nl[1]=b\nz = 1\n', 'l', '# top\nz = 1\n'],
] as const)('unsets only the key in %s %j', (format, content, name, expected) => {
  expect(edit(format, content, { name, unset: true })).toBe(expected);
});

it.each([
  ['yaml', 'l:\n  - a # first\n  - b\nz: 1\n', '["a", "on"]', 'l:\n  - a # first\n  - "on"\nz: 1\n'],
  ['yaml', 'l:\n- a\nz: 1\n', '[]', 'l: []\nz: 1\n'],
  ['json', '{"l": [1], "z": 1}', '[2]', '{"l": [2], "z": 1}'],
  ['properties', 'l[0]=a\nl[1]=b\nz=1\n', '["c"]', 'l[0]=c\nz=1\n'],
  ['yaml', 'l: "1.9" # tag\n', '2.1', 'l: "2.1" # tag\n'],
] as const)('sets only the key in %s %j', (format, content, text, expected) => {
  expect(edit(format, content, { name: 'l', text })).toBe(expected);
});

it.each([
  ['yaml', '# top\nz: old # why\n', /^# top\nz: new # why\n/u],
  ['json', '{"z": "old"}', /^\{\s+"z": "new"/u],
  ['properties', '# top\nz=old\n', /^# top\nz=new\n/u],
] as const)('sets many keys of %s, and keeps comments and order', (format, content, beginning) => {
  const added = Array.from({ length: 50 }, (_, i) => ({ name: `a.b.k${i}`, text: `v${i}` }));
  const edited = edit(format, content, ...added, { name: 'z', text: 'new' });
  expect(edited).toMatch(beginning);
  expect(parseContent(format, edited, 'main')).toHaveProperty('a.b.k49', 'v49');
});

it.each([
  ['a: &x 1\nb: *x\n', 'a', /anchor/u],
  ['l: [1, 2]\n', 'l[0]', /part of a list/u],
  ['a: 1\n', 'b', /is not set in this scope/u],
])('refuses to unset in %j the key %s', (content, name, message) => {
  expect(() => edit('yaml', content, { name, unset: true })).toThrow(message);
});

it('writes a new key into main, and a part of a list into the document that has the list', () => {
  const documents: EditableDocument[] = [{ name: 'db', format: 'yaml', content: 'db:\n  hosts: [a]\n' }];
  const edits = [
    { name: 'db.pool', text: '5' },
    { name: 'db.hosts[1]', text: 'b' },
  ];
  expect(run(documents, edits).edited.map(({ name, tree }) => [name, tree])).toEqual([
    ['db', { db: { hosts: ['a', 'b'] } }],
    ['main', { db: { pool: 5 } }],
  ]);
});

it.each(['[\n  "a",\n]', ' [a,b]', '["a"'])(
  'refuses the mistyped list %j in place of a list, unless it is a string',
  (text) => {
    expect(() => edit('yaml', 'l: [a]', { name: 'l', text })).toThrow('must be a list in JSON');
    expect(JSON.parse(edit('json', '{"l": ["a"]}', { name: 'l', text, type: 'string' }))).toEqual({ l: text });
  },
);

it.each([
  ['true', 'no'],
  ['true', '0'],
  ['5', '1,000'],
  ['5', 'many'],
  ['5', '"6"'],
  ['[a]', 'c'],
  ['[a]', '[::1]:80'],
  ['off', 'false'],
  ['""', 'false'],
])('refuses to replace %s with %s, and names --type', (old, text) => {
  expect(() => edit('yaml', `k: ${old}`, { name: 'k', text })).toThrow('--type');
});

it('replaces the definition of a flag whole', () => {
  const content = 'flags:\n  f: { state: ENABLED, variants: { a: true } }\n  g: true\n';
  const edited = edit('yaml', content, { name: 'flags.f', text: 'false' });
  expect(parseContent('yaml', edited, 'main')).toEqual({ flags: { f: false, g: true } });
});

const SCHEMA = {
  properties: {
    share: { type: 'number' },
    version: { type: 'string' },
    size: { anyOf: [{ type: 'string' }, { type: 'integer' }] },
  },
};

it('reads a new entry of a table of rates as a number, although it ends in a zero', () => {
  const { edited } = editDocuments({
    kind: 'edit',
    documents: [{ name: 'main', format: 'json', content: '{"rates": {"gbp": 0.8}}' }],
    edits: [{ name: 'rates.usd', text: '1.10' }],
    schemas: new Map(),
    inherited: new Map(),
  });
  expect(JSON.parse(edited[0]!.content)).toEqual({ rates: { gbp: 0.8, usd: 1.1 } });
});

it.each<[string, unknown, Partial<KeyEdit>, unknown]>([
  ['ratio', 0.25, { text: '0.50' }, 0.5],
  ['tag', '1.9', { text: '1.10' }, '1.10'],
  ['tag', '1.9', { text: '"2.1"' }, '2.1'],
  ['origins', '["a"]', { text: '["a", "b"]' }, '["a", "b"]'],
  ['account', 'none', { text: '{"id": 1}' }, '{"id": 1}'],
  ['workers', 'auto', { text: '4' }, '4'],
  ['workers', 'auto', { text: '4', type: 'json' }, 4],
  ['workers', 'auto', { text: '4', isNumber: true }, 4],
  ['express', true, { text: 'False' }, false],
  ['pool', 5, { text: '${other}' }, '${other}'],
  ['hosts', ['a'], { text: '{corral:remove}' }, '{corral:remove}'],
  ['DEBUG', 'no', { text: 'false' }, 'false'],
  ['ORIGINS', undefined, { text: '["a"]' }, '["a"]'],
  ['maintenance', 'true', { text: 'false' }, 'false'],
  ['maintenance', '', { text: 'false', type: 'string' }, 'false'],
  ['pin', '', { text: '1234' }, '1234'],
  ['tag', '', { text: '1.10' }, '1.10'],
  ['ACCOUNT', '', { text: '{"id": 1}' }, '{"id": 1}'],
  ['size', 'auto', { text: '4' }, 4],
  ['motto', 1, { text: '"quoted"', type: 'string' }, '"quoted"'],
  ['inherited', undefined, { text: '654321' }, '654321'],
  ['share', '0.10', { text: '0.50' }, 0.5],
  ['version', undefined, { text: '15' }, '15'],
  ['unknown', undefined, { text: '1.10' }, '1.10'],
  ['shippingFee', undefined, { text: '4.90' }, 4.9],
  ['discount', undefined, { text: '0.10' }, 0.1],
  ['SHIPPING_FEE', undefined, { text: '4.90' }, '4.90'],
  ['unknown', undefined, { text: 'true' }, true],
])('sets %s, which was %j, from %j to %j', (name, old, given, expected) => {
  const { edited } = editDocuments({
    kind: 'edit',
    documents: [{ name: 'main', format: 'json', content: JSON.stringify({ [name]: old }) }],
    edits: [{ name, ...given }],
    schemas: new Map([['*', SCHEMA]]),
    inherited: new Map([['inherited', '123456']]),
  });
  expect(JSON.parse(edited[0]!.content)).toEqual({ [name]: expected });
});
