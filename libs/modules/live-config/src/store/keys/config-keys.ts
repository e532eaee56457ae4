import type { CallOptions } from '@corral/client';
import { callSignal } from '@corral/client/internal';
import { isDeepStrictEqual } from 'node:util';
import { effectiveKeysOf, type KeyLayer, layerOf, revealedText } from '../../plan/key-layers.js';
import type { Rights } from '../../plan/rights.js';
import { unlessUnreadable } from '../../plan/secret-holders.js';
import { restartTestOf } from '../../records/needs-restart.js';
import type { ReleaseRecord } from '../../records/record.js';
import { BoundedCache } from '../../values/background/bounded-cache.js';
import { Pace, workOf } from '../../values/background/pace.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { IntegrityError, InvalidInputError, LiveConfigError, NotFoundError } from '../../values/errors.js';
import { commentsIn, describedBySchema } from '../../values/keys/key-descriptions.js';
import { coversKey, type FlatKeys } from '../../values/keys/key-names.js';
import { differencesOf, inEnvironmentOf } from '../../values/keys/promotion.js';
import type {
  EffectiveKey,
  KeyComparison,
  KeyMatches,
  KeyTable,
  PortableKey,
  Referrer,
} from '../../values/keys/types.js';
import { checkProfiles, checkScope, checkText, describeScope, documentId, type Scope } from '../../values/names.js';
import { isSharedDocument, type Target } from '../../values/references/marks.js';
import { readDocuments } from '../../znodes/read-documents.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import { readLayers, type ScopeLayers } from '../planning/stored-scope.js';
import type { PolicyStore } from '../policy/policy-store.js';
import { readReferrers, type ReferrerLookUp } from '../references/referrers.js';
import type { Subscribers } from '../subscribers/subscribers.js';
import { listFlags } from './flag-list.js';
import { searchKeys } from './key-search.js';
import type { KeyChange } from '../../values/keys/key-change.js';

export interface KeyReadOptions extends CallOptions {
  /** The profiles whose view is asked for. The last one wins. */
  readonly profiles?: readonly string[] | undefined;
}

export interface ConfigKeysInputs {
  readonly reader: ScopeReader;
  readonly ring: KeyRing | undefined;
  readonly policies: PolicyStore;
  readonly subscribers: Subscribers;
  readonly rights?: Rights | undefined;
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

/** A key that others refer to is read through them, and no replica declares a shared value. */
function usageOf(
  { isShared = false, name }: EffectiveKey,
  referrersOf: ReferrerLookUp,
  isUndeclared: boolean,
): Pick<EffectiveKey, 'isUnread' | 'referrers'> {
  const referrers = referrersOf({ name, isShared });
  if (referrers !== undefined) return { referrers };
  return isUndeclared && !isShared ? { isUnread: true } : {};
}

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
    const referrersOf = await readReferrers({ ...this.#in, keys: this.#in.ring, scope, signal }, this.#in.rights);
    const { nowMs, records } = await this.#in.subscribers.flagUse(scope, signal);
    const flags = listFlags({
      keys: keys.map(([key, layer]) => ({ ...key, changed: changes.get(layer)!.get(key.name) })),
      layers: levels.flatMap(({ layers }) => layers).filter(({ document }) => !isSharedDocument(document)),
      records: [...records.values()],
      withMissing: scope.application !== undefined,
      nowMs,
    });
    return {
      release,
      rollingOut: levels.at(-1)!.rollingOut,
      keys: keys.map(([key, layer]) => ({
        ...key,
        ...usageOf(key, referrersOf, declared.isUnread(key.name)),
        description: describe(key) ?? declared.byName.get(key.name)?.description,
        changed: changes.get(layer)!.get(key.name),
        ...(coversKey(patterns, key.name, key.value) && { isEnvironmentKey: true }),
        ...(awaitsRestart(key.name) && { awaitsRestart: true }),
      })),
      ...(scope.application !== undefined &&
        declared.byName.size > 0 && { declared: declared.list(keys.map(([{ name }]) => name)) }),
      ...(flags.length > 0 && { flags }),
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

  /** @internal Returns the keys that refer to a key of an application, or of a namespace's defaults or shared values. */
  async referrers(target: Scope, key: Target, call: CallOptions = {}): Promise<Referrer[]> {
    const context = { ...this.#in, keys: this.#in.ring, scope: checkScope(target), signal: callSignal(call) };
    return (await readReferrers(context, this.#in.rights))(key) ?? [];
  }

  /** Finds a text in the names and values of these scopes, ignoring case. Secrets are searched if the store has their key, and are masked. */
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
    const read = await Promise.all(scopes.map((each) => readLayers(this.#in, each, profiles, signal)));
    const isVisible = ({ document }: KeyLayer): boolean =>
      scope.application === undefined || !isSharedDocument(document);
    const levels = read.map((level) => ({ ...level, layers: level.layers.filter(isVisible) }));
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
