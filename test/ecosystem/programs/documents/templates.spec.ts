/** Seeded values pass through a template at every kind of position: the format's real reader gets each unchanged, or it is rejected. */
import { afterAll, expect, it } from '@jest/globals';
import { loadTemplates } from '@corral/run';
import fc from 'fast-check';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { parse } from 'yaml';
import { describeWith } from '../../../harness/requirements.js';
import { PYTHON, type Reader, READERS } from './readers.js';

const COUNT = 150;
const PIECES = [
  ...'\'"`\\$#= \t\n\r{}[],:~!*;&<>?%|@-é😀\x85\u2028\x7f',
  ...['\\n', '${V}', '$V', ' #', ': ', '"""', "'''", ']]>', 'a', 'b', 'db-1', '/x', '7'],
];
const WORDS = 'off Yes n ~ null = << 404 0755 1e3 1.10 1_000 22:22 2027-01-31 true ---'.split(' ');
const pieces = fc.array(fc.constantFrom(...PIECES), { maxLength: 4 }).map((parts) => parts.join(''));
const VALUES = [...WORDS, ...fc.sample(pieces, COUNT)];

const home = mkdtempSync(join(tmpdir(), 'corral-templates-'));
afterAll(() => rmSync(home, { recursive: true }));

const inNode =
  (read: (text: string) => unknown): Reader =>
  (files) =>
    files.map((file) => read(readFileSync(file, 'utf8')) as Record<string, unknown>);

/** Asks nginx for the name of a file to include, which it repeats in its error. */
const nginx: Reader = (files) =>
  files.map((file) => {
    const { stderr } = spawnSync('nginx', ['-t', '-e', 'stderr', '-c', file], { encoding: 'utf8' });
    return { V: /open\(\) "\/absent\/(.*)" failed/su.exec(stderr)?.[1] };
  });

const script = inNode((text) => ({ V: runInNewContext(/<script>(.*)<\/script>/su.exec(text)![1]!) as unknown }));
const YAML = [READERS.PyYAML, inNode(parse)];
const DOTENV = [READERS.bash, READERS.dotenv, READERS['python-dotenv']];
const whole = (value: string): unknown => value;
const inner = (value: string): unknown => `x${value}z`;

/** The file, its template, its readers, what they must find under `V`, and the least share of values that must be accepted. */
const POSITIONS: [string, string, Reader[], (value: string) => unknown, number][] = [
  ['a.json', '{ "V": {{ v }} }', [inNode(JSON.parse)], whole, 1],
  ['a.json', '{ "V":\n"x{{ v }}z" }', [inNode(JSON.parse)], inner, 1],
  ['a.json', '{ "V": { "{{ v }}": 1 } }', [inNode(JSON.parse)], (value) => ({ [value]: 1 }), 1],
  ['a.yaml', 'V: {{ v }} # why\n', YAML, whole, 1],
  ['a.yaml', 'V:\n  {{ v }}\n', YAML, whole, 1],
  ['a.yaml', 'V: [a,\n  {{ v }}, {{ v }}]\n', YAML, (value) => ['a', value, value], 1],
  ['a.yaml', 'V:\n  {{ v }}: 1\n', YAML, (value) => ({ [value]: 1 }), 1],
  ['a.yaml', 'V: "x{{ v }}z"\n', YAML, inner, 1],
  ['a.yaml', "V: 'x{{ v }}z'\n", YAML, inner, 0.6],
  ['a.yaml', 'V: x{{ v }}z\n', YAML, inner, 0.5],
  ['a.yaml', 'V: |-\n  "x{{ v }}z"\n', YAML, (value) => `"x${value}z"`, 0.6],
  ['a.yaml', 'V: >-\n  a\n  x{{ v }}z\n', YAML, (value) => `a x${value}z`, 0.6],
  ['a.yaml', '# for {{ v }}\nV: a\n', YAML, () => 'a', 1],
  ['a.toml', 'V = {{ v }}\n', [READERS.tomllib], whole, 1],
  ['a.toml', 'V = """\nx{{ v }}z"""\n', [READERS.tomllib], inner, 1],
  ['a.toml', "V = '''\nx{{ v }}z'''\n", [READERS.tomllib], inner, 0.6],
  ['a.toml', "V = 'x{{ v }}z'\n", [READERS.tomllib], inner, 0.6],
  ['a.properties', 'V {{ v }}\n', [READERS.Properties], whole, 1],
  ['a.properties', 'V=x\\\n  {{ v }}z\n', [READERS.Properties], inner, 1],
  ['.env.production', 'V={{ v }}\n', DOTENV, whole, 0.8],
  ['.env', 'V="x{{ v }}z"\n', DOTENV, inner, 0.5],
  ['.env', "V='x{{ v }}z'\n", DOTENV, inner, 0.5],
  ['.env', 'V=x{{ v }}z\n', DOTENV, inner, 0.2],
  ['a.sh', 'V=$(cat <<END\nx{{ v }}z\nEND\n)\n', [READERS.bash], inner, 0.2],
  ['a.sh', 'V={{ v | shell }}\n', [READERS.bash], whole, 1],
  ['a.xml', '<V><![CDATA[x{{ v }}z]]></V>', [READERS.ElementTree], inner, 0.2],
  ['a.html', '<script>"x{{ v }}z"</script>', [script], inner, 0.2],
  ['nginx.conf', 'include "/absent/x{{ v }}z";', [nginx], inner, 0.2],
];

function hasTools(): string | undefined {
  try {
    execFileSync('sh', ['-c', `${PYTHON} -c 'import dotenv, tomllib, yaml' && javac -version && nginx -v`], {
      stdio: 'ignore',
    });
    return undefined;
  } catch {
    return 'Python with dotenv and yaml, javac or nginx is missing';
  }
}

describeWith('a template', [hasTools], () => {
  it.each(POSITIONS)('for %s delivers through %j', async (target, text, readers, expected, shareMin) => {
    const template = (await loadTemplates()).parseTemplate(text, 'in', target);
    const accepted: { value: string; file: string }[] = [];
    for (const [i, value] of VALUES.entries()) {
      const written = await template({ v: value })(() => 'string').catch((error: Error) => {
        expect(error.message).toContain('the value would change');
      });
      if (written === undefined) continue;
      accepted.push({ value, file: join(home, String(i)) });
      writeFileSync(join(home, String(i)), written);
    }
    expect(accepted.length / VALUES.length).toBeGreaterThanOrEqual(shareMin);
    for (const read of readers) {
      const found = read(accepted.map(({ file }) => file));
      expect(found.map((each) => each['V'])).toEqual(accepted.map(({ value }) => expected(value)));
    }
  });
});
