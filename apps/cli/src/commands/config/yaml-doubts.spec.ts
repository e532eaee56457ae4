import { expect, it } from '@jest/globals';
import { yamlDoubts } from './yaml-doubts.js';

it.each([
  ['a: 1\ndebug: off', 'main:2: debug: the value is delivered as a string, but is a boolean'],
  ['pages: { 404: /missing }', 'main:1: 404: the key is delivered as a string'],
  ['ports: [22:22]', 'ports: the value is delivered as a string, but is a number'],
  ['mode: 0755', 'mode: the value is delivered as a string, but is a number'],
  ['day: 2027-01-31', 'day: the date is delivered as a string'],
])('warns of %j', (content, warning) => {
  expect(yamlDoubts(content, 'main')).toEqual([expect.stringContaining(warning)]);
});

it.each(['a: "off"\n"404": 1.5\nb: [true, 10, 0, 1.5e+3, x, null]\nc: &c {}\nd: { <<: *c }', '%YAML 1.1\n---\na: off'])(
  'does not warn of %j',
  (content) => expect(yamlDoubts(content, 'main')).toEqual([]),
);
