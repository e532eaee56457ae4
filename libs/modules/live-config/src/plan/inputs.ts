/** The two arguments of `plan`. */
import type { DocumentEntry, ReleaseRecord } from '../records/record.js';
import type { ReleaseRequest } from '../records/types.js';
import type { EncryptableDocument } from '../values/encryption/encrypted-document.js';
import type { DeclaredKeys } from '../values/keys/declared-keys.js';
import type { SecretsContext } from './secret-holders.js';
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
  /** Looks a content up by its hash. The result is `undefined` if the content is damaged. */
  readonly read: (entry: DocumentEntry) => Promise<EncryptableDocument | undefined>;
}
