/**
 * A server whose volume is not mounted finds an empty directory, just like a new server. A member of an ensemble then copies the data from
 * the others, but a lone one would serve an empty tree. The difference must be known outside the volume, so the server asks two sources:
 * the system's list of mounts, and a record that it leaves beside its configuration file when its data is on another file system.
 */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { StartFailedError } from '../start-failure.js';

type Directories = Pick<CoordinatorConfig, 'dataDirectory' | 'ensemble' | 'file' | 'logDirectory'>;

/** The files that list the mounts which the system should have, and those which it has. */
const MOUNT_TABLES = { wanted: '/etc/fstab', present: '/proc/self/mounts' };

const recordFileOf = ({ file = 'corral' }: Directories): string => resolve(`${file}.volumes`);
const linesOf = (file: string): string[] => (existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []);
const hasData = (directory: string): boolean =>
  ['corral', 'version-2'].some((name) => existsSync(join(directory, name)));

function directoriesOf({ dataDirectory, ensemble, logDirectory }: Directories): string[] {
  return (ensemble?.members.length ?? 1) > 1 ? [] : [...new Set([dataDirectory, logDirectory])];
}

function mountPointsIn(table: string): string[] {
  return linesOf(table).flatMap((line) => /^\s*[^#\s]\S*\s+(\/\S*[^\s/])/.exec(line)?.[1] ?? []);
}

/** Must run before the server creates anything in its directories. @throws StartFailedError */
export function refuseLostVolume(config: Directories, tables = MOUNT_TABLES): void {
  for (const directory of directoriesOf(config).filter((each) => !hasData(each))) {
    const record = recordFileOf(config);
    if (linesOf(record).includes(directory)) {
      throw new StartFailedError(
        `${directory} has no data, although this server has run there; mount its volume, or delete ${record} to start empty`,
      );
    }
    const present = mountPointsIn(tables.present);
    const missing = mountPointsIn(tables.wanted).find(
      (point) => `${directory}/`.startsWith(`${point}/`) && !present.includes(point),
    );
    if (missing !== undefined) {
      throw new StartFailedError(
        `${directory} has no data, and ${missing} is not mounted; mount it, or remove it from ${tables.wanted} to start empty`,
      );
    }
  }
}

/** A directory on the file system of the configuration cannot be missing by accident, so deleting it remains a way to start afresh. */
export function recordVolumes(config: Directories): void {
  const record = recordFileOf(config);
  const { dev } = statSync(dirname(record));
  const volumes = directoriesOf(config).filter((directory) => statSync(directory).dev !== dev);
  try {
    if (volumes.length > 0) writeFileSync(record, `${volumes.join('\n')}\n`);
  } catch {
    // A configuration may be read-only, and the list of mounts is then the only source.
  }
}
