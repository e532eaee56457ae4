/** These pure functions convert instances to the rows of Consul's answers. */
import type { GroupStatus } from '@corral/failover';
import type { ServiceInstance } from '@corral/registry';
import { allChecks } from '@corral/registry/internal';
import { endpointsOf } from '@corral/serving';
import { hash } from 'node:crypto';
import { isIP } from 'node:net';
import { agentRecordOf } from '../agent/agent-record.js';
import {
  consulExtrasOf,
  consulMetaOf,
  type ConsulStatus,
  consulStatus,
  consulTagsOf,
  consulWeightOf,
  defaultTaggedAddresses,
  escapeConsulId,
  isInMaintenance,
} from '../consul-fields.js';

/** Rows carry no indexes, because rows must be the same on every platform, and indexes are not. */
const NO_INDEXES = { CreateIndex: 0, ModifyIndex: 0 };

/** Compares without a locale, so that all platforms sort alike. */
export const compare = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

export type NodeRow = ReturnType<typeof nodeRow>;
export type ServiceRow = ReturnType<typeof serviceRow>;
export type CheckRow = ReturnType<typeof checkRow>;

export interface HealthRow {
  readonly Node: NodeRow;
  readonly Service: ServiceRow;
  /** The first check is that of the node, and the others are the service's. */
  readonly Checks: readonly CheckRow[];
}

export function nodeRow(name: string, address: string, datacenter: string) {
  const Address = isIP(name) === 0 ? address : name;
  return {
    // Traefik tells instances apart by the ids of their node and service.
    ID: hash('sha256', name).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5'),
    Node: name,
    Address,
    Datacenter: datacenter,
    TaggedAddresses: { lan: Address, wan: Address },
    Meta: {},
    ...NO_INDEXES,
  };
}

function serviceRow(instance: ServiceInstance) {
  const record = agentRecordOf(instance);
  const [Address, Port] = [instance.address, instance.port ?? instance.sslPort ?? 0];
  const { enableTagOverride = false, locality, taggedAddresses, warningWeight = 1 } = consulExtrasOf(instance);
  const tagged = { ...defaultTaggedAddresses(Address, Port), ...taggedAddresses };
  return {
    ID: record?.id ?? instance.id,
    Service: instance.service,
    Tags: consulTagsOf(instance),
    Address,
    TaggedAddresses: Object.keys(tagged).length === 0 ? undefined : tagged,
    Meta: consulMetaOf(instance),
    Port,
    Weights: { Passing: consulWeightOf(instance), Warning: warningWeight },
    EnableTagOverride: enableTagOverride,
    Locality: locality,
    Proxy: { Mode: '', MeshGateway: {}, Expose: {} },
    Connect: {},
    PeerName: '',
    ...NO_INDEXES,
  };
}

interface CheckFacts {
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: ConsulStatus;
  readonly Notes?: string | undefined;
  readonly Output?: string | undefined;
  readonly Type?: string;
}

function checkRow({ Node }: NodeRow, service: ServiceRow | undefined, facts: CheckFacts) {
  const { CheckID, Name, Notes = '', Output = '', Status, Type = '' } = facts;
  const { ID: ServiceID = '', Service: ServiceName = '', Tags: ServiceTags = [] } = service ?? {};
  return {
    Node,
    CheckID,
    Name,
    Status,
    Notes,
    Output,
    ServiceID,
    ServiceName,
    ServiceTags,
    Type,
    Interval: '',
    Timeout: '',
    ExposedPort: 0,
    Definition: {},
    ...NO_INDEXES,
  };
}

const NO_ANSWER = 'The host does not answer';

/** Clients expect this check on every node, and some take an instance without any check for an unhealthy one. */
function nodeCheckOf(instance: ServiceInstance): CheckFacts {
  const check = { CheckID: 'serfHealth', Name: 'Serf Health Status' };
  const { hostProblem, serviceType } = instance;
  if (hostProblem?.state === 'unreachable') return { ...check, Status: 'critical', Output: NO_ANSWER };
  // Consul has no status for "unknown", and any other than passing would take the instance out of service. So the output says it.
  const isUnobserved =
    hostProblem !== undefined || (serviceType === 'PERMANENT' && agentRecordOf(instance) === undefined);
  const Output = isUnobserved ? 'Unknown: no probe of Corral reaches this host' : 'The host gives signs of life';
  return { ...check, Status: 'passing', Output };
}

