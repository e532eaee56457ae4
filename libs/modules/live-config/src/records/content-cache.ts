import { BoundedCache } from '../values/background/bounded-cache.js';
import { workOf } from '../values/background/pace.js';
import { runWithin, type TimeBudget } from '../values/background/run-in-background.js';
import { type ParseTask, perform } from '../values/background/tasks.js';
import type { DocumentFormat } from '../values/documents.js';
import { parseContent } from '../values/formats/parse.js';
import { documentId, type DocumentKey } from '../values/names.js';
import type { ConfigValue } from '../values/tree.js';
import type { ReleaseRecord } from './record.js';

/*
 * What this process has read and checked, by SHA-256. All readers and subscriptions of a process share
 * one copy: a release that reaches a thousand of them is decoded and parsed once. Only what is stored
 * is in here, encrypted values as tokens; nothing that was decrypted.
 */

const CHARACTERS_MAX = 16 * 1024 * 1024;

const texts = new BoundedCache<string>(CHARACTERS_MAX);
const records = new BoundedCache<ReleaseRecord>(CHARACTERS_MAX);
const values = new BoundedCache<ConfigValue>(CHARACTERS_MAX);

/** Contents as text. */
export const textCache = {
  get: (hash: string): string | undefined => texts.get(hash),
  set: (hash: string, text: string): void => texts.set(hash, text, text.length),
};

/** Records of releases. */
export const recordCache = {
  get: (hash: string): ReleaseRecord | undefined => records.get(hash),
  set: (hash: string, record: ReleaseRecord, sizeBytes: number): void =>
    records.set(hash, deepFreeze(record), sizeBytes),
};

/** Values of documents; frozen, because all readers share them. */
export const valueCache = {
  get: (hash: string, format: DocumentFormat): ConfigValue | undefined => values.get(`${format}:${hash}`),
  set: (hash: string, format: DocumentFormat, value: ConfigValue, characters: number): void =>
    values.set(`${format}:${hash}`, deepFreeze(value), characters),
};

/** The value of a content whose hash is known. @throws as `parseContent` */
export function parseCached(hash: string, format: DocumentFormat, content: string, document: string): ConfigValue {
  const known = valueCache.get(hash, format);
  if (known !== undefined) return known;
  const value = deepFreeze(parseContent(format, content, document));
  valueCache.set(hash, format, value, content.length);
  return value;
}

/** Whether parsing a document would hold up the event loop. */
export function isLarge(format: DocumentFormat, content: string): boolean {
  return format !== 'text' && workOf(format, content) > 1;
}

/** Parses a document, in a worker thread if it is large. @throws as `parseContent` */
export async function parseInBackground(
  how: ParseTask['how'],
  { content, format, ...key }: DocumentKey & Pick<ParseTask, 'content' | 'format'>,
  budget?: TimeBudget,
): Promise<ConfigValue> {
  const task = { kind: 'parse', how, format, content, document: documentId(key) } as const;
  return (isLarge(format, content) ? runWithin(task, budget, task.document) : perform(task)) as Promise<ConfigValue>;
}

const parsing = new Map<string, Promise<ConfigValue>>();

/** Parses a large document ahead, so that `parseCached` finds its value. Does nothing for a small one. @throws as `parseContent` */
export async function parseAhead(
  hash: string,
  format: DocumentFormat,
  content: string,
  document: string,
  budget?: TimeBudget,
): Promise<void> {
  if (!isLarge(format, content) || valueCache.get(hash, format) !== undefined) return;
  const key = `${format}:${hash}`;
  const underWay = parsing.get(key) ?? parseInBackground('values', { format, content, name: document }, budget);
  parsing.set(key, underWay);
  try {
    valueCache.set(hash, format, await underWay, content.length);
  } finally {
    parsing.delete(key);
  }
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  for (const item of Object.values(value)) deepFreeze(item);
  return Object.freeze(value);
}
