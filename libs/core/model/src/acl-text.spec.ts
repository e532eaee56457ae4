import { expect, it } from '@jest/globals';
import { formatAcl, OPEN_ACL, parseAcl } from './acl.js';

it.each(['world:anyone:cdrwa', 'digest:ann:x1y2=:cdrw', 'x509:CN=a:b,O=c:r'])('%s is read as it is written', (text) => {
  expect(formatAcl(parseAcl(text)!)).toBe(text);
});

it('the open ACL is world:anyone:cdrwa', () => {
  expect(OPEN_ACL.map(formatAcl)).toEqual(['world:anyone:cdrwa']);
});

it.each(['', 'world', 'world:anyone', 'world:anyone:', 'world:anyone:x', ':anyone:r'])('%j is no entry', (text) => {
  expect(parseAcl(text)).toBeUndefined();
});
