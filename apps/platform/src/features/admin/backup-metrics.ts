import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import { type BackupRecord, readBackupRecord } from './backup-record.js';

/** A scrape must not wait long for an ensemble in trouble, so it then gets the last known record. */
const READ_MS_MAX = 500;

@Injectable()
export class BackupMetrics {
  constructor(ensemble: Ensemble, metrics: PlatformMetrics) {
    let record: BackupRecord | undefined;
    metrics.gauge(
      'backup_age_seconds',
      'The age of the last checked backup; 0 if none was ever scheduled.',
      async () => {
        if (ensemble.isConnected)
          record = await readBackupRecord(ensemble.client, { timeoutMs: READ_MS_MAX }).catch(() => record);
        return record === undefined ? 0 : (ensemble.clock.wallClockMs() - record.startedAtMs) / 1000;
      },
    );
  }
}
