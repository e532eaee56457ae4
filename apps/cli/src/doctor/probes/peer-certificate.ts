import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import { lookUpFirst } from '../../host/look-up.js';
import type { CertificateFacts } from '../facts.js';

const ANSWER_MS_MAX = 3_000;

/** A stranger takes every certificate. It is judged apart from what the port lets strangers do. */
export const ANY_CERTIFICATE: ConnectionOptions = { rejectUnauthorized: false };

/** The certificate that a port shows; `undefined`: it does not use TLS, or does not answer. */
export async function peerCertificate(host: string, port: number): Promise<X509Certificate | undefined> {
  const lookup = await lookUpFirst(host);
  return new Promise((resolve) => {
    const servername = isIP(host) === 0 ? host : '';
    const socket = connect({ host, port, servername, lookup, ...ANY_CERTIFICATE });
    const end = (certificate?: X509Certificate): void => {
      socket.destroy();
      resolve(certificate);
    };
    socket.setTimeout(ANSWER_MS_MAX, () => end());
    socket.once('secureConnect', () => end(socket.getPeerX509Certificate()));
    socket.on('error', () => end());
    socket.once('close', () => end());
  });
}

/** `hosts`: by which others call the server. */
export function certificateFacts(
  where: string,
  certificate: X509Certificate,
  hosts: readonly string[],
): CertificateFacts {
  const names = (host: string): boolean =>
    (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
  return {
    where,
    validFromMs: Date.parse(certificate.validFrom),
    expiresAtMs: Date.parse(certificate.validTo),
    unnamedHosts: hosts.filter((host) => !names(host)),
  };
}
