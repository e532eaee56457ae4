/** A client compares `NO_PROXY` with the address of the instance, because it never sees the name that the program has called. */
import http from 'node:http';
import https from 'node:https';

type Dispatcher = NonNullable<RequestInit['dispatcher']>;

let agents: { readonly httpAgent: http.Agent; readonly httpsAgent: https.Agent } | undefined;

/** Whether `NO_PROXY` lists the host of the URL, or a domain of it. */
export function isProxyExcluded(url: string): boolean {
  const entries = (process.env['no_proxy'] || process.env['NO_PROXY'])?.toLowerCase().split(/[\s,]+/) ?? [];
  if (entries.length === 0) return false;
  const host = `.${new URL(url).hostname}`;
  return entries.some((entry) => entry !== '' && host.endsWith(`.${entry.replace(/^\*?\.|:80$/g, '')}`));
}

/**
 * Returns the options with which `fetch` bypasses the proxy of the environment. Undici's agent for that proxy is known by the direct agent
 * that it contains, because a subclass or a bundler changes its name. Any other dispatcher is the program's own choice.
 */
export function directFetchOptions(): RequestInit {
  const globalOf = (version: number): object =>
    Object(Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`))) as object;
  const used = globalOf(parseInt(process.versions['undici'] ?? '') >= 8 ? 2 : 1);
  const dispatcher = directAgentIn(used);
  if (dispatcher !== undefined) return { dispatcher };
  // Undici 8 gives an older `fetch` an adapter for its agent, and the direct agent needs one too.
  const adapted = directAgentIn(globalOf(2));
  const isAdapter = typeof Reflect.get(used.constructor, 'wrapHandler') === 'function';
  return adapted && isAdapter ? { dispatcher: Reflect.construct(used.constructor, [adapted]) as Dispatcher } : {};
}

function directAgentIn(dispatcher: object): Dispatcher | undefined {
  const key = Object.getOwnPropertySymbols(dispatcher).find(({ description }) => description === 'no proxy agent');
  return key && (Reflect.get(dispatcher, key) as Dispatcher);
}

/** Returns the options with which axios bypasses that proxy. Node's global agents may use it too. */
export function directAxiosOptions(): object {
  const { options } = http.globalAgent as { readonly options?: { readonly proxyEnv?: unknown } };
  if (options?.proxyEnv === undefined) return { proxy: false };
  agents ??= { httpAgent: new http.Agent({ keepAlive: true }), httpsAgent: new https.Agent({ keepAlive: true }) };
  return { proxy: false, ...agents };
}
