import type { CallOptions } from '@corral/client';
import { callSignal } from '@corral/client/internal';
import { ErrorCode } from '@corral/model';
import { isDeepStrictEqual } from 'node:util';
import { effectiveKeysOf, type KeyLayer, layerOf, maskedValue, revealedText } from '../../plan/key-layers.js';
import { unlessUnreadable } from '../../plan/secret-holders.js';
import type { CurrentRelease } from '../../records/current-release.js';
import { restartTestOf } from '../../records/needs-restart.js';
import type { ReleaseRecord } from '../../records/record.js';
import { BoundedCache } from '../../values/background/bounded-cache.js';
import { Pace, workOf } from '../../values/background/pace.js';
import type { StoredDocument } from '../../values/documents.js';
import { MASK, maskTokens } from '../../values/encryption/encrypted-value.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { IntegrityError, InvalidInputError, LiveConfigError, NotFoundError } from '../../values/errors.js';
import { commentsIn, describedBySchema } from '../../values/keys/key-descriptions.js';
import { coversKey, type FlatKeys } from '../../values/keys/key-names.js';
import { differencesOf, inEnvironmentOf } from '../../values/keys/promotion.js';
import type {
  EffectiveKey,
  KeyChange,
  KeyComparison,
  KeyMatch,
  KeyMatches,
  KeyTable,
  PortableKey,
} from '../../values/keys/types.js';
import { checkProfiles, checkScope, checkText, describeScope, documentId, type Scope } from '../../values/names.js';
import { hasCode } from '../../znodes/client-port.js';
import { readDocuments } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { readLayers, type ScopeLayers } from '../planning/stored-scope.js';
import type { PolicyStore } from '../policy/policy-store.js';
import type { Subscribers } from '../subscribers/subscribers.js';

export interface KeyReadOptions extends CallOptions {
  /** The profiles whose view is asked for. The last one wins. */
  readonly profiles?: readonly string[] | undefined;
}

export interface ConfigKeysInputs {
  readonly reader: ScopeReader;
  readonly ring: KeyRing | undefined;
  readonly policies: PolicyStore;
  readonly subscribers: Subscribers;
}

interface View {
  readonly scope: Scope;
  readonly signal: AbortSignal | undefined;
  /** The defaults come first, and the scope itself last. */
  readonly levels: readonly ScopeLayers[];
  readonly release: number;
  readonly keys: readonly (readonly [EffectiveKey, KeyLayer])[];
}

const profilesOf = (levels: readonly ScopeLayers[]): string[] =>
  [...new Set(levels.flatMap(({ record }) => record.documents.flatMap(({ profile }) => profile ?? [])))].sort();

/**
 * Reads configuration as single keys. To change keys, pass `edits` to `ConfigStore.publish`.
 *
 * ```ts
 * const { keys } = await staging.keys.list('shop/cart');
 * const { differences } = await production.keys.compare('shop/cart', keys);
 * ```
 */
export class ConfigKeys {
  readonly #in: ConfigKeysInputs;
  readonly #history: KeyHistory;

  constructor(inputs: ConfigKeysInputs) {
    this.#in = inputs;
    this.#history = new KeyHistory(inputs.reader, inputs.ring);
  }

