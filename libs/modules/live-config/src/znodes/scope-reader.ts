import type { Znode } from '@corral/client';
import { checkClient } from '@corral/client/internal';
import { decodeRecord as decodeJsonRecord } from '@corral/primitives';
import { recordCache, textCache } from '../records/content-cache.js';
import { type ContentRef, decodeContent } from '../records/content.js';
import { type CurrentRelease, decodeCurrentRelease, NEVER_RELEASED } from '../records/current-release.js';
import { isApplicationNode, releasePath, ROOT_DEFAULT, type ScopePaths, scopePaths } from '../records/paths.js';
import {
  decodeRecord,
  decodeRecordZnode,
  EMPTY_RECORD,
  type ReleaseRecord,
  type ReleaseRef,
  splitRecordZnode,
} from '../records/record.js';
import { IntegrityError, NotFoundError } from '../values/errors.js';
import { describeScope, type Scope } from '../values/names.js';
import { childrenOf, type ConfigClient, withSignal } from './client-port.js';
import { recoverCurrentRelease, releasesIn } from './current-release-recovery.js';
import { SecretRecords } from './secret-records.js';

/** A current release, with the znode version that a write must expect. The version is `undefined` while the znode is absent. */
export interface CurrentZnode {
  readonly current: CurrentRelease;
  readonly version: number | undefined;
  /** Set when the znode is missing or damaged although there were releases. `current` then comes from its backup, or is empty without one. */
  readonly damage?: IntegrityError;
}

/** What an `apply` of 0.6.0 has recorded: the documents of its folder, and the last release that it found equal to them. */
export interface FolderClaim {
  readonly documents: readonly string[];
  readonly matched: number;
}

/** The supplies of a scope after a source has changed without changing a value. They replace those of the release that they follow. */
export interface SupplyNote {
  readonly follows: number;
  readonly supplied: NonNullable<ReleaseRecord['supplied']>;
}

export type StableRelease = CurrentRelease & Pick<CurrentZnode, 'version'> & { readonly record: ReleaseRecord };

/** Reads the current release, the records and the contents of scopes. Nothing is returned before its hash has been verified. */
export class ScopeReader {
  readonly #client: ConfigClient;
  readonly root: string;
  readonly secrets: SecretRecords;

  constructor(client: ConfigClient, root: string = ROOT_DEFAULT) {
    this.#client = checkClient(client);
    this.root = root;
    this.secrets = new SecretRecords(client, root);
  }

  paths(scope: Scope): ScopePaths {
    return scopePaths(this.root, scope);
  }

