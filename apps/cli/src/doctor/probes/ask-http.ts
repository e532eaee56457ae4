import type { X509Certificate } from 'node:crypto';
import { request } from 'node:http';
import { request as requestTls } from 'node:https';
import { isIP } from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import { lookUpFirst } from '../../host/look-up.js';
import type { CertificateFacts, StrangerAccess } from '../facts.js';

const ANSWER_MS_MAX = 3_000;
/** 503: the platform would answer if it had its ensemble. */
const ACCESS: ReadonlyMap<number | undefined, StrangerAccess> = new Map([
  [200, 'served'],
  [401, 'rejected'],
  [403, 'rejected'],
  [503, 'served'],
]);

/** How a GET without credentials ended. */
interface HttpAnswer {
  readonly access: StrangerAccess;
  /** The server's clock minus this machine's, as exactly as the header `Date` tells. */
  readonly clockOffsetMs: number | undefined;
}

/** Sends a GET without credentials. `undefined`: there is no such page. */
export async function askHttp(
  place: { readonly host: string; readonly port: number; readonly hasTls?: boolean },
  path: string,
): Promise<HttpAnswer | undefined> {
  const { hasTls = false, host, port } = place;
  const lookup = await lookUpFirst(host);
  return new Promise((resolve) => {
    const beganAtMs = Date.now();
    const options = { host, port, path, lookup, timeout: ANSWER_MS_MAX, agent: false };
    const sent = hasTls ? requestTls({ ...options, ...ANY_CERTIFICATE }) : request(options);
    sent.once('response', (response) => {
      response.destroy();
      const { headers, statusCode } = response;
      const access = ACCESS.get(statusCode);
      resolve(access && { access, clockOffsetMs: clockOffset(headers.date, beganAtMs, Date.now()) });
    });
    sent.once('timeout', () => sent.destroy());
    sent.on('error', () => resolve(undefined));
    sent.once('close', () => resolve(undefined));
    sent.end();
  });
}

/** 0 if the date fits into the time of the request. The header has whole seconds. */
function clockOffset(date: string | undefined, beganAtMs: number, endedAtMs: number): number | undefined {
  const earliestMs = Date.parse(date ?? '');
  if (Number.isNaN(earliestMs)) return undefined;
  if (earliestMs > endedAtMs) return earliestMs - endedAtMs;
  return Math.min(0, earliestMs + 999 - beganAtMs);
}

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
