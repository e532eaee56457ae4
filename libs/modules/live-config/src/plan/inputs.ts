/** The two arguments of `plan`. */
import type { CurrentRelease } from '../records/current-release.js';
import type { DocumentEntry, ReleaseRecord } from '../records/record.js';
import type { ReleaseRequest } from '../records/types.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import type { SecretMemory } from '../values/encryption/secret-rule.js';
import type { DeclaredKeys } from '../values/keys/declared-keys.js';
import type { Scope } from '../values/names.js';
import type { KeyLayer } from './key-layers.js';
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
  | 'reapply'
  | 'schemas'
  | 'source'
>;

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