  /** Lists the effective keys of an application or of a namespace's defaults. Secrets are masked. */
  async list(target: Scope | string, options: KeyReadOptions = {}): Promise<KeyTable> {
    const { keys, levels, release, scope, signal } = await this.#view(target, options);
    const changes = new Map<KeyLayer, ReadonlyMap<string, KeyChange>>();
    for (const { layers, record } of levels)
      for (const layer of layers) changes.set(layer, await this.#history.changesOf(layer, record, signal));
    const patterns = await this.#in.policies.readEnvironmentKeys(scope.namespace, signal).catch((error: unknown) => {
      // A damaged list must neither hide the keys, nor let any of them be promoted unnamed.
      if (error instanceof IntegrityError) return ['*'];
      throw error;
    });
    const subscribers = await this.#in.subscribers.list(scope, signal);
    const awaitsRestart = restartTestOf(subscribers.flatMap(({ failed }) => failed ?? []));
    const declared = await this.#in.subscribers.declaredKeys(scope, signal);
    const describe = await this.#describer(scope, levels, signal);
    return {
      release,
      rollingOut: levels.at(-1)!.rollingOut,
      keys: keys.map(([key, layer]) => ({
        ...key,
        description: describe(key) ?? declared.byName.get(key.name)?.description,
        changed: changes.get(layer)!.get(key.name),
        ...(coversKey(patterns, key.name, key.value) && { isEnvironmentKey: true }),
        ...(awaitsRestart(key.name) && { awaitsRestart: true }),
        ...(declared.isUnread(key.name) && { isUnread: true }),
      })),
      ...(scope.application !== undefined &&
        declared.byName.size > 0 && { declared: declared.list(keys.map(([{ name }]) => name)) }),
      profiles: profilesOf(levels),
      otherDocuments: levels.at(-1)!.otherDocuments,
    };
  }

  /** An override seldom repeats the comment, so a key takes that of the strongest document which has one. */
  async #describer(
    { namespace, application }: Scope,
    levels: readonly ScopeLayers[],
    signal: AbortSignal | undefined,
  ): Promise<(key: EffectiveKey) => string | undefined> {
    const schemas: [name: string, schema: unknown][] = [];
    for (const [i, { record }] of levels.entries())
      for (const [name, ref] of Object.entries(record.schemas)) {
        const scope = i === 0 ? { namespace } : { namespace, application };
        const text = await this.#in.reader.content(scope, ref, {}, signal).catch(unlessUnreadable);
        schemas.unshift([name, JSON.parse(text ?? '{}')]);
      }
    const comments = new Map(
      levels.flatMap(({ layers }) => layers.flatMap(({ document }) => [...commentsIn(document)])),
    );
    return ({ document, name }) =>
      describedBySchema(
        name,
        schemas.flatMap(([bound, schema]) => (bound === document || bound === '*' ? [schema] : [])),
      ) ?? comments.get(name);
  }

  /** Compares keys from another scope or environment with those of `target`, and returns the edits that would promote them. */
  async compare(
    target: Scope | string,
    source: readonly PortableKey[],
    options: KeyReadOptions = {},
  ): Promise<KeyComparison> {
    const { keys, levels, release, scope, signal } = await this.#view(target, options);
    const environmentKeys = await this.#in.policies.readEnvironmentKeys(scope.namespace, signal);
    const { profiles = [] } = options;
    const placed = inEnvironmentOf(profilesOf(levels), source, profiles);
    return {
      release,
      differences: differencesOf(placed, { keys: keys.map(([key]) => key), profiles, environmentKeys }),
    };
  }

  /** Returns the text of a key with its secrets decrypted, and with `{encrypt}` before each. @throws NotFoundError | KeyMissingError */
  async reveal(target: Scope | string, name: string, options: KeyReadOptions = {}): Promise<string> {
    const { keys, scope } = await this.#view(target, options);
    const found = keys.find(([key]) => key.name === name);
    if (found === undefined) throw new NotFoundError(`key ${name} in ${describeScope(scope)}`);
    return revealedText(...found, this.#in.ring);
  }

  /** Finds a text in the names and values of these scopes, ignoring case. The values of secrets are never searched. */
  async search(text: string, scopes: readonly Scope[], call: CallOptions = {}): Promise<KeyMatches> {
    if (checkText('text', text) === '') throw new InvalidInputError('text', 'must not be empty');
    return searchKeys(
      text,
      scopes.map((scope) => checkScope(scope)),
      { ...this.#in, signal: callSignal(call) },
    );
  }

  async #view(target: Scope | string, { profiles = [], ...call }: KeyReadOptions): Promise<View> {
    const [scope, signal] = [checkScope(target), callSignal(call)];
    checkProfiles(profiles);
    const scopes = scope.application === undefined ? [scope] : [{ namespace: scope.namespace }, scope];
    const levels = await Promise.all(scopes.map((each) => readLayers(this.#in, each, profiles, signal)));
    const keys = effectiveKeysOf(
      levels.flatMap(({ layers }) => layers),
      scope,
    );
    return { scope, signal, levels, keys, release: levels.at(-1)!.record.release };
  }
}

/** One call parses about a megabyte of earlier YAML for a document, so that a long history cannot make the table slow. */
const WORK_MAX = 128;
const CACHED_KEYS_MAX = 100_000;

type Changes = ReadonlyMap<string, KeyChange>;

/** Finds the release that last changed each key. Releases never change, so a later call reads only those that are new. */
class KeyHistory {
  readonly #known = new BoundedCache<Changes>(CACHED_KEYS_MAX);

  constructor(
    private readonly reader: ScopeReader,
    private readonly ring: KeyRing | undefined,
  ) {}

  async changesOf(layer: KeyLayer, current: ReleaseRecord, signal: AbortSignal | undefined): Promise<Changes> {
    const { document, scope } = layer;
    const id = documentId(document);
    const cacheKeyOf = (record: ReleaseRecord): string =>
      `${describeScope(scope)} ${record.release} ${record.id} ${id}`;
    const cached = this.#known.get(cacheKeyOf(current));
    if (cached !== undefined) return cached;
    const changes = new Map<string, KeyChange>();
    const open = new Map(layer.keys);
    const work = workOf(document.format, document.content);
    const pace = new Pace();
    let workLeft = WORK_MAX;
    for (let record: ReleaseRecord | undefined = current; record !== undefined && open.size > 0;) {
      const known = this.#known.get(cacheKeyOf(record));
      const parent: ReleaseRecord | undefined =
        known === undefined && workLeft > 0 ? await this.reader.intactRecord(scope, record.parent, signal) : undefined;
      if (parent === undefined || record.changes.some((each) => documentId(each) === id)) {
        workLeft -= work;
        await pace.before(work);
        const before = parent && (await this.#keysIn(parent, layer, signal));
        const { author, createdAtMs: atMs, release } = record;
        const change = {
          release,
          author,
          atMs,
          ...(before === undefined && record.parent > 0 && { mayBeOlder: true }),
        };
        for (const [name, value] of open) {
          if (isDeepStrictEqual(before?.get(name), value)) continue;
          changes.set(name, known?.get(name) ?? change);
          open.delete(name);
        }
      }
      record = record.parent === 0 ? undefined : parent;
    }
    this.#known.set(cacheKeyOf(current), changes, changes.size + 1);
    return changes;
  }

  /** Returns the keys that the same document had in another release, or nothing if they can no longer be read. */
  async #keysIn(
    record: ReleaseRecord,
    { document, scope }: KeyLayer,
    signal: AbortSignal | undefined,
  ): Promise<FlatKeys | undefined> {
    const documents = record.documents.filter((each) => documentId(each) === documentId(document));
    try {
      const [earlier] = await readDocuments(this.reader, scope, { ...record, documents }, { signal });
      return earlier === undefined ? new Map() : (await layerOf(earlier, scope, this.ring))?.keys;
    } catch (error) {
      if (error instanceof LiveConfigError) return undefined;
      throw error;
    }
  }
}

const MATCHES_MAX = 1000;
const TEXT_LENGTH_MAX = 240;
/** Heartbeats share the connection to the ensemble, so only a few reads are ever ahead of them. */
const READS_AT_ONCE = 16;
/** A search is never urgent, so it yields to the event loop this many times as often as a release does. */
const YIELD_FACTOR = 8;

interface SearchSources {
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
async function searchKeys(text: string, scopes: readonly Scope[], sources: SearchSources): Promise<KeyMatches> {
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
