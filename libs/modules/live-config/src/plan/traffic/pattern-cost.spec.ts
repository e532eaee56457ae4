import { expect, it } from '@jest/globals';
import { findCostlyPattern } from './pattern-check.js';

const placed = (pattern: string): { path: string; pattern: string } => ({ path: '/p', pattern });

it.each([
  '/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}',
  '/users/[A-Za-z0-9_-]{1,128}/orders',
  '(\\d{1,3}\\.){3}\\d{1,3}',
  '(?i)/[\\w-]+/\\p{L}+',
])('an ordinary pattern may be compiled: %s', (pattern) => {
  expect(findCostlyPattern([placed(pattern)])).toBeUndefined();
});

it.each(['a{1000}a{1000}', '\\pL{1000}', '(((abcdefgh){10}){10}){10}', '(?i)[b-\\x{10fffe}][b-\\x{10fffe}]'])(
  'a pattern that blocks the platform is rejected with the limit: %s',
  (pattern) => {
    expect(findCostlyPattern([placed(pattern)])?.message).toContain('must cost at most 10000');
  },
);

it('many patterns may not cost too much together', () => {
  const patterns = Array.from({ length: 10 }, () => placed('a{1000}'));
  expect(findCostlyPattern(patterns.slice(0, 7))).toBeUndefined();
  expect(findCostlyPattern(patterns)?.message).toContain('over 50000');
});
