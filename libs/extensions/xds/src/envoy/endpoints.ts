import type { BalancingPolicy } from '@corral/mesh';
import type { Message } from './messages.js';
import { UNMIGRATED_MARK } from './mutual-tls.js';

/** An instance as proxies need to know it. */
export interface MeshInstance {
  /** The address must be an IP address, because proxies do not resolve the names of endpoints. */
  readonly address: string;
  readonly port: number;
  readonly region?: string | undefined;
  readonly zone: string;
  readonly version: string | undefined;
  /** The instance's share of the load, relative to the others. With 0 it gets none. */
  readonly weight: number;
  readonly health: 'healthy' | 'draining' | 'unhealthy';
  /** Whether Envoy is to call the port with mutual TLS; absent for callers that have no choice. */
  readonly isMutualTls?: boolean | undefined;
}

/** What the order of zones depends on. */
export interface ZoneOrder {
  readonly balancing: BalancingPolicy | undefined;
  /** The zone that the proxy is in. */
  readonly ownZone: string;
  /** If this is set, the zones of this region come before all others. */
  readonly ownRegion?: string | undefined;
  /** Whether the other regions may be unreachable. */
  readonly isCutOff?: boolean;
}

/** The sum of the weights of a zone must fit into 32 bits. */
const WEIGHT_SUM_MAX = 4_294_967_295;
/** The weight that the heaviest instance gets when weights have to be scaled. */
const SCALED_WEIGHT_MAX = 100_000;

const UNMIGRATED_METADATA: Message = { filterMetadata: { 'envoy.transport_socket_match': UNMIGRATED_MARK } };

/** The `ClusterLoadAssignment` of a cluster. The same instances give the same message, in whatever order they come. */
export function loadAssignment(name: string, instances: readonly MeshInstance[], order: ZoneOrder): Message {
  const zones = new Map<string, MeshInstance[]>();
  const weightOf = weights(instances);
  const hasRegions = order.ownRegion !== undefined;
  for (const instance of reachable(distinct(instances), order)) {
    const key = hasRegions ? JSON.stringify([instance.region ?? '', instance.zone]) : instance.zone;
    const others = zones.get(key);
    if (others === undefined) zones.set(key, [instance]);
    else others.push(instance);
  }
  const localities = [...zones]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, members]) => ({ region: members[0]!.region, zone: members[0]!.zone, members }));
  const ranks = localities.map((locality) => rankOf(locality, order));
  // Priorities must start at 0 and have no gaps.
  const priorities = [...new Set(ranks)].sort((a, b) => a - b);
  return {
    clusterName: name,
    endpoints: localities.map(({ members, region, zone }, index) => ({
      locality: hasRegions && region !== undefined ? { region, zone } : { zone },
      priority: priorities.indexOf(ranks[index]!),
      // gRPC leaves out a zone without a weight.
      loadBalancingWeight: { value: Math.max(1, sum(members.filter(isServing).map(weightOf))) },
      lbEndpoints: members.filter(isListed).map((member) => endpoint(member, weightOf(member))),
    })),
  };
}

/**
 * Envoy sends a part of the load to the next priority when a part of the endpoints is unhealthy. While the region is cut off that would be
 * lost, so the other regions are left out. They stay as long as nothing spills over, so that an election changes no endpoints.
 */
function reachable(instances: MeshInstance[], { isCutOff, ownRegion }: ZoneOrder): MeshInstance[] {
  if (isCutOff !== true || ownRegion === undefined) return instances;
  const own = instances.filter(({ region }) => region === ownRegion);
  return own.some(isServing) && !own.every(isServing) ? own : instances;
}

/**
 * Returns each address once, sorted, because gRPC rejects a list that names one twice. Of two registrations with one address, the healthy
 * one counts.
 */
function distinct(instances: readonly MeshInstance[]): MeshInstance[] {
  const byAddress = new Map<string, MeshInstance>();
  for (const instance of instances) {
    const key = `${instance.address} ${instance.port}`;
    const known = byAddress.get(key);
    if (known === undefined || (isServing(instance) && !isServing(known))) byAddress.set(key, instance);
  }
  return [...byAddress].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, instance]) => instance);
}

function endpoint(instance: MeshInstance, weight: number): Message {
  const { address, port } = instance;
  return {
    endpoint: { address: { socketAddress: { address, portValue: port } } },
    healthStatus: isServing(instance) ? 'HEALTHY' : 'UNHEALTHY',
    loadBalancingWeight: { value: weight },
    ...(instance.isMutualTls === false && { metadata: UNMIGRATED_METADATA }),
  };
}

/**
 * Envoy keeps its idle connections to an endpoint that is marked DRAINING, so the instance would never look idle. When an endpoint is left
 * out, Envoy lets its calls finish and closes the connections. Its zone stays listed, so that the priorities of the others do not change.
 */
function isListed(instance: MeshInstance): boolean {
  return isServing(instance) || instance.health === 'unhealthy';
}

function isServing({ health, weight }: MeshInstance): boolean {
  return health === 'healthy' && weight > 0;
}

/**
 * Returns a function that gives each instance a whole weight of at least 1. Weights are scaled if they are fractions, or if their sum is
 * too large.
 */
function weights(instances: readonly MeshInstance[]): (instance: MeshInstance) => number {
  const all = instances.map(({ weight }) => weight);
  if (all.every(Number.isInteger) && sum(all) <= WEIGHT_SUM_MAX) return ({ weight }) => Math.max(1, weight);
  const heaviest = all.reduce((most, weight) => Math.max(most, weight), 0);
  return ({ weight }) => Math.max(1, Math.round((weight / heaviest) * SCALED_WEIGHT_MAX));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/**
 * Ranks a locality, the lowest first. The proxy's own region comes before the others, and within each come its own zone, the named zones,
 * and then the rest.
 */
function rankOf({ region, zone }: Pick<MeshInstance, 'region' | 'zone'>, order: ZoneOrder): number {
  const { ownZoneFirst = false, zones: inOrder = [] } = order.balancing ?? {};
  const isNear = order.ownRegion === undefined || region === order.ownRegion;
  if (isNear && ownZoneFirst && zone === order.ownZone) return -1;
  const place = inOrder.indexOf(zone);
  return (isNear ? 0 : inOrder.length + 1) + (place < 0 ? inOrder.length : place);
}
