import { expect, it } from '@jest/globals';
import { failingInstancesOf, slowInstanceOf, troubledFirst } from './traffic-troubles.js';

const route = (name: string, durations: number[], failures = [0, 0, 0]) => ({
  name,
  perSecond: 1,
  failedShare: failures.reduce((a, b) => a + b) / 3,
  p95Ms: Math.max(...durations),
  instances: durations.map((p95Ms, at) => ({ name: `web-${at}`, perSecond: 1, failedShare: failures[at]!, p95Ms })),
});

it('puts the least busy routes first if they fail or have a slow instance, and names that instance', () => {
  const search = route('search', [40, 1500, 32]);
  const checkout = route('checkout', [9, 9, 9], [0, 0, 1]);
  const routes = [route('home', [2, 9, 2]), route('export', [2000, 2400, 1900]), search, checkout];
  expect(troubledFirst(routes).map(({ name }) => name)).toEqual(['checkout', 'search', 'export', 'home']);
  expect(routes.map((each) => slowInstanceOf(each)?.name)).toEqual([undefined, undefined, 'web-1', undefined]);
  expect(failingInstancesOf(checkout).map(({ name }) => name)).toEqual(['web-2']);
});
