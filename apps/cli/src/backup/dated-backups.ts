/** The files that `corral backup --keep` writes: full copies, named by the time at which they began. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const DAY_MS = 86_400_000;
/** Clocks that are both right differ by less than this. */
const SKEW_MS_MAX = 300_000;
/** So many backups are kept whatever the clock says. */
const KEPT_MIN = 3;
const NAME = /^corral-(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d)Z\.backup$/;

export interface DatedBackup {
  readonly path: string;
  readonly timeMs: number;
}

export const datedName = (timeMs: number): string =>
  `corral-${new Date(timeMs).toISOString().slice(0, 19).replaceAll(':', '')}Z.backup`;

/** Lists the backups of a directory, newest first. Those that a wrong clock has dated in the future come last, because their age is unknown. */
export function listDatedBackups(directory: string): DatedBackup[] {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  return datedBackupsAmong(directory, readdirSync(directory));
}

/** Does the same for the names of a directory that the caller has read. */
export function datedBackupsAmong(directory: string, names: readonly string[]): DatedBackup[] {
  const isAhead = ({ timeMs }: DatedBackup): number => Number(timeMs > Date.now() + DAY_MS);
  return names
    .filter((name) => NAME.test(name))
    .map((name) => ({ path: join(directory, name), timeMs: Date.parse(name.replace(NAME, '$1:$2:$3Z')) }))
    .sort((a, b) => isAhead(a) - isAhead(b) || b.timeMs - a.timeMs);
}

/** Returns the newest dated backup of a directory, and any other path as it is. It warns of those that it skips, because either clock may be wrong. */
export function resolveBackup(path: string, warn: (text: string) => void = console.error): string {
  const backups = listDatedBackups(path);
  const chosen = backups.find(({ timeMs }) => timeMs <= Date.now() + SKEW_MS_MAX) ?? backups[0];
  const skipped = backups.find(({ timeMs }) => timeMs > chosen!.timeMs);
  if (skipped !== undefined)
    warn(
      `corral: skipped ${skipped.path}, which is dated in the future; if this machine's clock is behind, name that file`,
    );
  return chosen?.path ?? path;
}

/** Returns the backups beyond the retention, which after a day keeps only the last of each day. `backups` must be sorted newest first. */
export function expiredBackups(backups: readonly DatedBackup[], nowMs: number, keepMs: number): DatedBackup[] {
  const dayOf = ({ timeMs }: DatedBackup): number => Math.floor(timeMs / DAY_MS);
  // The clock may have jumped ahead, so a gap between two backups counts for only a part of the retention.
  const gapMsMax = Math.min(DAY_MS, keepMs / 2);
  let ageMs = 0;
  return backups.filter((backup, at) => {
    ageMs += Math.min(gapMsMax, Math.max(0, (backups[at - 1]?.timeMs ?? nowMs) - backup.timeMs));
    return at >= KEPT_MIN && (ageMs > keepMs || (ageMs > DAY_MS && dayOf(backups[at - 1]!) === dayOf(backup)));
  });
}
