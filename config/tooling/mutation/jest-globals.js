/** The part of `@jest/globals` that the specs of pure rules use, on Mocha. */
import { bind } from 'jest-each';

export { expect } from 'expect';

/** Mocha sets its globals only when it loads a spec, so they are looked up at each call. */
const named = (name) => {
  const define = (...args) => globalThis[name](...args.slice(0, 2));
  return Object.assign(define, { each: bind(define, false) });
};

export const describe = named('describe');
export const it = named('it');
export const beforeEach = named('beforeEach');
export const afterEach = named('afterEach');
