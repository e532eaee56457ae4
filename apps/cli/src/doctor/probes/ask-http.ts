import { request } from 'node:http';
import { request as requestTls } from 'node:https';
import { lookUpFirst } from '../../host/look-up.js';
import type { StrangerAccess } from '../facts.js';
import { ANY_CERTIFICATE } from './peer-certificate.js';

const ANSWER_MS_MAX = 3_000;
/** 503: the platform would answer if it had its ensemble. */
const ACCESS: ReadonlyMap<number | undefined, StrangerAccess> = new Map([
  [200, 'served'],
  [401, 'rejected'],
  [403, 'rejected'],
  [503, 'served'],
]);

/** How a GET without credentials ended. */
export interface HttpAnswer {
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
