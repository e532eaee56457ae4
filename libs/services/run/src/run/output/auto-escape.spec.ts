import { parseContent } from '@corral/live-config/internal';
import { expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { parseTemplate } from './template.js';

const VALUES = [String.raw`tea\t4two`, 'say "hi"', "it's", 'a: b #c', '*star', '$HOME `id`', ' é ', 'plain'];
const render = (text: string, target: string, v: unknown): string => parseTemplate(text, 'in', target)({ v });

it.each([
  ['json', '{ "a": "x", "k": "{{ v }}" }'],
  ['json', '{ "k": {{ v }} }'],
  ['json', '{ "k": {{ v | json }} }'],
  ['json', '{% capture all %}{{ v }}{% endcapture %}{ {% if v %}"k": "{{ all }}"{% endif %} }'],
  ['yaml', 'k: {{ v }} # why'],
  ['yaml', 'k: "{{ v }}"'],
  ['yaml', "k: '{{ v }}'"],
  ['properties', 'k={{ v }}'],
] as const)('delivers each value unchanged in %s through %s', (format, text) => {
  const read = (v: string): unknown =>
    (parseContent(format, render(text, `app.${format}`, v), 'app') as { k: unknown }).k;
  expect(VALUES.map(read)).toEqual(VALUES);
});

it.each([
  ['app.yaml', 'k: {{ v }} # why', 'k: $ # why'],
  ['app.yaml', '  - "a b": {{ v }}', '  - "a b": $'],
  ['app.yaml', 'k: [a, {{ v }}]', 'k: [a, $]'],
  ['app.json', '{ "k": {{ v }} }', '{ "k": $ }'],
  ['app.toml', 'k = {{ v }}', 'k = $'],
])('quotes a string that %s would read as another value in %s', (target, text, expected) => {
  for (const v of ['1.10', '1e5', 'null', '007', 'off', '12:30', '0x1F', '2027-01-08', ''])
    expect(render(text, target, v)).toBe(expected.replace('$', `"${v}"`));
  // Properties and .env files have only strings, so their numbers and switches must stay bare.
  for (const v of ['8080', '0.5', 'true', '12345678901234567890', 1.1, false])
    expect(render(text, target, v)).toBe(expected.replace('$', String(v)));
});

it.each(['{{ v }}', '"{{ v }}"', "'{{ v }}'"])('delivers each value unchanged to a shell through %s', (word) => {
  const script = VALUES.map((v) => render(`printf '%s\\n' ${word}`, 'run.sh', v)).join('\n');
  expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(`${VALUES.join('\n')}\n`);
});

it.each([
  ['app.xml', '<a b="{{ v }}"/>', '<&"', '<a b="&#60;&#38;&#34;"/>'],
  ['app.yaml', 'url: http://{{ v }}/x', 'db-1:80', 'url: http://db-1:80/x'],
  ['app.yaml', 'title: Shop - {{ v }}', '1.10', 'title: Shop - 1.10'],
  ['app.yaml', 'password: {{ v }}', '123456', 'password: "123456"'],
  ['app.json', '{ "a": 1, "apiKey": {{ v }} }', 'true', '{ "a": 1, "apiKey": "true" }'],
  ['app.yaml', 'hidePassword: {{ v }}', true, 'hidePassword: true'],
  ['app.yaml', 'k: {{ v | raw }}', '[a, b]', 'k: [a, b]'],
  ['app.json', '{{ v }}', '{\n"a": 1 }', '{\n"a": 1 }'],
  ['app.json', '[{{ v | split: "+" | join: "," }}]', '80+81', '[80,81]'],
  ['app.json', `["{{ v | split: "+" | join: '","' }}"]`, 'a+b"', '["a","b\\""]'],
  ['app.yaml', 'k: [{{ v | split: "+" | join: ", " }}]', 'a+b', 'k: [a, b]'],
  ['.env', 'K={{ v }}', 'a b#', "K='a b#'"],
  ['nginx.conf', 'server {{ v }};', '10.0.0.1:80 weight=2', 'server 10.0.0.1:80 weight=2;'],
])('writes into %s through %s the value %j', (target, text, v, expected) => {
  expect(render(text, target, v)).toBe(expected);
});

it.each([
  ['app.yaml', 'url: http://{{ v }}/x', 'a #b'],
  ['app.toml', "k = '{{ v }}'", "it's"],
  ['app.conf', 'password "{{ v }}"', String.raw`a\b`],
  ['app.conf', 'user {{ v }}', 'a\nadmin yes'],
])('rejects what %s cannot hold in %s', (target, text, v) => {
  expect(() => render(text, target, v)).toThrow(`the value would change in ${target}`);
});
