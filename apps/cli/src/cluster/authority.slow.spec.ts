import { expect, it } from '@jest/globals';
import { X509Certificate } from 'node:crypto';
import { issueCertificate, needsRenewal, nextAuthority } from './authority.js';

const DAY_MS = 86_400_000;

it('renews a certificate that is not yet valid, is half spent or lacks a name, and issues one that Apple accepts', async () => {
  const [authority, hosts] = [await nextAuthority(), ['a.shop', '127.0.0.1', '::1']];
  const pem = await issueCertificate(authority, 'host-1', hosts);
  const { validFrom, validTo } = new X509Certificate(pem);
  expect(Date.parse(validTo) - Date.parse(validFrom)).toBeLessThan(825 * DAY_MS);
  const after = (days: number): boolean => needsRenewal(pem, authority, hosts, Date.now() + days * DAY_MS);
  expect([-500, 0, 400, 420].map(after)).toEqual([true, false, false, true]);
  expect(needsRenewal(pem, authority, [...hosts, 'corral.shop'], Date.now())).toBe(true);
}, 120_000);
