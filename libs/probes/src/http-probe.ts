import { request as httpRequest } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { urlToHttpOptions } from 'node:url';
import { addressOf, type Probe, type TcpTarget, UnhealthyStatusError } from './probe.js';

/** Lets a server tell health checks from calls. */
export const CHECK_USER_AGENT = 'corral-check';

export interface HttpTarget extends TcpTarget {
  readonly path: string;
  /** The certificate is not verified: the check is about availability. */
  readonly tls?: boolean | undefined;
  /** The healthy statuses. Default: 200 to 299. */
  readonly statuses?: readonly number[] | undefined;
}

/** Healthy when a GET is answered with a status from 200 to 299. Redirects are not followed. The certificate of an `https:` URL is verified. */
export const httpProbe =
  (target: string | URL | HttpTarget): Probe =>
  async (signal) => {
    const isUrl = typeof target === 'string' || !('path' in target);
    const status = await statusOf({ ...(isUrl ? urlToHttpOptions(new URL(target)) : optionsOf(target)), signal });
    if ((isUrl ? undefined : target.statuses)?.includes(status) ?? (status >= 200 && status < 300)) return;
    throw new UnhealthyStatusError(isUrl ? withoutPassword(target) : `${addressOf(target)}${target.path}`, status);
  };

const withoutPassword = (url: string | URL): string => String(url).replace(/^(\w+:\/\/)[^/]*@/, '$1');

function optionsOf({ host = '127.0.0.1', port, path, tls, lookup }: HttpTarget): RequestOptions {
  const protocol = tls === true ? 'https:' : 'http:';
  return { protocol, host, port, path, rejectUnauthorized: false, ...(lookup && { lookup }) };
}

function statusOf(options: RequestOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    const send = options.protocol === 'https:' ? httpsRequest : httpRequest;
    const request = send({ ...options, agent: false, headers: { 'user-agent': CHECK_USER_AGENT } }, (response) => {
      resolve(response.statusCode ?? 0);
      response.destroy();
    });
    request.on('error', reject).end();
  });
}
