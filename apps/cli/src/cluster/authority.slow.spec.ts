import { expect, it } from '@jest/globals';
import { X509Certificate } from 'node:crypto';
import { CertificateAuthority } from '../production/certificate-authority.js';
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

it('issues RSA certificates with an RSA CA, and after its rotation P-256 ones that lead back to it', async () => {
  const { credentials } = await CertificateAuthority.create('Corral CA 1');
  const old = { ...credentials, generation: 1, crossCerts: [], earlierCerts: [] };
  expect(new X509Certificate(await issueCertificate(old, 'host-1', [])).publicKey.asymmetricKeyType).toBe('rsa');
  const next = await nextAuthority(old);
  const leaf = new X509Certificate(await issueCertificate(next, 'host-1', []));
  const cross = new X509Certificate(next.crossCerts[0]!);
  for (const { publicKey } of [leaf, cross])
    expect(publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
  expect([leaf.verify(cross.publicKey), cross.verify(new X509Certificate(old.cert).publicKey)]).toEqual([true, true]);
}, 120_000);
