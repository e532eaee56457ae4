import { crossCertificate } from '@corral/identity/internal';
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { CertificateAuthority } from '../production/certificate-authority.js';
import type { Authority } from './cluster.js';

/** A caller's copy of the CA may be this many rotations old. Each costs a certificate in every handshake. */
const CROSS_CERTS_MAX = 3;
const LIFETIME_MS_MAX = 825 * 86_400_000;

/** Returns the first CA of a cluster, or the successor of one. Certificates of both accept each other, so hosts may change in any order. */
export async function nextAuthority(before?: Authority): Promise<Authority> {
  const generation = (before?.generation ?? 0) + 1;
  const { cert, key } = (await CertificateAuthority.create(`Corral CA ${generation}`, 'ec')).credentials;
  if (before === undefined) return { generation, cert, key, crossCerts: [], earlierCerts: [] };
  const crossCerts = [await crossCertificate(cert, before.cert, before.key), ...before.crossCerts];
  return {
    generation,
    cert,
    key,
    crossCerts: crossCerts.slice(0, CROSS_CERTS_MAX),
    earlierCerts: [before.cert, ...before.earlierCerts],
  };
}

export const trustedCertsOf = ({ cert, earlierCerts }: Authority): string => [cert, ...earlierCerts].join('');

/** Returns a new certificate, its chain and its key in one PEM text. */
export async function issueCertificate(authority: Authority, name: string, hosts: readonly string[]): Promise<string> {
  // Hosts renew by themselves, so a cluster with an RSA CA keeps that key type, on which its cipher suites may depend.
  const keyType = new X509Certificate(authority.cert).publicKey.asymmetricKeyType === 'rsa' ? 'rsa' : 'ec';
  const { cert, key } = await new CertificateAuthority(authority).issue(name, hosts, keyType);
  const chain = authority.crossCerts.filter((each) => Date.parse(new X509Certificate(each).validTo) > Date.now());
  return [cert, ...chain, key].join('');
}

/**
 * A certificate is renewed when it is unreadable, is not from the present CA, lacks one of the hosts, or has lived half of its time. It is also
 * renewed if some clients would refuse it, because a wrong clock has dated it in the future, or because it lasts too long.
 */
export function needsRenewal(pem: string, authority: Authority, hosts: readonly string[], nowMs: number): boolean {
  try {
    const certificate = new X509Certificate(pem);
    const [fromMs, toMs] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
    const covers = (host: string): boolean =>
      (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
    if (nowMs < fromMs || nowMs > (fromMs + toMs) / 2 || toMs - fromMs >= LIFETIME_MS_MAX) return true;
    return !hosts.every(covers) || !certificate.verify(new X509Certificate(authority.cert).publicKey);
  } catch {
    return true;
  }
}
