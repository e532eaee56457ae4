/** These pure functions handle the results of an instance's checks, and derive its health from them. */
import { oneOf, record } from '../check-value.js';
import { InvalidInstanceError } from '../errors.js';
import type {
  CheckReport,
  CheckState,
  InstanceHealth,
  InstanceSpec,
  NamedCheckSpec,
  ServiceInstance,
  TtlCheckSpec,
} from '../instance/instance.js';
import { limits } from '../instance/limits.js';

/** The name of an instance's `check` among its results. */
export const DEFAULT_CHECK = 'default';
const TTL_MS = 30_000;
export const PROBE_DEFAULTS = { intervalMs: 10_000, timeoutMs: 2000, rise: 2, fall: 3 } as const;
/** `unknown` is worse than `passing`: an instance passes only when all its checks do. */
const WORST_FIRST: readonly InstanceHealth[] = ['failing', 'warning', 'unknown', 'passing'];

export type TtlCheck = TtlCheckSpec & { readonly name: string };
type Checks = Pick<InstanceSpec, 'check' | 'checks'>;

/** A result in a health record. */
export interface StoredResult extends CheckState {
  /** The platforms that have received this report of a TTL check within its TTL. A living platform removes itself when the TTL is over. */
  readonly heardBy?: readonly string[];
  /** Set while an active check fails and has never passed. It is stored, because another platform may take the check over. */
  readonly isNew?: true | undefined;
}

export const hasChecks = ({ check, checks }: Checks): boolean => check !== undefined || checks !== undefined;

/** `check` and `checks` as one list. */
export function allChecks({ check, checks = [] }: Checks): readonly NamedCheckSpec[] {
  return check === undefined ? checks : [{ ...check, name: DEFAULT_CHECK }, ...checks];
}

export const ttlOf = ({ ttlMs = TTL_MS }: TtlCheckSpec): number => ttlMs;

/** Returns how long a check may take to notice that its instance has failed or recovered. */
export function periodMsOf(check: NamedCheckSpec): number {
  if (check.kind === 'ttl') return ttlOf(check);
  const { fall, intervalMs, rise, timeoutMs } = { ...PROBE_DEFAULTS, ...check };
  return (intervalMs + timeoutMs) * Math.max(fall, rise);
}

/** A result shows that its process is alive if a probe has got through, or if a report has arrived within the TTL, even a bad one. */
export function isSignOfLife(result: StoredResult | undefined): boolean {
  return result?.health === 'passing' || result?.health === 'warning' || (result?.heardBy?.length ?? 0) > 0;
}

/** An instance with a session times its own TTL checks, and has their results in its znode. */
export function timesItself({ lease, serviceType }: Pick<ServiceInstance, 'lease' | 'serviceType'>): boolean {
  return lease === undefined && serviceType !== 'PERMANENT';
}

/** @throws InvalidInstanceError */
export function ttlCheckOf({ checks = [] }: Checks, name: string): TtlCheck {
  const reportable = checks.filter((check) => check.kind === 'ttl');
  const found = reportable.find((check) => check.name === name);
  if (found !== undefined) return found;
  const known = reportable.map((check) => check.name).join(', ') || 'it has none';
  throw new InvalidInstanceError(
    'check',
    `must name a check of kind ttl of the instance (${known}), not ${String(name)}`,
  );
}

/** The result that a report stands for. @throws InvalidInstanceError */
export function reportedResult(name: string, report: CheckReport): CheckState {
  const { health, reason } = record('report', report);
  if (reason !== undefined && typeof reason !== 'string') throw new InvalidInstanceError('reason', 'must be a string');
  return resultOf(name, oneOf('health', health, ['passing', 'warning', 'failing']), reason);
}

/** Builds a result. Only a warning or a failure has a reason, which is cut to one line because it appears in logs and terminals. */
export function resultOf(name: string, health: InstanceHealth, reason?: string): CheckState {
  if (reason === undefined || reason === '' || health === 'passing' || health === 'unknown') return { name, health };
  return { name, health, reason: reason.slice(0, limits.reasonLengthMax).replaceAll(/[\p{Cc}\p{Cs}]+/gu, ' ') };
}

export function lapsedResult(check: TtlCheck): CheckState {
  return { name: check.name, health: 'failing', reason: `no report within ${ttlOf(check)} ms` };
}

export function isSameResult(a: CheckState | undefined, b: CheckState | undefined): boolean {
  return a?.health === b?.health && a?.reason === b?.reason;
}

export function resultNamed<Result extends CheckState>(
  results: readonly Result[] | undefined,
  name: string,
): Result | undefined {
  return results?.find((result) => result.name === name);
}

/** The worst of the results, with the name of its check in the reason. */
export function worstOf(results: readonly CheckState[]): { readonly health: InstanceHealth; readonly reason?: string } {
  const health = WORST_FIRST.find((each) => results.some((result) => result.health === each)) ?? 'unknown';
  if (health === 'passing' || health === 'unknown') return { health };
  const { name, reason = `it reports ${health}` } = results.find((result) => result.health === health)!;
  return { health, reason: `${name}: ${reason}` };
}

export const isHealth = (value: unknown): value is InstanceHealth => WORST_FIRST.includes(value as InstanceHealth);

/** Reads stored results; damaged ones are left out. */
export function resultsIn(values: readonly unknown[]): StoredResult[] {
  return values.flatMap((value) => {
    const { health, heardBy, isNew, name, reason } = Object(value) as Record<string, unknown>;
    if (typeof name !== 'string' || !isHealth(health)) return [];
    const result = resultOf(name, health, typeof reason === 'string' ? reason : undefined);
    if (isNew === true) return [{ ...result, isNew }];
    return [Array.isArray(heardBy) ? { ...result, heardBy: heardBy.map(String) } : result];
  });
}

/** A result that could not be written within this time is dropped. A longer loss of the connection also voids the results before it. */
export const RESULT_AGE_MS_MAX = 5000;
