/** What a KV read asks for, and its answer. Pure. */
import { invalidField } from '@corral/api/internal';
import { NAME_PATTERN } from '@corral/live-config/internal';
import { type Answer, jsonAnswer, MISSING, textAnswer } from '../http/answer.js';
import type { Pair } from './release-keys.js';

/** Spring's context for what all applications share. It stays empty: each application's own context has the defaults of its release. */
export const SHARED_CONTEXT = 'application';

export interface KvRequest {
  readonly key: string;
  readonly form: 'entry' | 'keys' | 'raw' | 'recurse';
  readonly separator: string;
  /** Absent if the key ends before or within this part, or if no such name can exist. */
  readonly namespace: string | undefined;
  readonly application: string | undefined;
}

const CONTEXT = /^[^/]*\/(?:([^/,]*)[/,]|([^/,]*)\.(?:ya?ml|properties)$)/;
const validName = (name: string | undefined): string | undefined => (NAME_PATTERN.test(name ?? '') ? name : undefined);

export const isList = ({ form }: KvRequest): boolean => form === 'keys' || form === 'recurse';

/** @throws ProblemError */
export function readKvRequest(path: string, query: URLSearchParams): KvRequest {
  const key = path.replace(/^\//, '');
  const form = (['keys', 'recurse', 'raw'] as const).find((name) => query.has(name)) ?? 'entry';
  const namespace = validName(/^([^/]*)\//.exec(key)?.[1]);
  const [, folder, file] = CONTEXT.exec(key) ?? [];
  const application = namespace && validName(folder ?? file);
  const request = { key, form, separator: query.get('separator') ?? '', namespace, application } as const;
  if (key === '' && !isList(request)) throw invalidField('the key', 'is required without recurse or keys');
  return request;
}

export function kvAnswer(pairs: readonly Pair[], { form, key: prefix, separator }: KvRequest, index: string): Answer {
  if (pairs.length === 0) return form === 'keys' && prefix === '' ? jsonAnswer([]) : MISSING;
  if (form === 'raw') return textAnswer(pairs[0]![1], 200, 'text/plain');
  const sorted = pairs.toSorted(([a], [b]) => (a < b ? -1 : 1));
  if (form === 'keys') {
    const keys = sorted.map(([key]) => {
      const end = separator === '' ? -1 : key.indexOf(separator, prefix.length);
      return end < 0 ? key : key.slice(0, end + separator.length);
    });
    return jsonAnswer([...new Set(keys)]);
  }
  // By hand, since an index may be too large for a double.
  const entries = sorted.map(([key, value]) => {
    const encoded = value === '' ? 'null' : `"${Buffer.from(value).toString('base64')}"`;
    return `{"LockIndex":0,"Key":${JSON.stringify(key)},"Flags":0,"Value":${encoded},"CreateIndex":${index},"ModifyIndex":${index}}`;
  });
  return textAnswer(`[${entries.join(',')}]`, 200, 'application/json');
}
