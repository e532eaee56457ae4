/** The two arguments of `plan`. */
import type { CurrentRelease } from '../records/current-release.js';
import type { DocumentEntry, ReleaseRecord } from '../records/record.js';
import type { MergeOptions, ReleaseRequest } from '../records/types.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import type { SecretMemory } from '../values/encryption/secret-rule.js';
import type { DeclaredKeys } from '../values/keys/declared-keys.js';
import type { Scope, DocumentKeyName } from '../values/names.js';
import type { Draft } from './draft.js';
import type { KeyLayer } from './key-layers.js';
import type { PastRelease } from './lineage.js';
import type { Supplies } from './supplies.js';

export type Change = Pick<
  ReleaseRequest,
  | 'changes'
  | 'edits'
  | 'emergency'
  | 'expectedRelease'
  | 'file'
  | 'force'
  | 'isVerbatim'
  | keyof MergeOptions
  | 'revert'
  | 'schemas'
  | 'source'
>;

/** A return to the documents of an earlier release. */
export interface Rollback {
  readonly target: ReleaseRecord;
  readonly withSchemas?: boolean | undefined;
  readonly withSecrets?: boolean | undefined;
  /** Set if the release that follows the target is known to have done the harm. */
  readonly blamesNext?: boolean | undefined;
  /** Whether restored values are encrypted if their keys have become secret since. */
  readonly mayEncrypt: boolean;
}

/** A change that was planned on the release `base`, and has waited for its approval. */
export interface Proposed {
  readonly draft: Draft;
  readonly base: number;
  /** The keys that it changes. Without them, it fits only its own base. */
  readonly keys: readonly DocumentKeyName[] | undefined;
}

/**
 * What a plan may ask about its scope. Most changes need few of the answers, so they are not read ahead. The store answers from znodes, in
 * `store/planning/stored-scope.ts`.
 */
export interface LookUp {
  /** Returns the documents as they are stored, without the damaged ones. `inline` has contents that are not stored yet. */
  intact(entries: readonly DocumentEntry[], inline?: CurrentRelease['inline']): Promise<EncryptableDocument[]>;
  /** @throws IntegrityError */
  content(entry: DocumentEntry): Promise<string>;
  /** The result is `undefined` if the release is damaged, or no longer kept. */
  record(release: number): Promise<ReleaseRecord | undefined>;
  /** The retained releases that lead to `base`, newest first, each with what has become of it. */
  lineage(base: number): AsyncIterable<PastRelease>;
  schemas(record: ReleaseRecord): Promise<Map<string, unknown>>;
  /** The documents that an application inherits, including those of a running rollout. */
  inherited(): Promise<EncryptableDocument[]>;
  /** The release in force as these profiles see it, in the order of merging. */
  layers(profiles: readonly string[]): Promise<readonly KeyLayer[]>;
  /** The same for the defaults that an application inherits. There are none if the writer may not read them. */
  defaultLayers(profiles: readonly string[]): Promise<readonly KeyLayer[]>;
  secretMemory(): Promise<SecretMemory>;
  /** Collects warnings about the documents in force of each application of the namespace that the writer can read. */
  warnOfEach(warn: (documents: readonly EncryptableDocument[], own: Scope) => Promise<string[]>): Promise<string[]>;
}

export interface SecretsContext {
  readonly scope: Scope;
  readonly keys: KeyRing | undefined;
  readonly lookUp: LookUp;
  /** If true, the writer may not read secrets, so no result may depend on whether a given text equals one. */
  readonly isBlind?: boolean | undefined;
}

/** What is stored when a change is planned. */
export interface State extends SecretsContext {
  readonly base: ReleaseRecord;
  readonly inherited: readonly EncryptableDocument[];
  readonly supplies: Supplies;
  /** What the running replicas read. */
  readonly declared: DeclaredKeys;
  /** The profiles of each running replica. */
  readonly profilesInUse: readonly (readonly string[])[];
  /** A change that comes from no file seldom needs the supplies, so `supplies` is empty for it, and this reads them. */
  readonly readSupplies: () => Promise<Supplies>;
}
