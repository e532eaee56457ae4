/**
 * Tells whether a failed call may have followed a redirect. Its error then looks as if nothing was sent, although the instance has carried
 * the request out. The clients follow redirects by themselves, so this file reads the answers from Node's diagnostics channels.
 *
 * Those do not say to which call an answer belongs. A redirect therefore marks every open attempt at its instance, which can only prevent
 * a retry, and never cause one.
 */
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest, IncomingMessage } from 'node:http';

export interface RedirectWatch {
  hasRedirected: boolean;
  end(): void;
}

const open = new Map<RedirectWatch, string>();
let isSubscribed = false;

const CHANNELS = Object.entries({
  'undici:request:headers': (message: unknown): void => {
    const { request, response } = message as {
      readonly request: { readonly origin: string | URL; readonly path: string };
      readonly response: { readonly statusCode: number };
    };
    if (isRedirect(response.statusCode)) mark(String(request.origin), request.path);
  },
  'http.client.response.finish': (message: unknown): void => {
    const { request, response } = message as { readonly request: ClientRequest; readonly response: IncomingMessage };
    if (!isRedirect(response.statusCode!)) return;
    const { host, path, protocol, socket } = request;
    mark(`${protocol}//${host.includes(':') ? `[${host}]` : host}:${socket?.remotePort}`, path);
    // Through a tunnel, only the header names the instance.
    mark(`${protocol}//${String(request.getHeader('host'))}`, path);
  },
});

/** Watches the answers of the server at the URL, until `end` is called. */
export function watchRedirects(url: string): RedirectWatch {
  if (!isSubscribed) for (const [name, listener] of CHANNELS) subscribe(name, listener);
  isSubscribed = true;
  const watch: RedirectWatch = {
    hasRedirected: false,
    end: () => void open.delete(watch),
  };
  open.set(watch, url);
  return watch;
}

/** A request to a proxy has the whole URL as its path. */
function mark(origin: string, path: string): void {
  const answered = originOf(path.startsWith('/') ? origin : path);
  for (const [watch, url] of open) watch.hasRedirected ||= originOf(url) === answered;
}

const originOf = (url: string): string => (URL.canParse(url) ? new URL(url).origin : url);
const isRedirect = (status: number): boolean => status >= 300 && status < 400 && status !== 304;
