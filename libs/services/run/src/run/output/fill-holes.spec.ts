import { describe, expect, it } from '@jest/globals';
import { type ConfigDocument, parseContent } from '@corral/live-config/internal';
import { spellingsIn, textTypesIn } from './source-facts.js';
import { parseTemplate, templateValue } from './template.js';

const render = async (text: string, target: string, v: unknown): Promise<string> =>
  parseTemplate(text, 'in', target)({ v, documents: { extra: v } })(() => 'string');

it.each([
  ['app.json', '{ "k": "{{ v }}" }', 'a"b', '{ "k": "a\\"b" }'],
  ['app.json', '{ // why\n"k": {{ v }}, }', 'a b', '{ // why\n"k": "a b", }'],
  ['app.json', '{% capture all %}{{ v }}{% endcapture %}["{{ all }}"]', 'a\\', '["a\\\\"]'],
  ['app.json', `["{{ v | join: '","' }}"]`, ['a', 'b"'], '["a","b\\""]'],
  ['app.json', '[{{ v | join: "," }}]', [80, '81', 'a'], '[80,"81","a"]'],
  ['app.json', '{{ v }}', '{\n"a": 1 }', '{\n"a": 1 }'],
  ['app.yaml', 'url: http://{{ v }}/x', 'db-1:80', 'url: http://db-1:80/x'],
  ['app.yaml', 'k: {{ v }} # why', 'off', 'k: "off" # why'],
  ['app.yaml', '# for {{ v }}\nk: 1', 'a\nb: 2', '# for a\\nb: 2\nk: 1'],
  ['app.yaml', 'k: {{ v }}', 1e-7, 'k: 0.0000001'],
  ['app.yaml', 'k: {{ v | raw }}', '[a, b]', 'k: [a, b]'],
  ['app.yaml', 'k: !vault "{{ v }}"', 'a"', 'k: !vault "a\\""'],
  ['app.yaml', 'k: |\n  say "{{ v }}"\n', 'a\\b', 'k: |\n  say "a\\b"\n'],
  ['app.yaml', 'pem: |\n  {{ v }}\nk: 1', 'a\nb\n', 'pem: |\n  a\n  b\n  \nk: 1'],
  ['app.toml', "k = '''{{ v }}'''", 'a\\"b', "k = '''a\\\"b'''"],
  ['.env.production', 'K={{ v }}', 'tea#kettle', "K='tea#kettle'"],
  ['nginx.conf', 'server {{ v }};', '[::1]:80', 'server [::1]:80;'],
  ['nginx.conf', 'return 302 /?q={{ v | url_encode }};', 'a&b', 'return 302 /?q=a%26b;'],
  ['nginx.conf', 'http {\n  {{ documents.extra }}\n}', 'gzip on;', 'http {\n  gzip on;\n}'],
  ['app.xml', '<a>{{ v | escape }}</a>', '<\0', '<a>&lt;\0</a>'],
  ['cert.pem', '{{ v }}\n', '-- a\nb', '-- a\nb\n'],
])('writes into %s through %j the value %j', async (target, text, v, expected) => {
  expect(await render(text, target, v)).toBe(expected);
});

it.each([
  ['app.yaml', 'url: http://{{ v }}/x', 'a #b'],
  ['app.yaml', 'k: o{{ v }}{{ v }}', 'f'],
  ['app.yaml', 'k: [ {{ v }}', 'a b'],
  ['app.toml', "k = '{{ v }}'", "it's"],
  ['.env', 'K="{{ v }}"', 'a$b'],
  ['index.html', '<script>url = "{{ v }}"</script>', 'a?b&scope=c'],
  ['app.xml', '<![CDATA[{{ v }}]]>', 'a<b'],
  ['run.sh', 'cat <<END\n{{ v }}\nEND', '$HOME'],
  ['nginx.conf', 'return 200 "{{ v }}";', 'k7$2w9'],
])('rejects what would change in %s through %j', async (target, text, v) => {
  await expect(render(text, target, v)).rejects.toThrow(/^in: line \d: \{\{ v \}\}: the value would change/);
});

it.each([
  ['\n\n{{ v }};', 3],
  ['a\r\n{% if v %}\nb {{ v }}\n{% endif %}', 3],
])('names the line of the tag in %j', async (text, line) => {
  await expect(render(text, 'nginx.conf', 'a$b')).rejects.toThrow(`in: line ${line}: {{ v }}`);
});

it('keeps the type that a source has stated, and lets a number of properties be one', async () => {
  const source = (format: 'properties' | 'yaml', content: string): ConfigDocument => {
    return { name: format, format, content, value: parseContent(format, content, format) };
  };
  const sources = [source('yaml', 'zip: "123"\nv: 1.0\nboth: "7"'), source('properties', 'port=80\npassword=99\nn=7')];
  const values = Object.assign({}, ...sources.map(({ value }) => value)) as Record<string, string>;
  const release = { revision: '1.0', values, documents: {}, sources };
  const write = (text: string): Promise<string> =>
    parseTemplate(text, 'in', 'a.yaml')(templateValue(values, spellingsIn(release)) as object)(textTypesIn(release));
  expect(await write('[{{ zip }}, {{ port }}, {{ password }}, {{ v }}, {{ v | plus: 1 }}, "{{ both }}"]')).toBe(
    '["123", 80, "99", 1.0, 2, "7"]',
  );
  await expect(write('k: {{ both }}')).rejects.toThrow('may be a string or not');
});

describe('a scalar without quotes', () => {
  const content = 'debug: no\nlevel: OFF\nid: 221109232336896015\nv: 1.10\nword: "on"\nlr: 1e-7';
  const value = parseContent('yaml', content, 'main') as Record<string, string>;
  const sources = [{ name: 'main', format: 'yaml', content, value }] as const;
  const release = { revision: '1.0', values: value, documents: {}, sources };
  const write = async (target: string, text: string): Promise<string> =>
    parseTemplate(text, 'in', target)(templateValue(value, spellingsIn(release)) as object)(textTypesIn(release));

  it.each([
    ['a.yaml', '[{{ debug }}, {{ word }}, "{{ level }}", {{ id }}]', '[no, "on", "OFF", 221109232336896015]'],
    [
      'a.json',
      '["{{ level }}", {{ id }}, {{ id | json }}, {{ v | json }}]',
      '["OFF", 221109232336896015, 221109232336896015, 1.10]',
    ],
    [
      'a.conf',
      'gzip {{ level | downcase }} {{ lr }};{% if debug == "no" and word %}x{% endif %}',
      'gzip off 0.0000001;x',
    ],
  ])('stays as it is in %s', async (target, text, expected) => {
    expect(await write(target, text)).toBe(expected);
  });

  it.each([
    ['a.json', '[{{ level }}]'],
    ['a.toml', 'a = {{ debug }}'],
    ['a.json', '{{ debug | json }}'],
    ['a.conf', '{% if debug %}x{% endif %}'],
    ['a.conf', '{% unless word and level %}x{% endunless %}'],
  ])('is rejected where %s would have to decide its type: %s', async (target, text) => {
    await expect(write(target, text)).rejects.toThrow('disagree about its type');
  });
});
