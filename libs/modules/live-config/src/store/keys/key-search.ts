import { ErrorCode } from '@corral/model';
import { layerOf, maskedValue } from '../../plan/key-layers.js';
import type { CurrentRelease } from '../../records/current-release.js';
import { Pace, workOf } from '../../values/background/pace.js';
import type { StoredDocument } from '../../values/documents.js';
import { MASK, maskTokens } from '../../values/encryption/encrypted-value.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { LiveConfigError } from '../../values/errors.js';
import type { KeyMatch, KeyMatches } from '../../values/keys/types.js';
import type { Scope } from '../../values/names.js';
import { hasCode } from '../../znodes/client-port.js';
import { readDocuments } from '../../znodes/levels.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';

const MATCHES_MAX = 1000;
const TEXT_LENGTH_MAX = 240;
/** Heartbeats share the connection to the ensemble, so only a few reads are ever ahead of them. */
const READS_AT_ONCE = 16;
/** A search is never urgent, so it yields to the event loop this many times as often as a release does. */
const YIELD_FACTOR = 8;

export interface SearchSources {
  readonly reader: ScopeReader;
  readonly ring: KeyRing | undefined;
  readonly signal: AbortSignal | undefined;
}

interface Search extends SearchSources {
  /** The searched text in lower case. */
  readonly wanted: string;
  readonly pace: Pace;
}

/** Searches the names and values in all documents of these scopes, whatever their profile. Case is ignored. */
export async function searchKeys(text: string, scopes: readonly Scope[], sources: SearchSources): Promise<KeyMatches> {
  const search = { ...sources, wanted: text.toLowerCase(), pace: new Pace() };
  const matches: KeyMatch[] = [];
  const unreadable: Scope[] = [];
  let total = 0;
  for (let from = 0; from < scopes.length; from += READS_AT_ONCE) {
    const batch = scopes.slice(from, from + READS_AT_ONCE);
    const reads = batch.map((scope) => sources.reader.current(scope, sources.signal));
    await Promise.allSettled(reads);
    for (const [i, scope] of batch.entries()) {
      try {
        const found = await searchScope(scope, (await reads[i]!).current, search);
        total += found.length;
        matches.push(...found.slice(0, MATCHES_MAX - matches.length));
      } catch (error) {
        if (error instanceof LiveConfigError) unreadable.push(scope);
        else if (!hasCode(error, ErrorCode.noAuth)) throw error;
      }
    }
  }
  return { matches, total, unreadable };
}

async function searchScope(
  scope: Scope,
  { inline, rollout, stable }: CurrentRelease,
  search: Search,
): Promise<KeyMatch[]> {
  const { pace, reader, signal } = search;
  const found = new Map<string, KeyMatch>();
  for (const ref of [stable, rollout?.candidate]) {
    const record = await reader.record(scope, ref, inline, signal);
    for (const document of await readDocuments(reader, scope, record, { inline, signal })) {
      await pace.before(YIELD_FACTOR * workOf(document.format, document.content));
      for (const match of await searchDocument(scope, document, search)) {
        const id = JSON.stringify(match);
        if (!found.has(id)) found.set(id, ref === stable ? match : { ...match, isRollingOut: true });
      }
    }
  }
  return [...found.values()];
}

async function searchDocument(scope: Scope, document: StoredDocument, { ring, wanted }: Search): Promise<KeyMatch[]> {
  const found: KeyMatch[] = [];
  const test = (name: string | undefined, text: string): void => {
    const at = text.replaceAll(MASK, '\0'.repeat(MASK.length)).toLowerCase().indexOf(wanted);
    if (at < 0 && name?.toLowerCase().includes(wanted) !== true) return;
    found.push({ scope, document: document.name, profile: document.profile, name, text: excerptOf(text, at) });
  };
  const layer = await layerOf(document, scope, ring);
  if (layer === undefined) for (const line of maskTokens(document.content).split('\n')) test(undefined, line.trim());
  else
    for (const name of layer.keys.keys()) {
      const value = maskedValue(layer, name);
      test(name, typeof value === 'string' ? value : JSON.stringify(value));
    }
  return found;
}

function excerptOf(text: string, at: number): string {
  if (text.length <= TEXT_LENGTH_MAX) return text;
  const start = Math.max(0, at - TEXT_LENGTH_MAX / 8);
  const end = start + TEXT_LENGTH_MAX;
  return `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`;
}
