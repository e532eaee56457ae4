import { expect, it } from '@jest/globals';
import { nameOfPrincipal } from './kerberos-logins.js';

it.each([
  ['kafka/broker1@EXAMPLE.COM', false, false, 'kafka/broker1@EXAMPLE.COM'],
  ['kafka/broker1@EXAMPLE.COM', true, false, 'kafka@EXAMPLE.COM'],
  ['kafka/broker1@EXAMPLE.COM', false, true, 'kafka/broker1'],
  ['alice@EXAMPLE.COM', true, true, 'alice'],
  ['alice@ELSEWHERE.COM', true, true, 'alice@ELSEWHERE.COM'],
])('the id of %s, without host: %s, without realm: %s, is %s', (principal, isHostRemoved, isRealmRemoved, id) => {
  expect(nameOfPrincipal(principal, 'EXAMPLE.COM', { isHostRemoved, isRealmRemoved })).toBe(id);
});
