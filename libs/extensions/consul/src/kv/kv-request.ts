/** These pure functions read what a KV read asks for, and encode keys as Consul does. */
import { invalidField } from '@corral/api/internal';
import { unpooled } from '@corral/client/internal';
import type { Scope } from '@corral/live-config';
import { baseOfKeys, isLooseScope, namespaceOfKey, scopeOfKey } from '../keys/key-place.js';
import type { KeyValue } from '../keys/key-table.js';
import { type Answer, jsonAnswer, MISSING, textAnswer } from '../http/answer.js';
import type { KeyStamp } from './indexes/key-indexes.js';

export interface KvRequest {
  readonly key: string;
  readonly form: 'entry' | 'keys' | 'raw' | 'recurse';
  readonly separator: string;
  /** The namespace is absent if the key ends before or within it, or if no such name can exist. */
  readonly namespace: string | undefined;
  /** The scope is absent if the keys of a list may be in several. */
  readonly scope: Scope | undefined;
  /** Whether the request reads a whole Spring context, as a folder or as a file. */
  readonly isContext: boolean;
}

/** A key as Consul's API shows it. */
export interface KvPair extends KeyStamp {
  readonly key: string;
  readonly flags: string;
  readonly value: KeyValue;
}

const CONTEXT_ENDING = /^(?:,[^/]*)?(?:\/|\.ya?ml|\.properties)$/;

export const isList = ({ form }: Pick<KvRequest, 'form'>): boolean => form === 'keys' || form === 'recurse';

/** Removes a leading slash from a key. Consul redirects a path with two slashes in a row, which has the same effect. */
export const keyOfPath = (path: string): string => path.replace(/^\//, '');

/** @throws ProblemError */
export function readKvRequest(path: string, query: URLSearchParams): KvRequest {
  const key = keyOfPath(path);
  const form = (['keys', 'recurse', 'raw'] as const).find((name) => query.has(name)) ?? 'entry';
  if (key === '' && !isList({ form })) throw invalidField('the key', 'is required without recurse or keys');
  const scope = scopeOfKey(key);
  const below = isLooseScope(scope) ? '' : key.slice(baseOfKeys(scope).length);
  const isContext = CONTEXT_ENDING.test(below) && (isList({ form }) || !key.endsWith('/'));
  const isInOneScope = !isList({ form }) || isContext || /^[/,]/.test(below);
  const separator = query.get('separator') ?? query.get('seperator') ?? '';
  return { key, form, separator, namespace: namespaceOfKey(key), scope: isInOneScope ? scope : undefined, isContext };
}

/** Consul sorts keys by their bytes, and JavaScript's order differs from that only beyond U+D7FF. */
export function byKey({ key: one }: { readonly key: string }, { key: other }: { readonly key: string }): number {
  if (/[\ud800-\uffff]/.test(one + other)) return Buffer.compare(Buffer.from(one), Buffer.from(other));
  return one < other ? -1 : 1;
}

/** The JSON is written by hand, because flags and indexes may be too large for a double. */
export function pairJson({ create, flags, key, modify, value }: KvPair): string {
  const encoded = value.length === 0 ? 'null' : `"${Buffer.from(value).toString('base64')}"`;
  const indexes = `"CreateIndex":${create},"ModifyIndex":${modify}`;
  return `{"LockIndex":0,"Key":${JSON.stringify(key)},"Flags":${flags},"Value":${encoded},${indexes}}`;
}

export function kvAnswer(pairs: readonly KvPair[], { form, key: prefix, separator }: KvRequest): Answer {
  if (pairs.length === 0) return form === 'keys' && prefix === '' ? jsonAnswer([]) : MISSING;
  if (form === 'raw') return { status: 200, type: 'text/plain', body: unpooled(Buffer.from(pairs[0]!.value)) };
  const sorted = pairs.toSorted(byKey);
  if (form !== 'keys') return textAnswer(`[${sorted.map(pairJson).join(',')}]`, 200, 'application/json');
  const keys = sorted.map(({ key }) => {
    const end = separator === '' ? -1 : key.indexOf(separator, prefix.length);
    return end < 0 ? key : key.slice(0, end + separator.length);
  });
  return jsonAnswer([...new Set(keys)]);
}