  async namespaces(signal?: AbortSignal): Promise<string[]> {
    return (await childrenOf(this.#client, this.root, signal)).filter(isApplicationNode);
  }

  async applications(namespace: string, signal?: AbortSignal): Promise<string[]> {
    return (await childrenOf(this.#client, `${this.root}/${namespace}`, signal)).filter(isApplicationNode);
  }

  /** After this call, reads see every write that was acknowledged before it, even on a member that lags behind. */
  async sync(scope: Scope, signal?: AbortSignal): Promise<void> {
    await this.#client.sync(this.paths(scope).current, withSignal(signal));
  }

  /**
   * Reads the current release of a scope. If its znode is damaged, the release is recovered from the other znodes. @throws NewerFormatError
   */
  async current(scope: Scope, signal?: AbortSignal): Promise<CurrentZnode> {
    const znode = await this.#client.getOrUndefined(this.paths(scope).current, withSignal(signal));
    return this.pointerIn(scope, znode, signal);
  }

  /** Reads the record of the release in force, together with the current release that names it. @throws IntegrityError */
  async stable(scope: Scope, signal?: AbortSignal): Promise<StableRelease> {
    const { current, version } = await this.current(scope, signal);
    return { ...current, version, record: await this.record(scope, current.stable, current.inline, signal) };
  }

  async claim(scope: Scope, signal?: AbortSignal): Promise<FolderClaim | undefined> {
    const znode = await this.#client.getOrUndefined(this.paths(scope).owner, withSignal(signal));
    const claim = znode && decodeJsonRecord<FolderClaim>(znode.data.toString());
    return Array.isArray(claim?.documents) ? claim : undefined;
  }

  /** A damaged note counts as none. `version` is `undefined` if its znode is absent. */
  async supplyNote(scope: Scope, signal?: AbortSignal): Promise<{ note?: SupplyNote; version: number | undefined }> {
    const znode = await this.#client.getOrUndefined(this.paths(scope).supplies, withSignal(signal));
    const note = znode && decodeJsonRecord<SupplyNote>(znode.data.toString());
    return { ...(note?.supplied !== undefined && { note }), version: znode?.stat.version };
  }

  /** Works like `current`, for a znode that has already been read. @throws NewerFormatError */
  async pointerIn(scope: Scope, znode: Znode | undefined, signal?: AbortSignal): Promise<CurrentZnode> {
    const paths = this.paths(scope);
    const read = znode && readCurrentRelease(znode, paths.current);
    if (read !== undefined && !(read instanceof IntegrityError)) return read;
    const backup = await recoverCurrentRelease(this.#client, paths, signal);
    // The first release writes the current release and its backup in one multi. Reading again therefore tells a new scope from a damaged
    // one.
    const again = await this.#client.getOrUndefined(paths.current, withSignal(signal));
    const version = again?.stat.version;
    const wasNeverWritten = backup === undefined && (again === undefined || again.data.length === 0);
    if (wasNeverWritten) return { current: NEVER_RELEASED, version };
    const reread = readCurrentRelease(again, paths.current);
    if (!(reread instanceof IntegrityError)) return reread;
    return { current: backup ?? NEVER_RELEASED, version, damage: reread };
  }

  /**
   * Reads the record that `ref` names, or returns an empty record without a `ref`. @throws IntegrityError when the record is missing or was
   * changed.
   */
  async record(
    scope: Scope,
    ref: ReleaseRef | undefined,
    inline: CurrentRelease['inline'],
    signal?: AbortSignal,
  ): Promise<ReleaseRecord> {
    if (ref === undefined) return EMPTY_RECORD;
    const { hash, sizeBytes } = ref.record;
    const known = recordCache.get(hash);
    if (known?.release === ref.release) return known;
    const path = releasePath(this.paths(scope), ref.release);
    const inlined = inline[hash];
    const record =
      inlined === undefined
        ? await this.#storedRecord(path, ref, signal)
        : decodeRecord(ref, Buffer.from(inlined, 'base64'), path);
    recordCache.set(hash, record, sizeBytes);
    return record;
  }

  async #storedRecord(path: string, ref: ReleaseRef, signal: AbortSignal | undefined): Promise<ReleaseRecord> {
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    if (znode === undefined) throw new IntegrityError(path, 'is missing, and the current release names it');
    return decodeRecordZnode(znode.data, ref.release, ref, path);
  }

  /** Reads the record of a release by its number. Release 0 has an empty record. @throws NotFoundError | IntegrityError */
  async recordOf(scope: Scope, release: number, signal?: AbortSignal): Promise<ReleaseRecord> {
    let record = await this.recordIfAny(scope, release, signal);
    if (record === undefined) {
      // A follower that lags may not have the record yet.
      await this.sync(scope, signal);
      record = await this.recordIfAny(scope, release, signal);
    }
    if (record === undefined) throw new NotFoundError(`release ${release} of ${describeScope(scope)}`);
    return record;
  }

  /** Reads a record together with the transaction that made its release. @throws NotFoundError | IntegrityError */
  async datedRecord(
    scope: Scope,
    release: number,
    signal?: AbortSignal,
  ): Promise<{ record: ReleaseRecord; zxid: number }> {
    const path = releasePath(this.paths(scope), release);
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    if (znode === undefined) throw new NotFoundError(`release ${release} of ${describeScope(scope)}`);
    return { record: decodeRecordZnode(znode.data, release, undefined, path), zxid: znode.stat.czxid };
  }

  /** Returns the transaction that removed the scope's configuration, or 0 if it is not removed. */
  async removalZxid(scope: Scope, signal?: AbortSignal): Promise<number> {
    const path = this.paths(scope).current;
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    return intactCurrentRelease(znode, path)?.current.removal === undefined ? 0 : znode!.stat.mzxid;
  }

  /** Reads the record of a release, or returns `undefined` if there is none. @throws IntegrityError */
  async recordIfAny(scope: Scope, release: number, signal?: AbortSignal): Promise<ReleaseRecord | undefined> {
    if (release === 0) return EMPTY_RECORD;
    const path = releasePath(this.paths(scope), release);
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    return znode === undefined ? undefined : decodeRecordZnode(znode.data, release, undefined, path);
  }

  /**
   * Returns the reference to a release, as a current release would hold it. It returns `undefined` for release 0, and if the record is
   * missing or damaged.
   */
  async refOf(scope: Scope, release: number, signal?: AbortSignal): Promise<ReleaseRef | undefined> {
    if (release === 0) return undefined;
    const path = releasePath(this.paths(scope), release);
    const znode = await this.#client.getOrUndefined(path, withSignal(signal));
    if (znode === undefined) return undefined;
    try {
      return { release, record: splitRecordZnode(znode.data, path).record };
    } catch (error) {
      if (error instanceof IntegrityError) return undefined;
      throw error;
    }
  }

  /**
   * Returns the transaction that created a release, or 0 if there is none. Unlike creation times, transactions order the releases of
   * different scopes.
   */
  async zxidOf(scope: Scope, release: number, signal?: AbortSignal): Promise<number> {
    if (release === 0) return 0;
    return (await this.#client.exists(releasePath(this.paths(scope), release), withSignal(signal)))?.czxid ?? 0;
  }

  /** The numbers of the releases that have a record, newest first. */
  async retainedReleases(scope: Scope, signal?: AbortSignal): Promise<number[]> {
    return releasesIn(this.#client, this.paths(scope), signal);
  }

  /** Reads the record of a release, or returns `undefined` if it is missing or damaged. */
  async intactRecord(scope: Scope, release: number, signal?: AbortSignal): Promise<ReleaseRecord | undefined> {
    try {
      return await this.recordIfAny(scope, release, signal);
    } catch (error) {
      if (error instanceof IntegrityError) return undefined;
      throw error;
    }
  }

  /**
   * Reads a content. It needs no request if the content is stored inline in the current release. @throws IntegrityError when it is missing
   * or was changed.
   */
  async content(
    scope: Scope,
    ref: ContentRef,
    inline: CurrentRelease['inline'] = {},
    signal?: AbortSignal,
  ): Promise<string> {
    const cached = textCache.get(ref.hash);
    if (cached !== undefined) return cached;
    const path = `${this.paths(scope).contents}/${ref.hash}`;
    const inlined = inline[ref.hash];
    const bytes = inlined === undefined ? await this.#stored(path, ref, signal) : Buffer.from(inlined, 'base64');
    const text = decodeContent(ref, bytes, path);
    textCache.set(ref.hash, text);
    return text;
  }

  async #stored(path: string, ref: ContentRef, signal: AbortSignal | undefined): Promise<Buffer> {
    const paths = ref.parts === 1 ? [path] : Array.from({ length: ref.parts }, (_, i) => partPath(path, i));
    const parts = await Promise.all(paths.map((part) => this.#client.getOrUndefined(part, withSignal(signal))));
    const bytes = parts.map((part, i) => {
      if (part === undefined) throw new IntegrityError(paths[i]!, 'is missing, and a release names it');
      return part.data;
    });
    return bytes.length === 1 ? bytes[0]! : Buffer.concat(bytes);
  }
}

/** The current release in a znode; `undefined` if it is missing or damaged. @throws NewerFormatError */
export function intactCurrentRelease(znode: Znode | undefined, path: string): CurrentZnode | undefined {
  const read = znode && readCurrentRelease(znode, path);
  return read instanceof IntegrityError ? undefined : read;
}

/** The current release in a znode, or what is wrong with it. */
function readCurrentRelease(znode: Znode | undefined, path: string): CurrentZnode | IntegrityError {
  if (znode === undefined) return new IntegrityError(path, 'is missing');
  if (znode.data.length === 0) return new IntegrityError(path, 'is empty');
  try {
    return { current: decodeCurrentRelease(znode.data, path), version: znode.stat.version };
  } catch (error) {
    if (error instanceof IntegrityError) return error;
    throw error;
  }
}

/** Returns the path of one part of a content that is split over several znodes. */
export function partPath(content: string, part: number): string {
  return `${content}/${String(part).padStart(4, '0')}`;
}
