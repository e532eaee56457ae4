import type { ServiceRoutes } from './service-routes.js';

/** Works like the global `fetch`, and sends a request for a service to one of its instances. @throws NoInstanceError */
export async function routeFetch(
  routes: ServiceRoutes | undefined,
  input: string | URL | Request,
  init: RequestInit,
): Promise<Response> {
  const url = input instanceof Request ? input.url : String(input);
  if (routes?.has(url) !== true) return fetch(input, init);
  const request = input instanceof Request ? { ...(await initOf(input)), ...init } : init;
  return routes.call(url, {
    signal: request.signal ?? undefined,
    body: request.body,
    // Every Request has a signal, so only one in the options shows that the caller sets a limit.
    timeoutMs: init.signal ? Infinity : undefined,
    send: (address, signal) => fetch(address, { ...request, signal }),
  });
}

async function initOf(request: Request): Promise<RequestInit> {
  const { body, headers, method, redirect, signal } = request;
  return { headers, method, redirect, signal, body: body && (await request.arrayBuffer()) };
}
