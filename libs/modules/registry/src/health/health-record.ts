import {
  allChecks,
  DEFAULT_CHECK,
  isHealth,
  resultNamed,
  resultOf,
  resultsIn,
  type StoredResult,
  timesItself,
  worstOf,
} from '../checks/check-results.js';
import { objectIn, type RegisteredInstance, withHealth } from '../instance/curator-json.js';
import type { CheckState, HostProblem, InstanceHealth, ServiceInstance } from '../instance/instance.js';

/** The result of an instance's checks, as platforms write it. Earlier releases read only `health`, and take a `warning` for `unknown`. */
export interface HealthRecord {
  readonly health: InstanceHealth;
  /** A readable description of what went wrong. */
  readonly reason?: string;
  /** The registration that the results are about. Earlier releases name none, so their records apply to any. */
  readonly subject?: string;
  /** This field is `StoredResult.isNew` for an instance without `checks`. */
  readonly isNew?: true | undefined;
  /** The result of each check, if the instance has `checks`. `health` is the worst of them. */
  readonly checks?: readonly StoredResult[];
  /** The checks whose results are copies from the instance's own znode. A copy can be behind the original. */
  readonly copied?: readonly string[] | undefined;
  /** The problem of the instance's host. It is absent while the host shows signs of life. */
  readonly host?: HostProblem | undefined;
  /**
   * Whether the host has ever answered a probe. If so, its silence is a fault and not a firewall. The flag is stored so that it outlives
   * the platform that saw the answer.
   */
  readonly hasHostAnswered?: true | undefined;
  /** Whether the instance's port has ever accepted a probe. If so, a refusal after a silence may come from the next owner of the address. */
  readonly hasPortAccepted?: true | undefined;
}

/** An instance has this health while its host is unreachable, whatever its checks have last said. */
export const UNREACHABLE = { health: 'failing', reason: 'its host is unreachable' } as const;

/**
 * Returns a key that distinguishes a registration from an earlier one with the same id. The key of a static instance depends only on its
 * address, however often it is declared.
 */
export function subjectOf(instance: RegisteredInstance): string {
  const { address, incarnation = '', lease, port, registeredAtMs, serviceType, sslPort } = instance;
  const process = serviceType === 'PERMANENT' ? '' : `${registeredAtMs}/${incarnation}/${lease?.leaseId ?? ''}`;
  return `${process}@${address}:${port ?? sslPort ?? ''}`;
}

/** Parses a health record. A damaged record has the health `unknown`. */
export function healthRecordIn(data: Buffer): HealthRecord {
  const {
    checks,
    copied,
    hasHostAnswered: hasAnswered,
    hasPortAccepted: hasAccepted,
    health,
    host,
    isNew,
    reason,
    subject,
  } = objectIn(data) ?? {};
  if (!isHealth(health)) return { health: 'unknown' };
  return {
    health,
    ...(typeof reason === 'string' && { reason }),
    ...(typeof subject === 'string' && { subject }),
    ...(isNew === true && { isNew }),
    ...(Array.isArray(checks) && { checks: resultsIn(checks) }),
    ...(Array.isArray(copied) && { copied: copied.filter((name) => typeof name === 'string') }),
    ...(isHostProblem(host) && { host: { state: host.state, sinceMs: host.sinceMs } }),
    ...(hasAnswered === true && { hasHostAnswered: true }),
    ...(hasAccepted === true && { hasPortAccepted: true }),
  };
}

function isHostProblem(value: unknown): value is HostProblem {
  const { sinceMs, state } = Object(value) as Record<string, unknown>;
  return (state === 'unreachable' || state === 'unknown') && Number.isSafeInteger(sinceMs);
}

/** Returns what the record says about the host of this registration. */
export function hostProblemOf(instance: RegisteredInstance, record: HealthRecord | undefined): HostProblem | undefined {
  return record?.host !== undefined && record.subject === subjectOf(instance) && hasWatchedHost(instance)
    ? record.host
    : undefined;
}

