import { expect, it } from '@jest/globals';
import { formatValues } from './formats.js';
import { withoutSecrets } from './secrets.js';
import { parseTemplate } from './template.js';

const FILTERS = [
  'escape',
  'escape_once',
  'xml_escape',
  'url_encode',
  'cgi_escape',
  'uri_escape',
  'json',
  'shell',
  'nginx',
  'properties',
  "dotenv: 'shell'",
  "dotenv: 'python'",
  'upcase',
  'downcase',
  'capitalize',
  'slugify',
  'escape | json',
];
/** The parts of this password are too short to be recognized by themselves. */
const PASSWORD = `Kp4&v8R<tWx'2mQ"z9é=Lr7:Bn5`;
const release = { revision: '1.0', values: { password: PASSWORD }, documents: {} };
const render = (filters: string): Promise<string> =>
  parseTemplate(`{{ password | ${filters} }}`, 'test')(release.values)(() => 'string');

it.each(FILTERS)('masks a secret that has passed the filter %s', async (filter) => {
  expect(withoutSecrets(`bad line: ${await render(filter)}`, release)).toMatch(/^bad line: ["']?\*\*\*["']?$/);
});

it.each(['', 'u:', 'us:', 'use:'])('masks a secret in base64 after "%s"', async (prefix) => {
  expect(withoutSecrets(await render(`prepend: "${prefix}" | base64_encode`), release)).toMatch(/^.{0,6}\*\*\*.{0,3}$/);
});

it('writes the keys of a properties file with their leading dots', () => {
  const values = { '': { level: 'WARNING' }, level: 'INFO' };
  expect(formatValues(values, 'properties', {} as never)).toBe('.level=WARNING\nlevel=INFO\n');
});
