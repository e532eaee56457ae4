/** What a script can rely on in an answer, and where two answers differ. */
import { isDeepStrictEqual } from 'node:util';
import type { Request } from './sequences.js';

export interface Answer {
  readonly status: number;
  readonly body: unknown;
}

/** These fields differ from run to run, or are prose for people. */
const VARYING = /[aA]tMs$|^(?:leaseId|index|revision|requestId|detail|message|heartbeatEveryMs)$/;
/** A user's own data is in these fields, so a key that is added there is a difference. */
const USER_DATA = new Set(['values', 'metadata']);

export async function send(url: string, { body, method, path }: Request): Promise<Answer> {
  const response = await fetch(url + path, {
    method,
    ...(body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  const text = await response.text();
  return { status: response.status, body: text === '' ? undefined : JSON.parse(text) };
}

/** Lists the fields of a release's answer that today's lacks or has changed. A new field is no difference, because no program reads it. */
export function differencesOf(released: unknown, today: unknown, path = ''): string[] {
  // A warning is prose too, but a script may search for its words, so it may only gain a remedy at its end.
  if (/\.warnings\.\d+$/.test(path) && String(today).startsWith(`${String(released)}; `)) return [];
  const isComparedByField =
    isObject(released) &&
    isObject(today) &&
    !USER_DATA.has(path.slice(path.lastIndexOf('.') + 1)) &&
    (!Array.isArray(released) || released.length === today['length']);
  if (!isComparedByField)
    return isDeepStrictEqual(released, today)
      ? []
      : [`${path}: ${JSON.stringify(released)} became ${JSON.stringify(today)}`];
  return Object.keys(released)
    .filter((key) => !VARYING.test(key))
    .flatMap((key) => differencesOf(released[key], today[key], `${path}.${key}`));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