function checksOf(instance: ServiceInstance, id: string): CheckFacts[] {
  const record = agentRecordOf(instance);
  const checks = allChecks(instance).map(({ kind, name }): CheckFacts => {
    const own = record?.checks.find((check) => escapeConsulId(check.id) === name);
    const result = instance.checkResults?.find((each) => each.name === name);
    return {
      CheckID: own?.alias ?? own?.id ?? `service:${id}:${name}`,
      Name: own?.name ?? `Service '${instance.service}' check`,
      Status: consulStatus((result ?? instance).health),
      Notes: own?.notes,
      Output: (result === undefined ? instance.healthReason : result.reason)?.slice(0, own?.outputBytesMax),
      Type: kind,
    };
  });
  // Traefik watches only the checks and the names of services, so it would miss an instance that has no check.
  if (checks.length === 0 && record === undefined) {
    const Notes = `address ${instance.address}, port ${instance.port ?? instance.sslPort ?? 0}`;
    checks.push({ CheckID: `service:${id}`, Name: 'Registered in Corral', Status: 'passing', Notes });
  }
  // Some clients see only the checks of services, and a node stays alive while any other of its addresses is reachable.
  if (instance.hostProblem?.state === 'unreachable')
    checks.push({ CheckID: `_service_host:${id}`, Name: 'Host Reachability', Status: 'critical', Output: NO_ANSWER });
  if (isInMaintenance(instance)) {
    checks.push({
      CheckID: `_service_maintenance:${id}`,
      Name: 'Service Maintenance Mode',
      Status: 'critical',
      Notes: record?.maintenanceReason ?? `status ${instance.status}, weight ${instance.weight}`,
      Type: 'maintenance',
    });
  }
  return checks.sort((a, b) => compare(a.CheckID, b.CheckID));
}

export function healthRow(instance: ServiceInstance, datacenter: string): HealthRow {
  const Node = nodeRow(agentRecordOf(instance)?.node ?? instance.address, instance.address, datacenter);
  const Service = serviceRow(instance);
  const own = checksOf(instance, Service.ID).map((facts) => checkRow(Node, Service, facts));
  return { Node, Service, Checks: [checkRow(Node, undefined, nodeCheckOf(instance)), ...own] };
}

export function catalogRow({ Node: { Meta: NodeMeta, ...node }, Service }: HealthRow) {
  return {
    ...node,
    NodeMeta,
    ServiceKind: '',
    ServiceID: Service.ID,
    ServiceName: Service.Service,
    ServiceTags: Service.Tags,
    ServiceAddress: Service.Address,
    ServiceTaggedAddresses: Service.TaggedAddresses,
    ServiceWeights: Service.Weights,
    ServiceMeta: Service.Meta,
    ServicePort: Service.Port,
    ServiceSocketPath: '',
    ServiceEnableTagOverride: Service.EnableTagOverride,
    ServiceLocality: Service.Locality,
    ServiceProxy: Service.Proxy,
    ServiceConnect: Service.Connect,
  };
}

export function agentServiceRow({ Node: { Datacenter }, Service: row }: HealthRow) {
  const { Address, EnableTagOverride, ID, Locality, Meta, Port, Service, TaggedAddresses, Tags, Weights } = row;
  return { ID, Service, Tags, Meta, Port, Address, TaggedAddresses, Weights, EnableTagOverride, Locality, Datacenter };
}

const PLAIN = { metadata: {}, weight: 1, status: 'UP', health: 'unknown', serviceType: 'DYNAMIC' } as const;

/** Converts the active of a failover group and its healthy standbys to instances of a service. */
export function groupInstances(group: string, status: GroupStatus): ServiceInstance[] {
  return (['active', 'standby'] as const).flatMap((role) =>
    endpointsOf(status, role).map(({ address, port }) => ({
      ...PLAIN,
      service: group,
      id: `${group}:${address}:${port ?? 0}`,
      address,
      port,
      registeredAtMs: 0,
      tags: [role === 'active' ? 'primary' : 'replica'],
    })),
  );
}

/** A row that has every field that a filter may select. */
export const SAMPLE_ROW = healthRow({ ...PLAIN, service: 's', id: 's', address: '::1', registeredAtMs: 0 }, 'dc');
