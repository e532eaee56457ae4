/** HTTP requests that no library would send. */
import { request } from 'node:http';

/** Sends a request with these headers, whatever they are, on a connection of its own; resolves to the status. */
export function statusOf(
  url: string,
  method: string,
  headers: Readonly<Record<string, string>>,
  body = '',
): Promise<number> {
  return new Promise((resolve, reject) => {
    const sent = request(
      url,
      { method, agent: false, headers: { ...headers, 'Content-Length': String(body.length) } },
      (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      },
    );
    sent.once('error', reject);
    sent.end(body);
  });
}
