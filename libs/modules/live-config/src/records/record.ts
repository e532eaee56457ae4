import type { DocumentFormat } from '../values/documents.js';
import { IntegrityError } from '../values/errors.js';
import type { DocumentKey, DocumentKeyName } from '../values/names.js';
import { type ContentRef, decodeContent, encodeContent, type EncodedContent, type ReleaseRef } from './content.js';
import type { RolloutOutcome } from './rollout-state.js';
import type { DocumentChangeInfo, ReleaseInfo, ReleaseOrigin, ReleaseSource } from './types.js';

/** One document of a release: what it is, and where its content lies. */
export interface DocumentEntry extends DocumentKey {
  readonly format: DocumentFormat;
  readonly encrypted: boolean;
  readonly content: ContentRef;
}

/** What a file or a folder has last supplied to a scope. */
export interface Supply {
  readonly documents: readonly DocumentEntry[];
  /** The hashes of its schemas. */
  readonly schemas: Readonly<Record<string, string | undefined>>;
  /** The keys whose values in `documents` are not those of the folder, because an `apply` of 0.6.0 had kept a repair. */
  readonly unknown?: readonly DocumentKeyName[] | undefined;
  /** The files of which 0.7.0 took this one for the successor. They hold no keys until they are published again. */
  readonly replaces?: readonly string[] | undefined;
  /** The ids that the source had before it was renamed, by which its earlier releases name it. */
  readonly formerIds?: readonly string[] | undefined;
  /** The newest release when the source was last merged. It is absent up to 0.7.0. */
  readonly asOf?: number | undefined;
  /** Its releases that were undone at that time, and that it had not repeated. */
  readonly undone?: readonly number[] | undefined;
  /** Where the file came from when it last changed. It identifies nothing, and only lets Corral doubt a namesake. */
  readonly path?: string | undefined;
  /** Set if the source has had a name from its first release on. Up to 0.7.0, all folders shared one supply. */
  readonly isNamed?: true | undefined;
}

/** One release: everything that there is to know about it but the contents. Written once, never changed. */
export interface ReleaseRecord extends ReleaseOrigin {
  readonly release: number;
  readonly parent: number;
  /** By chance; makes the record of one call of `publish` different from any other, so that it can be found again after a lost reply. */
  readonly id: string;
  readonly author: string;
  readonly comment: string;
  readonly createdAtMs: number;
  readonly rollbackOf?: number | undefined;
  /** The release whose keys this one takes back. */
  readonly revertOf?: number | undefined;
  /** The earlier releases whose keys it takes back too, because the watch has treated them as one change with that. */
  readonly alsoReverts?: readonly number[] | undefined;
  /** The watch has made this release for one of its experiments. It is never in force, and counts as a rollout that was not completed. */
  readonly isTest?: true;
  /** The release only takes features from users, so the watch never undoes it. */
  readonly narrowsFlags?: true;
  /** The release has references or shared values, which Corral 0.7.0 would misread. */
  readonly usesReferences?: true;
  /** Released in stages: whether all subscribers got to see it is written in the current release alone. */
  readonly isGradual?: true;
  /** The release that was in force until a removal, if this is the first one after it. `parent` is 0 then. Absent up to 0.1.0. */
  readonly removedRelease?: number;
  /** How the rollout of the release before ended, unless it was completed. The current release keeps only the last outcome. */
  readonly unfinishedBefore?: RolloutOutcome;
  /** The id of the source that the release came from, or `null` for none. It is absent up to 0.6.0. */
  readonly file?: string | null;
  /** The supplies of all sources by their ids, if the release came from one. */
  readonly supplied?: Readonly<Record<string, Supply>>;
  /** The author has insisted on the release, so it stays even if all replicas reject it. */
  readonly isForced?: true;
  readonly source?: (ReleaseSource & { readonly kept?: readonly DocumentKeyName[] }) | undefined;
  readonly changes: readonly DocumentChangeInfo[];
  readonly documents: readonly DocumentEntry[];
  /** JSON schemas: by document, or `*` for the merged tree. */
  readonly schemas: Readonly<Record<string, ContentRef>>;
}

