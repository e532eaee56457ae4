import { statfsSync } from 'node:fs';
import type { ConfigurationFacts } from '@corral/net';

/** A disk with less free space counts as full, because one flush of the tree can take this much. */
export const FREE_BYTES_MIN = 16 * 1024 * 1024;

/** The file system of one of a member's directories. */
export interface DiskSpace {
  readonly directory: 'data' | 'log';
  /** What the user of this process may still write. */
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/**
 * Measures the file systems of a member's directories. A directory is left out if it does not exist, or if its file system reports no size.
 */
export function diskSpaceOf(directories: Pick<ConfigurationFacts, 'dataDirectory' | 'logDirectory'>): DiskSpace[] {
  const { dataDirectory, logDirectory } = directories;
  return [...measure('data', dataDirectory), ...(logDirectory === dataDirectory ? [] : measure('log', logDirectory))];
}

function measure(directory: DiskSpace['directory'], path: string): DiskSpace[] {
  try {
    const { bavail, blocks, bsize } = statfsSync(path);
    return blocks === 0 ? [] : [{ directory, freeBytes: bavail * bsize, sizeBytes: blocks * bsize }];
  } catch {
    return [];
  }
}
