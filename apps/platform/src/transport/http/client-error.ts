import { ProblemError } from '@corral/api';
import type { Socket } from 'node:net';

/** Answers bytes that are no HTTP request, or none that Node reads, and hangs up. */
export function answerClientError(error: Error & { readonly code?: string }, socket: Socket): void {
  // Browsers and proxies open connections in advance, and would take an answer that waits there for that of their first request.
  const isUnused = socket.bytesRead === 0;
  // In the other cases the client is gone, or this would end up inside an answer under way.
  if (isUnused || error.code === 'ECONNRESET' || !socket.writable || socket.bytesWritten > 0) {
    socket.destroy();
    return;
  }
  const problem = problemBehind(error.code);
  const text = JSON.stringify(problem.toDocument(undefined));
  socket.end(
    `HTTP/1.1 ${problem.status} Bad Request\r\nContent-Type: application/problem+json; charset=utf-8\r\n` +
      `Content-Length: ${Buffer.byteLength(text)}\r\nConnection: close\r\n\r\n${text}`,
  );
}

function problemBehind(code: string | undefined): ProblemError {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return new ProblemError('malformed-request', 'the path and the headers are longer than 16 KiB together');
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new ProblemError('malformed-request', 'the request did not come to its end in time');
    default:
      return new ProblemError('malformed-request', `this is not an HTTP request (${code ?? 'unknown'})`);
  }
}
