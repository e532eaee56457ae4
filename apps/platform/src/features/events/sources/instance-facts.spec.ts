import type { Znode } from '@corral/client';
import { describe, expect, it } from '@jest/globals';
import { healthFactOf, healthOf } from './instance-facts.js';

const recovered = { registration: 1, status: 'UP', own: { health: 'passing' } } as const;
const factOf = (record: object) => healthFactOf({ data: Buffer.from(JSON.stringify(record)) } as Znode);
const failing = (name: string) => ({ name, health: 'failing', reason: 'disk full' });

describe('the health of an instance in the timeline', () => {
  it('follows the instance, although the copy of its report in the health record is behind', () => {
    const fact = factOf({ health: 'failing', checks: [failing('self')], copied: ['self'] });
    expect(healthOf(recovered, fact)).toEqual({ health: 'passing' });
  });

  it('fails with a check that a platform runs', () => {
    const fact = factOf({ health: 'failing', checks: [failing('self'), failing('http')], copied: ['self'] });
    expect(healthOf(recovered, fact)).toMatchObject({ health: 'failing', reason: 'http: disk full' });
  });

  it('trusts the summary in a record that does not name its copies', () => {
    const fact = factOf({ health: 'failing', reason: 'self: disk full', checks: [failing('self')] });
    expect(healthOf(recovered, fact)).toMatchObject({ health: 'failing', reason: 'self: disk full' });
  });
});
