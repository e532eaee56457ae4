import { expect, it } from '@jest/globals';
import { requestTarget } from './transport.js';

it('keeps a parameter in one segment, and leaves undefined out of the query', () => {
  const input = { path: { name: 'a/b?c#d' }, query: { key: 'x&y', none: undefined, profiles: ['a', 'b'] } };
  expect(requestTarget('/v1/locks/{name}', input)).toBe('/v1/locks/a%2Fb%3Fc%23d?key=x%26y&profiles=a&profiles=b');
});

it.each(['', '.', '..'])('rejects the parameter %j, which would select another route', (name) => {
  expect(() => requestTarget('/v1/locks/{name}', { path: { name } })).toThrow('name must not be empty');
});
