import { expect, it } from '@jest/globals';
import { causeOf, termsOf } from './causes.js';

const first = { to: 'a', cause: 'first-start', beganAtMs: 10, activeAtMs: 10 } as const;

it('the time line has the terms of the active, and the gaps between them', () => {
  const second = { from: 'a', to: 'b', cause: 'crash', beganAtMs: 50, activeAtMs: 55 } as const;
  expect(termsOf({ transitions: [first, second], active: { id: 'b', token: 2, sinceMs: 55 } }, 100)).toEqual([
    { candidate: 'a', fromMs: 10, toMs: 50, began: first },
    { candidate: 'b', fromMs: 55, toMs: 100, began: second },
  ]);
  expect(termsOf({ transitions: [first], vacantSinceMs: 40 }, 100)[0]?.toMs).toBe(40);
});

it('a restart is a failure only after a loss that left a gap', () => {
  const restart = { ...first, cause: 'restart', gapMs: 59_000 } as const;
  const restarts = [restart, { ...restart, oldActive: 'stopped' as const }, { ...restart, gapMs: 0 }];
  expect(restarts.map((each) => causeOf(each).isFailure)).toEqual([true, false, false]);
});
