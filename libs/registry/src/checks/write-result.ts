import type { Client } from '@corral/client';
import {
  copiedChecksOf,
  type HealthRecord,
  healthRecordIn,
  resultsOf,
  storedResults,
  subjectOf,
} from '../health/health-record.js';
import type { ServiceInstance } from '../instance/instance.js';
import type { Layout } from '../layout.js';
import { writeRecord } from '../platform/write-record.js';
import { resultNamed, type StoredResult, worstOf } from './check-results.js';

/**
 * Changes one result in the health record of an instance, and keeps the others, which other platforms may write at the same time.
 * `change` returns `undefined` to write nothing.
 */
export function writeResult(
  client: Client,
  layout: Layout,
  instance: ServiceInstance,
  name: string,
  change: (present: StoredResult | undefined) => StoredResult | undefined,
): Promise<void> {
  return writeResults(client, layout, instance, (stored) => {
    const changed = change(resultNamed(stored, name));
    return changed && [changed, ...stored];
  });
}

/** Brings the record's `health`, which is all that earlier releases read, up to date with the instance's checks and own reports. */
export function writeSummary(client: Client, layout: Layout, instance: ServiceInstance): Promise<void> {
  return writeResults(client, layout, instance, (stored) => stored);
}

function writeResults(
  client: Client,
  layout: Layout,
  instance: ServiceInstance,
  change: (stored: readonly StoredResult[]) => readonly StoredResult[] | undefined,
): Promise<void> {
  const { id, service } = instance;
  return writeRecord(client, layout, { service, kind: 'health', id }, (data) => {
    const stored = change(storedResults(instance, data && healthRecordIn(data)));
    if (stored === undefined) return undefined;
    const subject = subjectOf(instance);
    if (instance.checks === undefined) {
      const { health = 'unknown', isNew, reason } = stored[0] ?? {};
      return JSON.stringify({ health, reason, subject, isNew } satisfies HealthRecord);
    }
    const checks = resultsOf(instance, stored).map((result) => ({
      ...result,
      heardBy: resultNamed(stored, result.name)?.heardBy,
      isNew: resultNamed(stored, result.name)?.isNew,
    }));
    const copied = copiedChecksOf(instance);
    return JSON.stringify({ ...worstOf(checks), subject, checks, copied } satisfies HealthRecord);
  });
}
