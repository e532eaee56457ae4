import type { Znode } from '@corral/client';
import { hash32 } from '@corral/primitives';
import type { ServiceInstance } from '@corral/registry';
import {
  healthRecordIn,
  healthWithoutCopies,
  type RegisteredInstance,
  subjectOf,
  withRecord,
} from '@corral/registry/internal';

export interface Health {
  readonly health: ServiceInstance['health'];
  readonly reason?: string | undefined;
}

export interface HealthFact extends Health {
  /** Identifies the registration that the record is about. Records of earlier releases lack it, and apply to any registration. */
  readonly subject?: number | undefined;
}

export interface InstanceFact extends Partial<
  Pick<ServiceInstance, 'address' | 'host' | 'incarnation' | 'port' | 'version'>
> {
  /** A number that differs for each registration under the same id. */
  readonly registration: number;
  readonly subject?: number;
  readonly status: ServiceInstance['status'];
  /** The worst of the checks that the instance reports in its own znode. */
  readonly own?: Health | undefined;
}

const SEVERITY = { unknown: 0, passing: 1, warning: 2, failing: 3 } as const;
const UNKNOWN: Health = { health: 'unknown' };

export function instanceFactOf(instance: RegisteredInstance, { stat }: Pick<Znode, 'stat'>): InstanceFact {
  const { address, checks, host, incarnation, lease, port, status, version } = instance;
  const own = checks && withRecord(instance, undefined);
  return {
    // A leased instance is identified by its lease, because a lease keeper may create its znode again.
    registration: lease === undefined ? stat.czxid : hash32(lease.leaseId),
    subject: hash32(subjectOf(instance)),
    status,
    address,
    port,
    host,
    incarnation,
    version,
    own: own && { health: own.health, reason: own.healthReason },
  };
}

export function healthFactOf({ data }: Znode): HealthFact {
  const record = healthRecordIn(data);
  const { subject } = record;
  // The instance's own reports are read from its znode. Their copies come later, and would repeat or hide a change.
  const { health, reason } = healthWithoutCopies(record);
  return { health, reason, subject: subject === undefined ? undefined : hash32(subject) };
}

export function healthOf({ own = UNKNOWN, subject }: InstanceFact, record: HealthFact | undefined): Health {
  if (record === undefined || (record.subject ?? subject) !== subject) return own;
  return SEVERITY[record.health] > SEVERITY[own.health] ? record : own;
}

export function isHealthy(instance: InstanceFact | undefined, record: HealthFact | undefined): boolean {
  return instance?.status === 'UP' && healthOf(instance, record).health !== 'failing';
}
