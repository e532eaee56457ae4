import type { ServiceInstance } from '@corral/registry';
import { AGENT_RECORD } from '@corral/registry/internal';
import { onceForEach } from '@corral/serving';

/** The properties that a check has in Consul but not in Corral. The instance's corresponding check has the escaped id as its name. */
export interface AgentCheck {
  readonly id: string;
  /**
   * The `ID` of a check within a service's registration, under which the check is shown. Release 0.2.0 ignored that field, so programs
   * that were written against it report to the default `id`. Both ids therefore refer to the check.
   */
  readonly alias?: string | undefined;
  readonly name?: string | undefined;
  readonly notes?: string | undefined;
  readonly deregisterAfterMs?: number | undefined;
  readonly outputBytesMax?: number | undefined;
}

/** Whether the port of an instance with a rival has ever accepted a connection, so that it can show whether the instance is alive. */
export type Rivalry = 'port-decides' | 'port-unproven';

/** What a Consul agent would remember of a registration. It is stored in the instance, so every platform can act as that agent. */
export interface AgentRecord {
  readonly id: string;
  readonly node: string;
  /** The name of the token that registered the instance. It grants nothing, and only tells apart callers that share a node and an id. */
  readonly owner?: string | undefined;
  readonly warningWeight?: number | undefined;
  readonly maintenanceReason?: string | undefined;
  /** When the instance was last registered again after it had been down. A change shows every platform that its process is back. */
  readonly confirmedAtMs?: number | undefined;
  /** Set once another client with this id has been refused, because its reports look like those of this instance. */
  readonly rivalry?: Rivalry | undefined;
  readonly checks: readonly AgentCheck[];
}

export const checkIdsOf = ({ alias, id }: AgentCheck): string[] => (alias === undefined ? [id] : [id, alias]);

/** Returns the `id` of the check that a caller means by one of its ids. */
export function storedCheckId({ checks }: Pick<AgentRecord, 'checks'>, given: string): string {
  return checks.some(({ id }) => id === given) ? given : (checks.find(({ alias }) => alias === given)?.id ?? given);
}

const fieldsOf = (value: unknown): Record<string, unknown> => Object(value) as Record<string, unknown>;
const text = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);
const number = (value: unknown): number | undefined => (typeof value === 'number' ? value : undefined);

/**
 * Returns the record of an instance, or `undefined` if it was not registered through Consul's API. Any writer can set metadata, so every
 * field is validated.
 */
export const agentRecordOf = onceForEach(({ metadata, serviceType }: ServiceInstance): AgentRecord | undefined => {
  const stored = metadata[AGENT_RECORD];
  if (stored === undefined || serviceType !== 'PERMANENT') return undefined;
  try {
    const { checks, confirmedAtMs, id, maintenanceReason, node, owner, rivalry, warningWeight } = fieldsOf(
      JSON.parse(stored),
    );
    if (typeof id !== 'string' || typeof node !== 'string' || !Array.isArray(checks)) return undefined;
    return {
      id,
      node,
      owner: text(owner),
      warningWeight: number(warningWeight),
      maintenanceReason: text(maintenanceReason),
      confirmedAtMs: number(confirmedAtMs),
      rivalry: rivalry === 'port-decides' || rivalry === 'port-unproven' ? rivalry : undefined,
      checks: checks.map(fieldsOf).map(({ alias, deregisterAfterMs, id: checkId, name, notes, outputBytesMax }) => ({
        id: text(checkId) ?? '',
        alias: text(alias),
        name: text(name),
        notes: text(notes),
        deregisterAfterMs: number(deregisterAfterMs),
        outputBytesMax: number(outputBytesMax),
      })),
    };
  } catch {
    return undefined;
  }
});
