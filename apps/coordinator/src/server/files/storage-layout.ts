/** Where a member keeps its files, inside directories that may be Apache ZooKeeper's own. */
import { join } from 'node:path';
import type { MemberFiles } from '@corral/storage';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';

/** Paths below the configured directories. Apache's `version-2` lies beside them and is only read. */
export interface StorageLayout {
  /** Corral's own folder in the data directory, which holds the lock, the secret and the tree. */
  readonly homeDirectory: string;
  readonly treeFile: string;
  readonly logDirectory: string;
  /** The directories of Apache ZooKeeper's snapshots and logs, if it ran here before. */
  readonly apacheSnapshotDirectory: string;
  readonly apacheLogDirectory: string;
}

/** The layout for a configuration. */
export function storageLayoutOf(config: Pick<CoordinatorConfig, 'dataDirectory' | 'logDirectory'>): StorageLayout {
  const homeDirectory = join(config.dataDirectory, 'corral');
  return {
    homeDirectory,
    treeFile: join(homeDirectory, 'tree.lmdb'),
    logDirectory: join(config.logDirectory, 'corral', 'log'),
    apacheSnapshotDirectory: join(config.dataDirectory, 'version-2'),
    apacheLogDirectory: join(config.logDirectory, 'version-2'),
  };
}

/** The files of a member of an ensemble. Its epochs are in Apache's directory. */
export function memberFilesOf({ apacheSnapshotDirectory, logDirectory, treeFile }: StorageLayout): MemberFiles {
  return { treeFile, logDirectory, epochDirectory: apacheSnapshotDirectory };
}
