import { ProblemError } from '@corral/api';
import { ANONYMOUS, authorize } from '@corral/serving';
import { describe, expect, it } from '@jest/globals';
import { Authenticator } from './authenticator.js';
import { OPEN_STORE, type TokenStore } from './token-store.js';

const ada = { name: 'ada', grants: [{ role: 'reader', namespace: 'shop' } as const] };
const tokens: TokenStore = {
  isOpen: false,
  find: (token) => (token === 't1' ? ada : undefined),
  isCurrent: () => true,
  onChange: () => undefined,
  close: () => undefined,
};

const HERE = '127.0.0.1';

function kindOf(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    if (error instanceof ProblemError) return error.kind;
  }
  return 'none';
}

describe('the authenticator', () => {
  const authenticator = new Authenticator(tokens, () => 0);

  it('knows a caller by its token', () => {
    expect(authenticator.identify('Bearer t1', HERE)).toBe(ada);
    expect(authenticator.identify('bearer t1', HERE)).toBe(ada);
  });

  it.each([undefined, '', 'Bearer', 'Bearer t2', 'Basic t1', 'Bearer t1 t1', 'Bearer t1\0'])('refuses %j', (header) => {
    expect(kindOf(() => authenticator.identify(header, HERE))).toBe('unauthenticated');
  });

  it('limits invalid tokens per address, and accepts valid ones all the same', () => {
    let nowMs = 0;
    const watchful = new Authenticator(tokens, () => nowMs);
    const guess = (address = HERE): string => kindOf(() => watchful.identify('Bearer guess', address));
    const guesses = Array.from({ length: 30 }, () => guess());
    expect(new Set(guesses.slice(0, 20))).toEqual(new Set(['unauthenticated']));
    expect(new Set(guesses.slice(20))).toEqual(new Set(['too-many-requests']));
    expect(watchful.identify('Bearer t1', HERE)).toBe(ada);
    expect(guess('127.0.0.2')).toBe('unauthenticated');
    nowMs += 1_000;
    expect([guess(), guess()]).toEqual(['unauthenticated', 'too-many-requests']);
  });

  it('tells those apart who are unknown from those who may not', () => {
    expect(kindOf(() => authorize(ada, 'writer', { kind: 'namespace', namespace: 'shop' }))).toBe('forbidden');
    expect(kindOf(() => authorize(ada, 'reader', { kind: 'namespace', namespace: 'shop' }))).toBe('none');
  });

  it('accepts all callers where no token is needed', () => {
    expect(new Authenticator(OPEN_STORE, () => 0).identify(undefined, HERE)).toBe(ANONYMOUS);
  });
});
