import { type MultiOperation, ops } from '@corral/client';
import {
  type CurrentRelease,
  decodeCurrentRelease,
  encodeCurrentRelease,
  encodeCurrentReleaseBackup,
  NEVER_RELEASED,
} from '../records/current-release.js';
import { releaseOfName, releasePath, type ScopePaths } from '../records/paths.js';
import { decodeRecordZnode, type ReleaseRecord, type ReleaseRef, splitRecordZnode } from '../records/record.js';
import { IntegrityError } from '../values/errors.js';
import { childrenOf, type ConfigClient, withSignal } from './client-port.js';

/*
 * The current release is the one znode without which no release can be seen. So every write of it writes a backup, in the same multi, into the
 * data of the znode above the releases. With the backup gone as well, the records tell which release stands.
 */

/** Writes a current release that was read with this version, or creates it when it was absent; and its backup. */
export function currentReleaseWrites(
  paths: ScopePaths,
  current: CurrentRelease,
  version: number | undefined,
): MultiOperation[] {
  const data = encodeCurrentRelease(current);
  return [
    version === undefined ? ops.create(paths.current, data) : ops.set(paths.current, data, version),
    ops.set(paths.releases, encodeCurrentReleaseBackup(current), -1),
  ];
}

/**
 * The current release from its backup. Without one, or when an older Corral has released since without writing it, from the records. Nothing when
 * there are no releases. @throws NewerFormatError
 */
export async function recoverCurrentRelease(
  client: ConfigClient,
  paths: ScopePaths,
  signal: AbortSignal | undefined,
): Promise<CurrentRelease | undefined> {
  const backup = await client.getOrUndefined(paths.releases, withSignal(signal));
  if (backup === undefined) return undefined;
  const releases = await releasesIn(client, paths, signal);
  try {
    const current = decodeCurrentRelease(backup.data, paths.releases);
    if (current.lastRelease >= (releases[0] ?? 0)) return current;
  } catch (error) {
    if (!(error instanceof IntegrityError)) throw error;
  }
  return currentReleaseFromRecords(client, paths, releases, signal);
}

/** The numbers of the releases that are kept, newest first. */
export async function releasesIn(
  client: ConfigClient,
  paths: ScopePaths,
  signal: AbortSignal | undefined,
): Promise<number[]> {
  const names = await childrenOf(client, paths.releases, signal);
  return names.flatMap((name) => releaseOfName(name) ?? []).sort((a, b) => b - a);
}

/**
 * The newest release that was made for all subscribers at once stands. A gradual one may have been rolled back, so the release that it
 * was made from counts. Nothing when no record can be read: a current release without a release would empty the configuration.
 */
async function currentReleaseFromRecords(
  client: ConfigClient,
  paths: ScopePaths,
  releases: readonly number[],
  signal: AbortSignal | undefined,
): Promise<CurrentRelease | undefined> {
  const [lastRelease] = releases;
  if (lastRelease === undefined) return undefined;
  let next: number | undefined = lastRelease;
  while (next !== undefined) {
    const release: number = next;
    // The first release was gradual: no other stood before it.
    if (release === 0) return { ...NEVER_RELEASED, lastRelease };
    const found = await readRecord(client, releasePath(paths, release), release, signal);
    if (found !== undefined && found.record.isGradual !== true) {
      return { ...NEVER_RELEASED, lastRelease, stable: found.ref };
    }
    next = found?.record.parent ?? releases.find((older) => older < release);
  }
  return undefined;
}

/** Nothing when the record is missing or damaged. */
async function readRecord(
  client: ConfigClient,
  path: string,
  release: number,
  signal: AbortSignal | undefined,
): Promise<{ ref: ReleaseRef; record: ReleaseRecord } | undefined> {
  const znode = await client.getOrUndefined(path, withSignal(signal));
  if (znode === undefined) return undefined;
  try {
    const record = decodeRecordZnode(znode.data, release, undefined, path);
    return { record, ref: { release, record: splitRecordZnode(znode.data, path).record } };
  } catch (error) {
    if (error instanceof IntegrityError) return undefined;
    throw error;
  }
}
