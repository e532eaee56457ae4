import { withDeadline } from '@corral/timing';
import { createHmac } from 'node:crypto';
import { type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Host } from '../../core/host/host.js';
import { type EventType, readSecrets, type WebhookSpec } from '../../core/settings/webhooks.js';
import type { ProbeGuard } from '../background/probe-guard.js';
import type { Message } from './outbox.js';

const TIMEOUT_MS = 15_000;
/** One wrong header must not hold up events until they are dropped. */
const RETRY_AFTER_MS_MAX = 3_600_000;

/** The receiver has answered with another status than 2xx. */
export class ReceiverError extends Error {
  override readonly name = 'ReceiverError';

  /** `retryAfterMs` is 0 if the receiver has not asked for a pause. */
  constructor(
    readonly status: number,
    readonly retryAfterMs: number,
  ) {
    super(`the receiver answered with status ${status}`);
  }
}

/** One attempt, signed as Standard Webhooks specifies. Redirects are not followed. @throws unless the answer is 2xx */
export async function sendMessage(
  spec: WebhookSpec,
  { id, body: standard }: Message,
  { clock, connect }: Host,
  guard: ProbeGuard,
  stop: AbortSignal,
): Promise<void> {
  const url = new URL(spec.url);
  const isTls = url.protocol === 'https:';
  const lookup = guard.lookupFor(url.hostname.replace(/^\[|\]$/gu, ''), Number(url.port || (isTls ? 443 : 80)));
  const timestamp = String(Math.floor(clock.wallClockMs() / 1000));
  const body = spec.format === 'slack' ? slackBody(standard) : standard;
  const signatures = (spec.secretFile === undefined ? [] : readSecrets(spec.secretFile)).map(
    (key) => `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')}`,
  );
  const headers = {
    'content-type': 'application/json',
    // Web application firewalls reject a request without one.
    'user-agent': 'Corral-Webhook',
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    ...(signatures.length > 0 && { 'webhook-signature': signatures.join(' ') }),
  };
  const connection = connect === undefined ? { agent: false } : { createConnection: () => connect(url) };
  const post = (signal: AbortSignal): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const request = (isTls ? httpsRequest : httpRequest)(
        url,
        { method: 'POST', headers, lookup, signal, ...connection },
        (response) => {
          resolve(response);
          response.destroy();
        },
      );
      request.on('error', reject).end(body);
    });
  const { headers: answer, statusCode: status = 0 } = await withDeadline(
    { timeoutMs: TIMEOUT_MS, signal: stop, timers: clock },
    post,
  );
  if (status < 200 || status > 299)
    throw new ReceiverError(status, delayMsOf(answer['retry-after'] ?? '', clock.wallClockMs()));
}

/** `Retry-After` has seconds or a date. */
function delayMsOf(header: string, nowMs: number): number {
  const delayMs = /^\d+$/u.test(header) ? Number(header) * 1000 : Date.parse(header) - nowMs;
  return delayMs > 0 ? Math.min(delayMs, RETRY_AFTER_MS_MAX) : 0;
}

/** The limit of Discord's Slack-compatible endpoint. */
const TEXT_LENGTH_MAX = 2000;

interface EventData {
  readonly namespace?: string;
  readonly application?: string;
  readonly release?: number;
  readonly restoredRelease?: number;
  readonly revertedRelease?: number;
  readonly author?: string;
  readonly comment?: string;
  readonly reason?: string;
  readonly id?: string;
  readonly decision?: { readonly by?: string };
  readonly group?: string;
  readonly from?: string;
  readonly to?: string;
  readonly cause?: string;
  /** Of an event of the timeline. */
  readonly subject?: { readonly name: string };
  readonly text?: string;
}

const scopeOf = ({ application, namespace }: EventData): string => `${namespace}/${application}`;
const noteOf = (text: string | undefined): string => (text ? ` (${text})` : '');
const undoneIn = ({ restoredRelease, revertedRelease }: EventData): string =>
  restoredRelease === undefined ? `reverted release ${revertedRelease}` : `rolled back to release ${restoredRelease}`;
const decided = (verb: string) => (data: EventData) =>
  `${scopeOf(data)}: ${data.decision?.by} ${verb} change ${data.id} by ${data.author}${noteOf(data.comment)}`;

const SENTENCES: Readonly<Record<EventType, (data: EventData) => string>> = {
  'config.released': (data) =>
    `${scopeOf(data)}: ${data.author} published release ${data.release}${noteOf(data.comment)}`,
  'config.rolled_back': (data) =>
    data.reason === undefined
      ? `${scopeOf(data)}: ${data.author} ${undoneIn(data)}${noteOf(data.comment)}`
      : `${scopeOf(data)}: release ${data.release} was withdrawn, and ${data.restoredRelease} is in force${noteOf(data.reason)}`,
  'config.suspected': (data) => `${scopeOf(data)}: release ${data.release} may be bad${noteOf(data.reason)}`,
  'config.schedule_failed': (data) =>
    `${scopeOf(data)}: the scheduled change ${data.id} by ${data.author} has failed${noteOf(data.reason)}`,
  'approval.requested': (data) =>
    `${scopeOf(data)}: change ${data.id} by ${data.author} awaits approval${noteOf(data.comment)}`,
  'approval.approved': decided('approved'),
  'approval.rejected': decided('rejected'),
  'failover.completed': ({ cause, from, group, to }) =>
    `Failover group ${group}: ${to} is active${from ? ` instead of ${from}` : ''}${noteOf(cause)}`,
};

function timelineSentence({ subject, text }: EventData): string | undefined {
  return subject === undefined || subject.name === '*' ? text : `${subject.name}: ${text}`;
}

/** The standard body of an event as one sentence, for Slack's incoming webhooks. */
export function slackBody(body: string): string {
  const { data, type } = JSON.parse(body) as { readonly type: string; readonly data: EventData };
  // A later release may have queued an event of a new type.
  const plain = Object.hasOwn(SENTENCES, type) ? SENTENCES[type as EventType](data) : (timelineSentence(data) ?? type);
  // Unescaped, a comment could mention everyone, or disguise a link.
  const text = plain.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  return JSON.stringify({ text: text.slice(0, TEXT_LENGTH_MAX) });
}
