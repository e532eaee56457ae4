/**
 * Makes the same calls with `fetch` and with `corral.fetch`, and prints both outcomes of each as JSON. It is a program, because Jest's
 * sandbox has other globals than Node.js. It needs `--expose-gc`.
 */
import { TestCorral } from '@corral/sdk/testing';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

type Call = (send: typeof fetch, url: string) => Promise<Response>;

/** What the instances have got during one call. */
let seen: string[] = [];

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { pathname, searchParams: query } = new URL(request.url!, 'http://any');
  const { authorization, 'content-length': length, 'content-type': type, referer } = request.headers;
  const body = await text(request);
  seen.push(JSON.stringify([request.method, pathname, authorization, length, type, referer, body]));
  response.writeHead(Number(query.get('status') ?? 200), { location: query.get('to') ?? '/' }).write('first');
  if (pathname !== '/stall') response.end(' last');
}

async function listen(): Promise<[port: number, close: () => void]> {
  const server = createServer((request, response) => void answer(request, response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return [(server.address() as AddressInfo).port, () => server.close()];
}

const kit = new TestCorral();
const [[port], [secondPort], [closedPort, close]] = await Promise.all([listen(), listen(), listen()]);
close();
for (const each of [port, secondPort]) await kit.addInstance({ service: 'orders', port: each });
const corral = await kit.connect({ http: { ejection: false } });

const post = { method: 'POST', headers: { authorization: 'user-1' }, body: 'tea' };
const streamed = (): RequestInit => ({ ...post, body: new Blob(['t', 'ea']).stream(), duplex: 'half' });
const calls: Record<string, Call> = {
  'a POST': (send, url) => send(`${url}/a?b=c#d`, post),
  'a URL object': (send, url) => send(new URL(url)),
  'a status 500': (send, url) => send(`${url}/?status=500`, post),
  'a Request': (send, url) => send(new Request(url, { ...post, referrer: 'http://shop.example/' })),
  'a Request with options': (send, url) => send(new Request(url, post), { method: undefined, body: 'milk' }),
  'a Request as the options': (send, url) => send(url, new Request('http://shop.example/', post)),
  'inherited options': (send, url) => send(url, Object.create(post) as RequestInit),
  'a streamed body': (send, url) => send(url, streamed()),
  'a streamed body that is redirected': (send, url) => send(`${url}/?status=307`, streamed()),
  'a manual redirect': (send, url) => send(`${url}/?status=302`, { redirect: 'manual' }),
  'a forbidden redirect': (send, url) => send(`${url}/?status=302`, { redirect: 'error' }),
  'an aborted signal': (send, url) => send(url, { signal: AbortSignal.abort() }),
  'a body that stalls': async (send, url) => {
    // On a slow machine the limit may come before the request does. The error is the same, so only that is compared.
    await send(`${url}/stall`, { signal: AbortSignal.timeout(1000) })
      .then(async (response) => {
        await sleep(10);
        globalThis.gc!();
        return Promise.race([response.text(), sleep(20_000)]);
      })
      .finally(() => (seen = []));
    return new Response('the limit was ignored');
  },
};
for (const status of [301, 302, 303, 307, 308]) {
  calls[`a redirect ${status}`] = (send, url) => send(`${url}/?status=${status}&to=/next`, post);
  calls[`a redirect ${status} to a closed port`] = (send, url) =>
    send(`${url}/?status=${status}&to=http://127.0.0.1:${closedPort}/`, post);
}

async function outcomeOf(call: Call, send: typeof fetch, url: string): Promise<object> {
  seen = [];
  const result = await call(send, url)
    .then(async (response) => [response.status, response.redirected, await response.text()])
    .catch(({ cause, name }: Error) => [name, (cause as NodeJS.ErrnoException | undefined)?.code]);
  return { result, seen };
}

const [plain, wrapped]: [Record<string, object>, Record<string, object>] = [{}, {}];
// The call that stalls is the last, because its request may arrive after its end.
const ordered = Object.entries(calls).sort(([a], [b]) => Number(a.includes('stalls')) - Number(b.includes('stalls')));
for (const [name, call] of ordered) {
  plain[name] = await outcomeOf(call, fetch, `http://127.0.0.1:${port}`);
  wrapped[name] = await outcomeOf(call, corral.fetch, 'http://orders');
}
process.stdout.write(JSON.stringify({ plain, wrapped }), () => process.exit(0));
