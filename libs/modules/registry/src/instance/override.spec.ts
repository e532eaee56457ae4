import { expect, it } from '@jest/globals';
import { statusUnder } from './override.js';

it.each([
  ['UP', { isEvacuated: true }, 'DRAINING'],
  ['DOWN', { isEvacuated: true }, 'DOWN'],
  ['UP', { isEvacuated: true, status: 'DOWN' }, 'DOWN'],
  ['DOWN', { status: 'DRAINING' }, 'DRAINING'],
  ['DOWN', { weight: 2 }, 'DOWN'],
] as const)('callers see an instance that is %s under %j as %s', (ownStatus, override, expected) => {
  expect(statusUnder(ownStatus, override)).toBe(expected);
});
