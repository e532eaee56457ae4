import { expect, it } from '@jest/globals';
import { describeProblems, describeRule } from './describe-mesh.js';

it('groups proxies by their problem, the largest group first', () => {
  const proxy = (id: string, more: object) => ({ id, service: 'shop', hasIdentity: true, release: 1, ...more });
  const rejection = { release: 2, error: 'no such file' };
  const proxies = [
    proxy('a', { certificateError: 'forbidden' }),
    proxy('b', { rejection }),
    proxy('c', {}),
    proxy('d', { rejection }),
  ];
  expect(describeProblems(proxies)).toEqual([
    { title: 'Release 2 is rejected by b and 1 more', cause: 'no such file' },
    { title: 'No certificate is issued to a', cause: 'forbidden' },
  ]);
});

it.each([
  [{ from: ['shop', 'cart'] }, 'shop, cart'],
  [{ from: ['*'], methods: ['GET'], paths: ['/a', '/b/*'] }, 'any service: GET /a, /b/*'],
  [{ plaintext: true, paths: ['/health'] }, 'callers without an identity: /health'],
])('describes the rule %j', (rule, text) => {
  expect(describeRule(rule)).toBe(text);
});
