/** These pure functions convert Consul's definition of a service to a static instance, and back. */
import { invalidField } from '@corral/api/internal';
import type { InstanceSpec } from '@corral/registry';
import { AGENT_RECORD, checkInstanceSpec, CONSUL_PREFIX, limits } from '@corral/registry/internal';
import {
  CONSUL_EXTRAS,
  type ConsulExtras,
  escapeConsulId,
  extrasMetadata,
  fromConsulLabels,
  ownTaggedAddresses,
} from '../consul-fields.js';
import { NotServedError } from '../http/answer.js';
import type { AgentService } from './agent-index.js';
import type { AgentRecord } from './agent-record.js';
import { type CheckDefinition, readCheck } from './check-definition.js';
import { Fields } from './fields.js';
import type { IgnoredFields } from './ignored-fields.js';

const HONOURED_FIELDS = [
  ...['ID', 'Name', 'Tags', 'Address', 'TaggedAddresses', 'Port', 'Meta', 'Weights', 'EnableTagOverride', 'Locality'],
  ...['Check', 'Checks'],
];
/** These fields have no effect. As in Consul, only the request's own token counts, and not a `Token` in its body. */
const IDLE_FIELDS = ['Connect', 'Proxy', 'Namespace', 'Partition', 'Token'];
const REFUSED_FIELDS = {
  SocketPath: 'is not supported, because other hosts cannot reach a Unix socket; give an Address and a Port',
};
/** The agent's record, the tags and the extras may each take one entry of an instance's metadata. */
const OWN_ENTRIES_MAX = 3;

export interface ServiceDefinition {
  readonly spec: InstanceSpec & { readonly id: string };
  readonly record: Omit<AgentRecord, 'checks'>;
  readonly checks: readonly CheckDefinition[];
}

/** The caller that registers a service. */
export interface Registrant {
  readonly address: string;
  readonly nodeName: string | undefined;
  readonly owner: string | undefined;
}

/** @throws ProblemError, NotServedError */
export function readService(
  body: unknown,
  { address: source, nodeName, owner }: Registrant,
  ignored: IgnoredFields,
): ServiceDefinition {
  const fields = new Fields('the body', body);
  if (fields.has('Kind') || fields.object('Connect').has('Native') || fields.object('Connect').names('SidecarService'))
    throw new NotServedError(
      'Corral does not serve Connect, so a service can have no Kind and no Connect; use "corral run --mesh"',
    );
  fields.refuse(REFUSED_FIELDS);
  fields.allowOnly([...HONOURED_FIELDS, ...IDLE_FIELDS]);
  ignored.addPresent(fields, { Proxy: 'Corral does not serve Connect; use "corral run --mesh"' });
  ignored.addTenancy(fields);
  const service = fields.text('Name');
  if (service === undefined) throw invalidField('Name', 'is required');
  const id = fields.text('ID') ?? service;
  const address = fields.text('Address') ?? source;
  if (['0.0.0.0', '::', '[::]'].includes(address)) throw invalidField('Address', 'must be one that clients can reach');
  const meta = fields.textMap('Meta');
  if (Object.keys(meta).some((key) => key.startsWith(CONSUL_PREFIX)))
    throw invalidField('Meta', `cannot have keys that begin with ${CONSUL_PREFIX}`);
  const weights = fields.object('Weights');
  const extras = extrasOf(fields, address, ignored);
  const checks = [fields.object('Check'), ...fields.objects('Checks')].filter(({ isEmpty }) => !isEmpty);
  return {
    spec: {
      service,
      // Hosts behind one source address get different znodes, so not even a race lets one replace the other.
      id: `${escapeConsulId(id)}@${nodeName ?? address}`,
      address,
      port: fields.whole('Port'),
      weight: weights.whole('Passing'),
      ...fromConsulLabels(fields.texts('Tags'), { ...meta, ...extras }),
    },
    record: {
      id,
      node: nodeName ?? source,
      owner,
      warningWeight: weights.isEmpty ? undefined : (weights.whole('Warning') ?? 0),
    },
    checks: checks.map((check, index) => {
      const defaultId = checks.length === 1 ? `service:${id}` : `service:${id}:${index + 1}`;
      const checkId = check.text('CheckID') ?? defaultId;
      const definition = readCheck(check, checkId, [address, source], ignored);
      const alias = ignored.unlessInvalid('ID', () => aliasOf(check, checkId));
      return { ...definition, extras: { ...definition.extras, alias } };
    }),
  };
}

/** @throws ProblemError */
function aliasOf(check: Fields, checkId: string): string | undefined {
  const alias = check.text('ID');
  if (alias === undefined || alias === checkId) return undefined;
  if (check.has('CheckID')) throw invalidField('ID', 'differs from CheckID');
  if (alias.length <= limits.textLengthMax) return alias;
  throw invalidField('ID', `must have at most ${limits.textLengthMax} characters`);
}

/** Returns the metadata for the fields that an instance has no place for. A field that is invalid or does not fit is left out. */
function extrasOf(fields: Fields, address: string, ignored: IgnoredFields): Record<string, string> {
  const hasRoom = fields.entries('Meta').length + OWN_ENTRIES_MAX <= limits.metadataEntriesMax;
  let extras: ConsulExtras = {};
  const keep = (name: string, read: () => ConsulExtras): void =>
    ignored.unlessInvalid(name, () => {
      const more = { ...extras, ...read() };
      const length = extrasMetadata(more)[CONSUL_EXTRAS]?.length ?? 0;
      if (length > (hasRoom ? limits.metadataValueLengthMax : 0))
        throw invalidField(name, "does not fit into the instance's metadata");
      extras = more;
    });
  keep('TaggedAddresses', () => ({ taggedAddresses: taggedAddressesOf(fields, address) }));
  keep('EnableTagOverride', () => ({ enableTagOverride: fields.has('EnableTagOverride') || undefined }));
  keep('Locality', () => ({ locality: localityOf(fields.object('Locality')) }));
  return extrasMetadata(extras);
}

function taggedAddressesOf(fields: Fields, address: string): ConsulExtras['taggedAddresses'] {
  const tagged = fields.entries('TaggedAddresses').map(([tag, value]) => {
    const each = new Fields('each of TaggedAddresses', value);
    return [tag, { Address: each.text('Address') ?? '', Port: each.whole('Port') ?? 0 }] as const;
  });
  return ownTaggedAddresses(Object.fromEntries(tagged), address, fields.whole('Port') ?? 0);
}

function localityOf(locality: Fields): ConsulExtras['locality'] {
  return locality.isEmpty ? undefined : { Region: locality.text('Region') ?? '', Zone: locality.text('Zone') ?? '' };
}

/** Recovers the definition that `instanceOf` has stored in an instance. */
export function definitionOf({ instance, record }: AgentService): ServiceDefinition {
  const checks = (instance.checks ?? []).map((spec) => ({
    spec,
    extras: record.checks.find(({ id }) => escapeConsulId(id) === spec.name) ?? { id: spec.name },
  }));
  return { spec: instance, record, checks };
}

/** Merges two lists of checks. A check in `added` replaces the one in `kept` with the same id. */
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
