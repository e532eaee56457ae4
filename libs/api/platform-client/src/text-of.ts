import type { Readable } from 'node:stream';

/** Works like `text` of node:stream/consumers, whose iterator and decoder cost a tenth of a short request's CPU time. */
export function textOf(stream: Readable): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    const fail = (): void => reject(stream.errored ?? new Error('the connection ended during the response'));
    if (stream.destroyed) return fail();
    stream.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    stream.on('end', () => resolve(text));
    stream.on('error', reject).on('close', () => stream.readableEnded || fail());
  });
}
