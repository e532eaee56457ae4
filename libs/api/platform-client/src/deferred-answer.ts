import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { textOf } from './text-of.js';

/** With this preference, a platform sends a line break every few seconds while a request waits, so that no proxy ends it. */
export const PROGRESS = 'corral-progress';

/** Returns the real response behind one that has kept its connection alive. That follows the line breaks: a status, a space and the body. */
export async function finalResponse(response: IncomingMessage): Promise<IncomingMessage> {
  if (response.headers['preference-applied'] !== PROGRESS) return response;
  const [, status, body] = /^\n*(\d{3}) (.*)$/s.exec(await textOf(response)) ?? [];
  if (body === undefined) throw new Error('the connection ended during the wait');
  const statusCode = Number(status);
  const headers = { 'content-type': statusCode < 300 ? 'application/json' : 'application/problem+json' };
  return Object.assign(Readable.from([body]), { statusCode, headers }) as IncomingMessage;
}
