/** The preferences (RFC 7240) that Corral's clients send. A client that sends none is not affected. */
import { ProblemError } from '@corral/api';
import { type Ensemble, UNREACHABLE } from '../../core/ensemble/ensemble.js';
import type { HttpReply, HttpRequest } from './exchange.js';

type Requested = { readonly request: Pick<HttpRequest, 'headers'> };

export const CURRENT = 'corral-current';
const PROGRESS = 'corral-progress';
const PROGRESS_MS = 5_000;

/** The responses whose head has been sent before their outcome is known. */
const deferred = new WeakSet<object>();

export const prefers = ({ request }: Requested, preference: string): boolean =>
  request.headers['prefer']?.includes(preference) === true;

/** Refuses a request before it has run, so that its client can repeat even a write at another platform. @throws ProblemError */
export function checkCurrent(reply: Requested, ensemble: Pick<Ensemble, 'isCutOff'>): void {
  if (!ensemble.isCutOff || !prefers(reply, CURRENT)) return;
  throw new ProblemError('ensemble-away', `${UNREACHABLE}; try another platform`, {
    headers: { 'Preference-Applied': CURRENT, 'Retry-After': '1' },
  });
}

/**
 * Sends a line break every few seconds while a request waits, because a proxy ends a silent request. Short repeated waits would not do:
 * a wait for a lock would lose its place in line, and a switchover cannot be repeated. Returns the function that stops it.
 */
export function showProgress(reply: HttpReply, ensemble: Ensemble, abort: (reason: Error) => void): () => void {
  if (!prefers(reply, PROGRESS)) return () => undefined;
  const { raw } = reply;
  let wasCutOff = false;
  return ensemble.clock.every(PROGRESS_MS, () => {
    // The client would otherwise keep waiting here, although another platform could serve it.
    if (wasCutOff && ensemble.isCutOff) abort(new ProblemError('ensemble-away', UNREACHABLE));
    wasCutOff = ensemble.isCutOff;
    if (!raw.headersSent) {
      const { statusCode } = raw;
      // The type is that of a stream, because proxies neither buffer nor compress it.
      raw.writeHead(200, {
        'Cache-Control': 'no-store',
        'Content-Type': 'text/event-stream',
        'Preference-Applied': PROGRESS,
        'X-Accel-Buffering': 'no',
        'X-Request-Id': reply.request.id,
      });
      raw.statusCode = statusCode;
      deferred.add(raw);
    }
    if (deferred.has(raw)) raw.write('\n');
  });
}

export const isDeferred = ({ raw }: HttpReply): boolean => deferred.has(raw);

/** Ends a deferred response with its real status and body. Metrics and the audit log record that status. */
export function endDeferred(reply: HttpReply, status: number, json: string): void {
  reply.hijack().raw.statusCode = status;
  reply.raw.end(`${status} ${json}`);
}