/** Says whether the host of this registration has ever answered a probe. */
export function hasHostAnswered(instance: RegisteredInstance, record: HealthRecord | undefined): boolean {
  return record?.hasHostAnswered === true && record.subject === subjectOf(instance) && hasWatchedHost(instance);
}

/** Says whether the port of this registration has ever accepted a probe of its host. */
export function hasPortAccepted(instance: RegisteredInstance, record: HealthRecord | undefined): boolean {
  return record?.hasPortAccepted === true && hasHostAnswered(instance, record);
}

/** Returns the health of the record without the results that were copied from the instance's own znode. */
export function healthWithoutCopies(record: HealthRecord): Pick<HealthRecord, 'health' | 'reason'> {
  const { checks, copied } = record;
  if (checks === undefined || copied === undefined) return record;
  return worstOf(checks.filter(({ name }) => !copied.includes(name)));
}

/** The names of the checks that the instance reports in its own znode, if there are any. */
export function copiedChecksOf(instance: RegisteredInstance): string[] | undefined {
  const own = timesItself(instance) ? allChecks(instance).filter(({ kind }) => kind === 'ttl') : [];
  return own.length === 0 ? undefined : own.map(({ name }) => name);
}

/** The results in the record that are about this registration, and about checks that it still has. */
export function storedResults(instance: RegisteredInstance, record: HealthRecord | undefined): readonly StoredResult[] {
  if (record === undefined || (record.subject !== undefined && record.subject !== subjectOf(instance))) return [];
  const results = record.checks ?? [{ ...resultOf(DEFAULT_CHECK, record.health, record.reason), isNew: record.isNew }];
  return allChecks(instance).flatMap(({ name }) => resultNamed(results, name) ?? []);
}

/** A result for each check of the instance. */
export function resultsOf(instance: RegisteredInstance, stored: readonly CheckState[]): CheckState[] {
  return allChecks(instance).map(({ kind, name }) => {
    const found = resultNamed(kind === 'ttl' && timesItself(instance) ? instance.checkResults : stored, name);
    return resultOf(name, found?.health ?? 'unknown', found?.reason);
  });
}

/** The instance as consumers see it. */
export function withRecord(instance: RegisteredInstance, record: HealthRecord | undefined): ServiceInstance {
  const hostProblem = hostProblemOf(instance, record);
  if (hostProblem === undefined) return withResults(instance, record);
  // The record of an instance without checks says nothing but what the host's state implies.
  const seen = withResults(instance, instance.checks === undefined ? undefined : record);
  if (hostProblem.state === 'unknown') return Object.assign(seen, { hostProblem });
  return Object.assign(seen, { health: UNREACHABLE.health, healthReason: UNREACHABLE.reason, hostProblem });
}

function withResults(instance: RegisteredInstance, record: HealthRecord | undefined): ServiceInstance {
  if (instance.checks !== undefined) {
    const checkResults = resultsOf(instance, storedResults(instance, record));
    const { health, reason } = worstOf(checkResults);
    return Object.assign(withHealth(instance, health), { checkResults }, reason && { healthReason: reason });
  }
  const isOwn = record?.subject === undefined || record.subject === subjectOf(instance);
  const seen = withHealth(instance, record !== undefined && isOwn ? record.health : 'unknown');
  if (record?.reason === undefined || !isOwn) return seen;
  return Object.assign(seen, { healthReason: resultOf(DEFAULT_CHECK, record.health, record.reason).reason });
}

export const CONSUL_PREFIX = 'consul-';
/** This metadata entry holds what a Consul agent would remember of a registration, as JSON. */
export const AGENT_RECORD = `${CONSUL_PREFIX}agent`;

/** Platforms watch the host of an instance from Consul's API, because it has neither a session nor a lease that would end with the host. */
export const hasWatchedHost = ({
  check,
  metadata,
  serviceType,
}: Pick<ServiceInstance, 'check' | 'metadata' | 'serviceType'>): boolean =>
  serviceType === 'PERMANENT' && metadata[AGENT_RECORD] !== undefined && check === undefined;
