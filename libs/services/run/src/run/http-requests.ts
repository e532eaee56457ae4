/** `fetch` would load a second HTTP client. Both functions throw an error with the answer, unless its status is 2xx. */
import { withOutput } from '../process/output-tail.js';

const BODY_LENGTH_MAX = 8_000_000;

/** The server has answered with another status than 2xx. */
export class HttpStatusError extends Error {
  constructor(
    message: string,
    readonly statusCode: number,
    readonly location?: string | undefined,
  ) {
    super(message);
  }
}

/** Sends an empty POST. */
export async function httpPost(url: string, signal: AbortSignal): Promise<void> {
  await send('POST', url, 'the reload request', signal);
}

/** Resolves with the body. */
export const httpGet = (url: string, signal: AbortSignal): Promise<string> => send('GET', url, 'the request', signal);

async function send(method: string, url: string, subject: string, signal: AbortSignal): Promise<string> {
  const { request } = url.startsWith('https:') ? await import('node:https') : await import('node:http');
  return new Promise((resolve, reject) => {
    const fail = (cause: NodeJS.ErrnoException): void =>
      reject(new Error(`${subject} failed: ${cause.message || cause.code}`, { cause }));
    const sent = request(url, { method, agent: false, signal }, (response) => {
      let body = '';
      const { statusCode = 0 } = response;
      response.setEncoding('utf8').on('data', (text: string) => {
        body += text;
        if (body.length > BODY_LENGTH_MAX) sent.destroy(new Error(`the answer exceeds ${BODY_LENGTH_MAX} characters`));
      });
      response.on('error', fail).on('end', () => {
        if (statusCode >= 200 && statusCode < 300) return resolve(body);
        const { message } = withOutput(`${subject} was answered with status ${statusCode}`, body);
        reject(new HttpStatusError(message, statusCode, response.headers.location));
      });
    });
    sent.on('error', fail).end();
  });
}
