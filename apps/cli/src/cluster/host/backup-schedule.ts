import { describeError, type Logger } from '@corral/primitives';
import { HostClock, pauseUnlessAborted } from '@corral/timing';
import { execFile } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { datedBackupsAmong } from '../../backup/dated-backups.js';
import type { BackupSchedule } from './host-settings.js';

/** The schedule is looked at this often, which is also the delay after a start. */
const CHECK_MS = 60_000;
const RETRY_MS = 300_000;
const BACKUP_MS_MAX = 3_600_000;

interface Volume {
  readonly readNames?: (directory: string) => Promise<string[]>;
}

/**
 * Takes a backup whenever the newest one in the directory is older than the interval, so that restarts neither skip nor add one. Each
 * runs in a process of its own, because checking it would keep the member from its heartbeats. It never rejects.
 */
export async function runBackupSchedule(
  { directory, everyMs, keepMs, readNames = readdir }: BackupSchedule & Volume,
  connection: Readonly<Record<string, string>>,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const command = [
    process.argv[1]!,
    'backup',
    directory,
    '--keep',
    `${keepMs}ms`,
    '--server',
    connection['CORRAL_SERVER']!,
  ];
  const options = { env: { ...process.env, ...connection }, signal, timeout: BACKUP_MS_MAX };
  for (let delayMs = CHECK_MS; everyMs > 0;) {
    await pauseUnlessAborted(HostClock.system, Math.min(delayMs, everyMs), signal);
    if (signal.aborted) return;
    delayMs = CHECK_MS;
    try {
      // A network volume can hang, and must not stop the member with it. The backup itself creates a missing directory, or says why not.
      const names = await readNames(directory).catch(() => []);
      if (datedBackupsAmong(directory, names).some(({ timeMs }) => Math.abs(Date.now() - timeMs) < everyMs)) continue;
      const { stdout } = await promisify(execFile)(process.execPath, command, options);
      logger('info', 'took a backup', { result: stdout.split('\n', 1)[0] });
    } catch (error) {
      delayMs = RETRY_MS;
      if (!signal.aborted) logger('error', 'failed to take a backup', { directory, cause: describeError(error) });
    }
  }
}
