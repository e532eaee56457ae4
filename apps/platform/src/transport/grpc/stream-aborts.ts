import { ProblemError } from '@corral/api';
import { withDeadline } from '@corral/timing';
import type { ServerDuplexStream } from '@grpc/grpc-js';

/** How long a caller may take for the first message of a stream. */
const FIRST_MESSAGE_MS_MAX = 5_000;

/** Returns the messages of a caller. The default iterator would destroy the call after the last one, before its status is sent. */
export function messagesOf(stream: ServerDuplexStream<object, object>): AsyncIterator<object> {
  return stream.iterator({ destroyOnReturn: false }) as AsyncIterator<object>;
}

/** The first message of a stream. @throws ProblemError when it does not come in time, and the reason of the signal */
export async function firstMessage(
  messages: Pick<AsyncIterator<object>, 'next'>,
  signal: AbortSignal,
): Promise<IteratorResult<object>> {
  const late = (): Error => new ProblemError('malformed-request', `no message within ${FIRST_MESSAGE_MS_MAX} ms`);
  return withDeadline({ timeoutMs: FIRST_MESSAGE_MS_MAX, signal, late }, () => messages.next());
}

/** The first message of a stream, which stays there to be read; `undefined` if the stream ends without one. @throws ProblemError, StreamBrokenError */
export async function peekMessage(stream: ServerDuplexStream<object, object>): Promise<object | undefined> {
  const broken = new AbortController();
  stream.once('cancelled', () => broken.abort(new StreamBrokenError()));
  const next = (): Promise<IteratorResult<object>> =>
    new Promise((resolve) => {
      stream.once('end', () => resolve({ done: true, value: undefined }));
      stream.once('data', (value: object) => {
        stream.pause().unshift(value);
        resolve({ value });
      });
    });
  return (await firstMessage({ next }, broken.signal)).value as object | undefined;
}

/** The caller is gone without ending its stream. */
export class StreamBrokenError extends Error {
  override readonly name = 'StreamBrokenError';
}
