import { unlessAborted } from '@corral/timing';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Duplex } from 'node:stream';

const WITHOUT_BODY: readonly number[] = [204, 205, 304];

/**
 * Returns a `fetch` that uses Node's HTTP client over `connect`. It opens one connection for each request, and follows no redirects. The
 * body of a request must be text or bytes. `waiting` wraps each wait for the server.
 */
export function fetchOver(
  connect: (url: URL) => Duplex,
  waiting: <T>(answer: Promise<T>) => Promise<T> = (answer) => answer,
): typeof fetch {
  return async (target, { body, headers, method = 'GET', signal } = {}) => {
    const url = new URL(target);
    const content = body as string | Buffer | undefined;
    const length = content === undefined ? {} : { 'content-length': Buffer.byteLength(content) };
    const sent = request(url, {
      method,
      headers: { ...length, ...Object.fromEntries(new Headers(headers)) },
      signal: signal ?? undefined,
      createConnection: () => connect(url),
    });
    // After the head, a failure reaches the reader of the body.
    sent.on('error', () => undefined).end(content);
    const [head] = (await waiting(unlessAborted(once(sent, 'response'), signal ?? undefined))) as [IncomingMessage];
    const status = head.statusCode!;
    const received = Object.entries(head.headers).map(([name, value]): [string, string] => [name, String(value)]);
    if (WITHOUT_BODY.includes(status)) {
      head.resume();
      return new Response(null, { status, headers: received });
    }
    const chunks = head[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    const pull = async (stream: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      const { done, value } = await waiting(chunks.next());
      if (done === true) stream.close();
      else stream.enqueue(value);
    };
    // Without a buffer, it waits for the server only while the caller reads.
    const stream = new ReadableStream({ pull, cancel: () => void sent.destroy() }, { highWaterMark: 0 });
    return new Response(stream, { status, headers: received });
  };
}
