import type { Client } from '@corral/client';
import {
  type CheckReport,
  type HostProblem,
  InstanceExistsError,
  type Registry,
  type ServiceInstance,
} from '@corral/registry';
import {
  copiedChecksOf,
  hasHostAnswered,
  hasPortAccepted,
  type HealthRecord,
  healthRecordIn,
  hostProblemOf,
  isSignOfLife,
  type Layout,
  reportedResult,
  resultNamed,
  resultsOf,
  type StoredResult,
  storedResults,
  subjectOf,
  timesItself,
  type TtlCheck,
  ttlCheckOf,
  UNREACHABLE,
  worstOf,
} from '@corral/registry/internal';
import { writeRecord } from './write-record.js';

/** A health record holds these facts. Everything else in it is derived from them. */
interface Findings {
  readonly results: readonly StoredResult[];
  readonly host: HostProblem | undefined;
  readonly hasAnswered: boolean;
  readonly hasAccepted: boolean;
}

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
  return writeResults(client, layout, instance, ({ host, results, ...answers }) => {
    const present = resultNamed(results, name);
    const changed = change(present);
    // A check that comes back to life proves that its host has, so the instance returns without waiting for a probe of the host.
    const isRevived = isSignOfLife(changed) && !isSignOfLife(present);
    return changed && { results: [changed, ...results], host: isRevived ? undefined : host, ...answers };
  });
}

/** Stores what is known about an instance's host. Nothing is written unless `isWanted` accepts the present record. */
export function writeHostState(
  client: Client,
  layout: Layout,
  instance: ServiceInstance,
  state: Omit<Findings, 'results'>,
  isWanted: (results: readonly StoredResult[]) => boolean,
): Promise<void> {
  return writeResults(client, layout, instance, ({ hasAccepted, hasAnswered, results }) =>
    isWanted(results)
      ? {
          results,
          host: state.host,
          hasAnswered: hasAnswered || state.hasAnswered,
          hasAccepted: hasAccepted || state.hasAccepted,
        }
      : undefined,
  );
}

/** Brings the record's `health`, which is all that earlier releases read, up to date with the instance's checks and own reports. */
export function writeSummary(client: Client, layout: Layout, instance: ServiceInstance): Promise<void> {
  return writeResults(client, layout, instance, (stored) => stored);
}

function writeResults(
  client: Client,
  layout: Layout,
  instance: ServiceInstance,
  change: (stored: Findings) => Findings | undefined,
): Promise<void> {
  const { id, service } = instance;
  return writeRecord(client, layout, { service, kind: 'health', id }, (data) => {
    const present = data && healthRecordIn(data);
    const findings = change({
      results: storedResults(instance, present),
      host: hostProblemOf(instance, present),
      hasAnswered: hasHostAnswered(instance, present),
      hasAccepted: hasPortAccepted(instance, present),
    });
    if (findings === undefined) return undefined;
    const { hasAccepted, hasAnswered, host, results: stored } = findings;
    const ofHost = {
      host,
      hasHostAnswered: hasAnswered || undefined,
      hasPortAccepted: hasAccepted || undefined,
      ...(host?.state === 'unreachable' && UNREACHABLE),
    };
    const subject = subjectOf(instance);
    if (instance.checks === undefined) {
      const { health = 'unknown', isNew, reason } = stored[0] ?? {};
      return JSON.stringify({ health, reason, subject, isNew, ...ofHost } satisfies HealthRecord);
    }
    const checks = resultsOf(instance, stored).map((result) => ({
      ...result,
      heardBy: resultNamed(stored, result.name)?.heardBy,
      isNew: resultNamed(stored, result.name)?.isNew,
    }));
    const copied = copiedChecksOf(instance);
    return JSON.stringify({ ...worstOf(checks), subject, checks, copied, ...ofHost } satisfies HealthRecord);
  });
}

/**
 * Stores one report about an instance without a session. The platform that checks the instance times the report's TTL.
 * @throws InvalidInstanceError, InstanceExistsError
 */
export async function storeReport(
  client: Client,
  registry: Registry,
  instance: ServiceInstance,
  name: string,
  report: CheckReport & { readonly checkFresh?: () => void },
): Promise<void> {
  reportableCheck(instance, name);
  const result = { ...reportedResult(name, report), heardBy: [client.lifetime.host.newId()] };
  await writeResult(client, registry.layout, instance, name, () => {
    report.checkFresh?.();
    return result;
  });
}

export function reportableCheck(instance: ServiceInstance, name: string): TtlCheck {
  if (!timesItself(instance)) return ttlCheckOf(instance, name);
  throw new InstanceExistsError(
    instance.service,
    instance.id,
    'it has a session, so only its own process can report its checks',
  );
}
