import { expect, it } from '@jest/globals';
import { acceptedCountIn, Arrivals } from './open-connections.js';
import { acceptedAt } from './socket-table.js';

type Sample = readonly [count: number, others?: string];

it.each<[string, Sample[], number | undefined]>([
  ['an idle program', [[7], [7], [7, ''], [7, '']], undefined],
  ['a call just before the drain', [[7], [8], [8, ''], [8, '']], 2000],
  ['calls that go on', [[7], [8], [9, ''], [10, '']], 0],
  ['the calls of another program', [[7, 'a'], [8], [9, 'a b c'], [10, 'c d']], undefined],
  [
    'a call among those',
    [
      [7, 'a'],
      [9, 'a b'],
      [10, 'a b c'],
    ],
    1000,
  ],
])('tells when a connection last arrived, for %s', (_name, samples, sinceMs) => {
  const arrivals = new Arrivals();
  for (const [second, [count, others]] of samples.entries())
    arrivals.note(count, second * 1000, others === undefined ? undefined : new Set(others.match(/\w/g)));
  expect(arrivals.sinceMs((samples.length - 1) * 1000)).toBe(sinceMs);
});

it('reads the count, and knows none on another system', () => {
  const text = 'Ip: Forwarding\nIp: 2\nTcp: ActiveOpens PassiveOpens AttemptFails\nTcp: 5 3 0\n';
  expect([text, ''].map(acceptedCountIn)).toEqual([3, undefined]);
});

it('counts a local connection of another listener once, and no call to the same port of another machine', () => {
  const row = (local: string, remote: string, state: string): string =>
    `   0: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000     0        0 0 1`;
  const table = [
    row('00000000:1F90', '00000000:0000', '0A'),
    row('0100007F:1F90', '0100007F:C000', '01'),
    row('0100007F:C000', '0100007F:1F90', '01'),
    row('0100007F:C001', '0200007F:1F90', '06'),
    row('0100000A:C002', '0200000A:1F90', '01'),
  ];
  expect([...acceptedAt(table.join('\n'), new Set([8080]))]).toEqual(['1F90 C000', '1F90 C001']);
});
