import { request as httpRequest } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import type { LookupFunction } from 'node:net';
import type { Duplex } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import { addressOf, type Probe, type TcpTarget, UnhealthyStatusError } from './probe.js';

/** Lets a server tell health checks from calls. */
export const CHECK_USER_AGENT = 'corral-check';

const REDIRECTS_MAX = 10;

export interface HttpTarget extends TcpTarget {
  readonly path: string;
  /** Whether to connect over TLS. The certificate is not verified, because the check is only about availability. */
  readonly tls?: boolean | undefined;
  /** The probe asks for this name in the TLS handshake. Default: the name in the `Host` header. */
  readonly tlsServerName?: string | undefined;
  /** The healthy statuses. Default: 200 to 299. */
  readonly statuses?: readonly number[] | undefined;
  /** Default: GET. */
  readonly method?: string | undefined;
  /** A `Host` among these headers changes only the request, and never where the probe connects. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The probe follows up to ten redirects that stay on `host`. A redirect to another host fails it. Default: false. */
  readonly followsRedirects?: boolean | undefined;
  /** The probe calls this before a redirect leads it to another port. It returns the `lookup` for that port, or throws to forbid it. */
  readonly lookupFor?: ((port: number) => LookupFunction) | undefined;
  /** A simulation opens the connections with this function, in place of sockets. */
  readonly connect?: ((port: number) => Duplex) | undefined;
}

interface Head {
  readonly status: number;
  readonly location: string | undefined;
}

/**
 * Healthy when a request is answered with a status from 200 to 299. For a URL, the request is a GET, redirects are not followed, and
 * the certificate of `https:` is verified.
 */
export const httpProbe =
  (target: string | URL | HttpTarget): Probe =>
  async (signal) => {
    const isUrl = typeof target === 'string' || !('path' in target);
    const { status } = await (isUrl
      ? headOf({ ...urlToHttpOptions(new URL(target)), signal })
      : lastHeadOf(target, signal));
    if ((isUrl ? undefined : target.statuses)?.includes(status) ?? (status >= 200 && status < 300)) return;
    throw new UnhealthyStatusError(isUrl ? withoutPassword(target) : `${addressOf(target)}${target.path}`, status);
  };

const withoutPassword = (url: string | URL): string => String(url).replace(/^(\w+:\/\/)[^/]*@/, '$1');

async function lastHeadOf(target: HttpTarget, signal: AbortSignal): Promise<Head> {
  const { host = '127.0.0.1', method = 'GET', path, port, tls = false } = target;
  const authority = Object.entries(target.headers ?? {}).find(([name]) => name.toLowerCase() === 'host')?.[1];
  let hop: Hop = { authority, method, path, port, tls };
  let { lookup } = target;
  for (let count = 0; count <= REDIRECTS_MAX; count += 1) {
    const head = await headOf({ ...optionsOf(target, hop), ...(lookup && { lookup }), host, signal }, target.onConnect);
    if (target.followsRedirects !== true || !isRedirect(head.status) || head.location === undefined) return head;
    const next = redirectedHop(hop, host, head.status, head.location);
    if (next.port !== hop.port) lookup = target.lookupFor?.(next.port) ?? lookup;
    hop = next;
  }
  throw new Error(`the server has redirected the check more than ${REDIRECTS_MAX} times`);
}

function optionsOf({ connect, headers, tlsServerName }: HttpTarget, hop: Hop): RequestOptions {
  const { authority, method, path, port, tls } = hop;
  return {
    protocol: tls ? 'https:' : 'http:',
    port,
    path,
    method,
    // Node sets headers in order and ignores their case, so this `host` replaces a `Host` of the target.
    headers: { ...headers, ...(authority !== undefined && { host: authority }) },
    rejectUnauthorized: false,
    ...(tlsServerName !== undefined && { servername: tlsServerName }),
    ...(connect && { agent: undefined, createConnection: () => connect(port) }),
  };
}

function headOf(options: RequestOptions, onConnect?: () => void): Promise<Head> {
  return new Promise((resolve, reject) => {
    const send = options.protocol === 'https:' ? httpsRequest : httpRequest;
    const headers = { 'user-agent': CHECK_USER_AGENT, ...(options.headers as Record<string, string> | undefined) };
    const request = send({ agent: false, ...options, headers }, (response) => {
      resolve({ status: response.statusCode ?? 0, location: response.headers.location });
      response.destroy();
    });
    if (onConnect !== undefined)
      request.once('socket', (socket) => (socket.connecting ? socket.once('connect', onConnect) : onConnect()));
    request.on('error', reject).end();
  });
}

// This section decides where a redirect leads a probe. It is pure.

/** A hop is one request of a probe. It has no host, because a probe never leaves that of its target. */
interface Hop {
  /** The value of the `Host` header. If it is undefined, the address and the port are used. */
  readonly authority: string | undefined;
  readonly method: string;
  readonly path: string;
  readonly port: number;
  readonly tls: boolean;
}

/** A server may call its own host by any of these names. */
const OWN_NAMES = ['localhost', '127.0.0.1', '[::1]'];

const isRedirect = (status: number): boolean => [301, 302, 303, 307, 308].includes(status);

/** Returns the request that a redirect asks for. @throws if the location is not on `host` */
function redirectedHop(hop: Hop, host: string, status: number, location: string): Hop {
  const scheme = hop.tls ? 'https' : 'http';
  const own = new URL(`${scheme}://${addressOf({ host, port: hop.port })}`);
  const asked = new URL(`${scheme}://${hop.authority ?? own.host}${hop.path}`);
  const url = URL.canParse(location, asked.href) ? new URL(location, asked) : undefined;
  const names = [asked.hostname, own.hostname, ...OWN_NAMES];
  if (url === undefined || !/^https?:$/.test(url.protocol) || !names.includes(url.hostname))
    throw new Error(`checks follow redirects only within the instance, and not to ${url?.origin ?? 'an invalid URL'}`);
  const tls = url.protocol === 'https:';
  const keepsMethod = status === 307 || status === 308 || hop.method === 'HEAD';
  return {
    authority: url.host,
    method: keepsMethod ? hop.method : 'GET',
    path: url.pathname + url.search,
    // A `Host` header need not name the port that the probe has connected to.
    port: url.origin === asked.origin ? hop.port : Number(url.port || (tls ? 443 : 80)),
    tls,
  };
}
