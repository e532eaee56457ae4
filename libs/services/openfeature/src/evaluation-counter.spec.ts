import { expect, it } from '@jest/globals';
import { SILENT } from './check-definition.js';
import { EvaluationCounter } from './evaluation-counter.js';
import { FlagSet } from './flag-set.js';

it('counts by variant, names no plain text, and begins anew when the counts are taken', () => {
  const disabled = { state: 'DISABLED', variants: { a: 'x' }, defaultVariant: 'a' };
  const counter = new EvaluationCounter();
  const flags = new FlagSet({ dark: true, key: 'hunter2', old: disabled }, undefined, undefined, counter);
  expect(flags.faultSince(flags, 'dark')).toBeUndefined();
  for (const name of ['dark', 'dark', 'key', 'new']) flags.resolve('boolean', name, false, {}, SILENT);
  for (const name of ['key', 'old']) flags.resolve('string', name, '', {}, SILENT);
  expect(counter.take().map(({ name, variants }) => [name, variants])).toEqual([
    ['dark', { on: 2 }],
    ['key', { '(error)': 1, '(value)': 1 }],
    ['old', { "(program's default)": 1 }],
    ['new', { '(not defined)': 1 }],
  ]);
  expect(counter.take()).toEqual([]);
  for (let i = 0; i < 1000; i += 1) flags.resolve('boolean', `user-${i}`, false, {}, SILENT);
  expect(counter.take()).toHaveLength(200);
});
