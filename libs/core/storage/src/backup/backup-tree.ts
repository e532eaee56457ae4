import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Acl, OPEN_ACL, type Ownership, ownershipOf } from '@corral/model';
import type { SessionId, Zxid } from '@corral/primitives';
import { decodeAcl } from '@corral/wire';
import { aclBytesOf, createsOf, dataOf, hasOpenAcl, ownerOf, versionOf } from '@corral/znode';
import { LmdbTreeStore } from '../lmdb/lmdb-tree-store.js';
import { pathsBelow } from '../lmdb/paths-below.js';
import { exportForApache, type ExportOptions } from '../zookeeper/export.js';
import { importFromApache } from '../zookeeper/import.js';
import { copyBackup, type PointInTime } from './copy-backup.js';

/** A znode of a backup. */
export interface BackupZnode {
  readonly path: string;
  readonly data: Buffer | null;
  readonly acl: readonly Acl[];
  readonly ownership: Ownership;
  readonly version: number;
  /** How many children were ever created: the number of the next sequential child. */
  readonly createCount: number;
}

/** The tree of a backup at one moment, in a temporary file. */
export class BackupTree {
  readonly #directory: string;
  readonly #store: LmdbTreeStore;

  private constructor(directory: string, store: LmdbTreeStore) {
    this.#directory = directory;
    this.#store = store;
  }

  /**
   * Restores a backup below `scratchDirectory`. Close the tree when it is no longer used.
   * @throws BackupDamagedError, BackupIncompleteError
   */
  static open(from: string, until?: PointInTime, scratchDirectory = tmpdir()): Promise<BackupTree> {
    return BackupTree.#of((outDirectory) => copyBackup({ from, outDirectory, until }), scratchDirectory);
  }

  /** The tree of a stopped server after its whole log. The server's files are not changed. */
  static ofServer(files: Omit<ExportOptions, 'outDirectory'>): Promise<BackupTree> {
    return BackupTree.#of((outDirectory) => exportForApache({ ...files, outDirectory }), tmpdir());
  }

  static async #of(
    writeDataDirectory: (directory: string) => Promise<unknown>,
    scratchDirectory: string,
  ): Promise<BackupTree> {
    const directory = mkdtempSync(join(scratchDirectory, 'corral-restore-'));
    try {
      await writeDataDirectory(directory);
      const files = join(directory, 'version-2');
      const treeFile = join(directory, 'tree.lmdb');
      await importFromApache({ snapshotDirectory: files, logDirectory: files, treeFile });
      return new BackupTree(directory, LmdbTreeStore.open({ file: treeFile, mode: 'read-only' }));
    } catch (error) {
      rmSync(directory, { recursive: true });
      throw error;
    }
  }

  /** The last transaction in the tree. */
  get zxid(): Zxid {
    return this.#store.state.appliedZxid;
  }

  has(path: string): boolean {
    return this.#store.get(path) !== undefined;
  }

  get sessionIds(): SessionId[] {
    return Array.from(this.#store.sessions(), ([id]) => id);
  }

  get(path: string): BackupZnode | undefined {
    const record = this.#store.get(path);
    if (record === undefined) return undefined;
    const data = dataOf(record);
    return {
      path,
      data: data && Buffer.from(data),
      acl: hasOpenAcl(record) ? OPEN_ACL : decodeAcl(aclBytesOf(record)),
      ownership: ownershipOf(ownerOf(record)),
      version: versionOf(record),
      createCount: createsOf(record),
    };
  }

  /** A znode and all below it, parents first. */
  *znodes(top: string): Iterable<BackupZnode> {
    for (const path of pathsBelow(this.#store, top)) yield this.get(path)!;
  }

  async close(): Promise<void> {
    await this.#store.abandon();
    rmSync(this.#directory, { recursive: true });
  }
}
