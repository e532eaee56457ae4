/** Consul's definition of a service as a static instance, and back. Pure. */
import { invalidField } from '@corral/api/internal';
import type { InstanceSpec } from '@corral/registry';
import { checkInstanceSpec, CONSUL_PREFIX, escapeConsulId, fromConsulLabels } from '@corral/registry/internal';
import { NotServedError } from '../http/answer.js';
import type { AgentService } from './agent-index.js';
import { AGENT_RECORD, type AgentRecord } from './agent-record.js';
import { type CheckDefinition, readCheck } from './check-definition.js';
import { Fields } from './fields.js';

const USED_FIELDS = ['ID', 'Name', 'Tags', 'Address', 'Port', 'Meta', 'Weights', 'Check', 'Checks', 'Connect', 'Kind'];
const IGNORED_FIELDS = ['EnableTagOverride', 'Locality', 'Namespace', 'Partition', 'Proxy', 'TaggedAddresses', 'Token'];

export interface ServiceDefinition {
  readonly spec: InstanceSpec & { readonly id: string };
  readonly record: Omit<AgentRecord, 'checks'>;
  readonly checks: readonly CheckDefinition[];
}

/** Who registers. */
export interface Registrant {
  readonly address: string;
  readonly nodeName: string | undefined;
  readonly owner: string | undefined;
}

/** @throws ProblemError, NotServedError */
export function readService(body: unknown, { address: source, nodeName, owner }: Registrant): ServiceDefinition {
  const fields = new Fields('the body', body);
  if (fields.has('Kind') || fields.object('Connect').has('Native') || fields.object('Connect').names('SidecarService'))
    throw new NotServedError('Corral does not serve Connect; use "corral run --mesh"');
  fields.allowOnly([...USED_FIELDS, ...IGNORED_FIELDS]);
  const service = fields.text('Name');
  if (service === undefined) throw invalidField('Name', 'is required');
  const id = fields.text('ID') ?? service;
  const address = fields.text('Address') ?? source;
  if (['0.0.0.0', '::', '[::]'].includes(address)) throw invalidField('Address', 'must be one that clients can reach');
  const meta = fields.textMap('Meta');
  if (Object.keys(meta).some((key) => key.startsWith(CONSUL_PREFIX)))
    throw invalidField('Meta', `cannot have keys that begin with ${CONSUL_PREFIX}`);
  const weights = fields.object('Weights');
  const checks = [fields.object('Check'), ...fields.objects('Checks')].filter(({ isEmpty }) => !isEmpty);
  return {
    spec: {
      service,
      // Hosts behind one source address get different znodes, so not even a race lets one replace the other.
      id: `${escapeConsulId(id)}@${nodeName ?? address}`,
      address,
      port: fields.whole('Port'),
      weight: weights.whole('Passing'),
      ...fromConsulLabels(fields.texts('Tags'), meta),
    },
    record: {
      ...{ id, node: nodeName ?? source, owner },
      warningWeight: weights.isEmpty ? undefined : (weights.whole('Warning') ?? 0),
    },
    checks: checks.map((check, index) => {
      const defaultId = checks.length === 1 ? `service:${id}` : `service:${id}:${index + 1}`;
      return readCheck(check, check.text('CheckID') ?? defaultId, [address, source]);
    }),
  };
}

/** What `instanceOf` has stored. */
export function definitionOf({ instance, record }: AgentService): ServiceDefinition {
  const checks = (instance.checks ?? []).map((spec) => ({
    spec,
    extras: record.checks.find(({ id }) => escapeConsulId(id) === spec.name) ?? { id: spec.name },
  }));
  return { spec: instance, record, checks };
}

/** `added` replace those with the same id. */
export function withChecks(kept: readonly CheckDefinition[], added: readonly CheckDefinition[]): CheckDefinition[] {
  return [...new Map([...kept, ...added].map((check) => [check.spec.name, check])).values()];
}

/** @throws InvalidInstanceError */
export function instanceOf({ checks, record, spec }: ServiceDefinition): InstanceSpec {
  const stored: AgentRecord = { ...record, checks: checks.map(({ extras }) => extras) };
  return checkInstanceSpec({
    ...spec,
    metadata: { ...spec.metadata, [AGENT_RECORD]: JSON.stringify(stored) },
    checks: checks.length === 0 ? undefined : checks.map((check) => check.spec),
  });
}