export type { ReleaseRef };

/** Returns the releases whose keys a release takes back. */
export const revertedBy = ({ alsoReverts = [], revertOf }: ReleaseRecord): number[] =>
  revertOf === undefined ? [] : [...alsoReverts, revertOf];

/** The record of a scope that was never released. */
export const EMPTY_RECORD: ReleaseRecord = {
  release: 0,
  parent: 0,
  id: '',
  author: '',
  comment: '',
  createdAtMs: 0,
  changes: [],
  documents: [],
  schemas: {},
};

/** A record as bytes, and how to name it. */
export function encodeRecord(record: ReleaseRecord): EncodedContent {
  const { bytes, ref } = encodeContent(JSON.stringify(record));
  return { bytes, ref: record.usesReferences ? { ...ref, usesReferences: true } : ref };
}

/** Reads a record that a current release named. @throws IntegrityError */
export function decodeRecord(ref: ReleaseRef, bytes: Uint8Array, where: string): ReleaseRecord {
  const record = JSON.parse(decodeContent(ref.record, bytes, where)) as ReleaseRecord;
  if (record.release !== ref.release) throw new IntegrityError(where, `is the record of release ${record.release}`);
  return record;
}

/** A record for people. */
export function describeRecord(record: ReleaseRecord): ReleaseInfo {
  const { release, parent, author, comment, createdAtMs, rollbackOf, changes } = record;
  const documents = record.documents.map(({ profile, name, format, encrypted, content }) => ({
    ...(profile === undefined ? {} : { profile }),
    name,
    format,
    hash: content.hash,
    sizeBytes: content.sizeBytes,
    encrypted,
  }));
  const schemas = Object.keys(record.schemas);
  const { approvedBy, emergency, isGradual, promotedFrom, revertOf, scheduled, source } = record;
  const origin = {
    ...(source && { source: { plan: source.plan, ...(source.commit && { commit: source.commit }) } }),
    ...(promotedFrom && { promotedFrom }),
    ...(approvedBy && { approvedBy }),
    ...(scheduled && { scheduled }),
    ...(emergency && { emergency }),
    ...(revertOf && { revertOf }),
    ...(isGradual && { staged: isGradual }),
  };
  const info = { release, parent, author, comment, createdAtMs, ...origin, changes, documents, schemas };
  return rollbackOf === undefined ? info : { ...info, rollbackOf };
}

/*
 * A record's znode is a line that says how to read and check the rest, and the rest. So history can be read without the current release,
 * which names the current records only.
 */

const LINE_END = 0x0a;

/** The bytes of a record's znode. */
export function encodeRecordZnode({ ref, bytes }: EncodedContent): Buffer {
  return Buffer.concat([Buffer.from(`${JSON.stringify(ref)}\n`), bytes]);
}

/** The reference in a record's znode, and the bytes that it is about. @throws IntegrityError */
export function splitRecordZnode(data: Buffer, where: string): { record: ContentRef; bytes: Buffer } {
  const end = data.indexOf(LINE_END);
  try {
    const record = JSON.parse(data.toString('utf8', 0, Math.max(0, end))) as ContentRef;
    if (typeof record.hash !== 'string') throw new TypeError('the first line names no hash');
    return { record, bytes: data.subarray(end + 1) };
  } catch (cause) {
    throw new IntegrityError(where, 'is not the record of a release', { cause });
  }
}

/** Reads a record's znode. `ref` is what the current release says of it, if it was the current release that led here. @throws IntegrityError */
export function decodeRecordZnode(
  data: Buffer,
  release: number,
  ref: ReleaseRef | undefined,
  where: string,
): ReleaseRecord {
  const { record, bytes } = splitRecordZnode(data, where);
  return decodeRecord(ref ?? { release, record }, bytes, where);
}
