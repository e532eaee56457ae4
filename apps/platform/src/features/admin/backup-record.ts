import { type CallOptions, type Client, NodeExistsError } from '@corral/client';
import { decodeRecord, encodeRecord } from '@corral/primitives';

const BACKUP_PATH = '/corral/backup';

/** The last scheduled backup that succeeded. Until one has, it is the first attempt, so that backups which never work raise the alert too. */
export interface BackupRecord {
  readonly startedAtMs: number;
  readonly checkedAtMs?: number;
}

export async function readBackupRecord(client: Client, call?: CallOptions): Promise<BackupRecord | undefined> {
  return decodeRecord<BackupRecord>((await client.getOrUndefined(BACKUP_PATH, call))?.data.toString() ?? '');
}

export async function recordBackup(client: Client, record: BackupRecord): Promise<void> {
  try {
    await client.create(BACKUP_PATH, encodeRecord(record), { createParents: true });
  } catch (error) {
    if (!(error instanceof NodeExistsError)) throw error;
    if (record.checkedAtMs !== undefined) await client.set(BACKUP_PATH, encodeRecord(record));
  }
}
