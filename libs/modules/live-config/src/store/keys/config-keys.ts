import { type CallOptions, callSignal } from '@corral/client/internal';
import { effectiveKeysOf, type KeyLayer, revealedText } from '../../plan/key-layers.js';
import { readLayers, type ScopeLayers } from '../../plan/read-layers.js';
import { unlessUnreadable } from '../../plan/secret-holders.js';
import { restartTestOf } from '../../records/needs-restart.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { IntegrityError, InvalidInputError, NotFoundError } from '../../values/errors.js';
import { commentsIn, describedBySchema } from '../../values/keys/key-descriptions.js';
import { coversKey } from '../../values/keys/key-names.js';
import { differencesOf } from '../../values/keys/promotion.js';
import type {
  EffectiveKey,
  KeyChange,
  KeyComparison,
  KeyMatches,
  KeyTable,
  PortableKey,
} from '../../values/keys/types.js';
import { checkProfiles, checkScope, checkText, describeScope, type Scope } from '../../values/names.js';
import type { ScopeReader } from '../../znodes/scope-reader.js';
import type { PolicyStore } from '../policy/policy-store.js';
import type { Subscribers } from '../subscribers/subscribers.js';
import { KeyHistory } from './key-history.js';
import { searchKeys } from './key-search.js';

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
    const awaitsRestart = restartTestOf(subscribers.flatMap(({ failed }) => failed?.error ?? []));
    const documents = levels.flatMap(({ record }) => record.documents);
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
      profiles: [...new Set(documents.flatMap(({ profile }) => profile ?? []))].sort(),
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
    const { keys, release, scope, signal } = await this.#view(target, options);
    const environmentKeys = await this.#in.policies.readEnvironmentKeys(scope.namespace, signal);
    const { profiles = [] } = options;
    return {
      release,
      differences: differencesOf(source, { keys: keys.map(([key]) => key), profiles, environmentKeys }),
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
