import { expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Issuer } from './issuer.js';
import { type Authority, nextStepMs, rotated, signingAt, trustedAt } from './rotation.js';

const lifetimeMs = 1000;
const issuer = (id: string, root = id, expiresAtMs = 1e9): Issuer => ({
  id,
  subject: id,
  isBuiltIn: true,
  key: '',
  expiresAtMs,
  chain: [id, root],
});
const first: readonly Authority[] = [{ ...issuer('a'), signsFromMs: 0 }];
const ids = (authorities: readonly Authority[]): string[] => authorities.map(({ id }) => id);

it('any two workloads with valid certificates trust each other, whenever each last heard from a platform', () => {
  const time = fc.integer({ min: 0, max: 6000 });
  const age = fc.integer({ min: 0, max: lifetimeMs - 1 });
  const skew = fc.integer({ min: -25, max: 25 });
  const workload = fc.record({ ageMs: age, skewMs: skew });
  const property = fc.property(fc.array(time, { maxLength: 5 }), time, workload, workload, (times, nowMs, ...pair) => {
    const history = [{ atMs: -Infinity, authorities: first }];
    for (const atMs of times.sort((a, b) => a - b)) {
      const { authorities } = history.at(-1)!;
      if (authorities.at(-1)!.signsFromMs > atMs) continue;
      history.push({
        atMs,
        authorities: rotated(authorities, issuer(`r${history.length}`), { nowMs: atMs, lifetimeMs }),
      });
    }
    const [server, client] = pair.map(({ ageMs, skewMs }) => {
      const { authorities } = history.findLast(({ atMs }) => atMs <= nowMs - ageMs)!;
      const trusted = trustedAt(authorities, nowMs - ageMs + skewMs);
      return { trusts: ids(trusted), signer: signingAt(trusted, nowMs - ageMs + skewMs).id };
    });
    expect(client!.trusts).toContain(server!.signer);
  });
  fc.assert(property, { seed: 7, numRuns: 3000 });
});

it('adds the root, then signs with it, then drops the old one', () => {
  const schedule = rotated(first, issuer('b'), { nowMs: 100, lifetimeMs });
  const at = (nowMs: number) => [
    signingAt(schedule, nowMs).id,
    ids(trustedAt(schedule, nowMs)),
    nextStepMs(schedule, nowMs),
  ];
  expect(at(100)).toEqual(['a', ['a', 'b'], 1200]);
  expect(at(1200)).toEqual(['b', ['a', 'b'], 2300]);
  expect(at(2300)).toEqual(['b', ['b'], Infinity]);
});

it('signs at once with an intermediate of the same root, or if the old CA has expired', () => {
  expect(signingAt(rotated(first, issuer('b', 'a'), { nowMs: 5, lifetimeMs }), 5).id).toBe('b');
  const expired = [{ ...issuer('a', 'a', 4), signsFromMs: 0 }];
  expect(signingAt(rotated(expired, issuer('b'), { nowMs: 5, lifetimeMs }), 5).id).toBe('b');
});

it('is idempotent, and rejects a second rotation and a CA that expires too soon', () => {
  const terms = { nowMs: 100, lifetimeMs };
  const schedule = rotated(first, issuer('b'), terms);
  expect(rotated(schedule, issuer('b'), terms)).toEqual(schedule);
  expect(() => rotated(schedule, issuer('c'), terms)).toThrow('a rotation is in progress');
  expect(() => rotated(first, issuer('b', 'b', 2000), terms)).toThrow('expires too soon');
});
