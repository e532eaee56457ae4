import { withDeadline } from '@corral/client/internal';
import { createHmac } from 'node:crypto';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Host } from '../../core/host/host.js';
import { readSecrets, type WebhookSpec } from '../../core/settings/webhooks.js';
import type { ProbeGuard } from '../workers/probe-guard.js';
import type { Message } from './outbox.js';

const TIMEOUT_MS = 15_000;

/** One attempt, signed as Standard Webhooks specifies. Redirects are not followed. @throws unless the answer is 2xx */
export async function sendMessage(
  spec: WebhookSpec,
  { id, body }: Message,
  { clock, connect }: Host,
  guard: ProbeGuard,
  stop: AbortSignal,
): Promise<void> {
  const url = new URL(spec.url);
  const isTls = url.protocol === 'https:';
  const lookup = guard.lookupFor(url.hostname.replace(/^\[|\]$/gu, ''), Number(url.port || (isTls ? 443 : 80)));
  const timestamp = String(Math.floor(clock.wallClockMs() / 1000));
  const signatures = readSecrets(spec.secretFile).map(
    (key) => `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')}`,
  );
  const headers = {
    'content-type': 'application/json',
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': signatures.join(' '),
  };
  const connection = connect === undefined ? { agent: false } : { createConnection: () => connect(url) };
  const post = (signal: AbortSignal): Promise<number> =>
    new Promise((resolve, reject) => {
      const request = (isTls ? httpsRequest : httpRequest)(
        url,
        { method: 'POST', headers, lookup, signal, ...connection },
        (response) => {
          resolve(response.statusCode ?? 0);
          response.destroy();
        },
      );
      request.on('error', reject).end(body);
    });
  const status = await withDeadline({ timeoutMs: TIMEOUT_MS, signal: stop, timers: clock }, post);
  if (status < 200 || status > 299) throw new Error(`the receiver answered with status ${status}`);
}
