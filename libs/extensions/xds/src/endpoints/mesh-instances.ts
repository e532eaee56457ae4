import { type EndpointsTarget, hasRules, type InboundPolicy } from '@corral/mesh';
import { isServing, type ServiceInstance } from '@corral/registry';
import { namedPort, regionOf } from '@corral/registry/internal';
import { isIP } from 'node:net';
import type { MeshInstance } from '../envoy/endpoints.js';

/** Where the active of a failover group is. */
export interface ActiveAddress {
  readonly address: string;
  readonly port?: number | undefined;
}

/** How many instances a caller reaches with and without mutual TLS. */
export interface Reach {
  readonly mutualTls: number;
  readonly other: number;
}

/**
 * Returns an instance as a caller of these endpoints sees it, or an empty list if that caller cannot reach it. An instance with a host name
 * is left out, because proxies resolve no names.
 */
export function meshInstance(instance: ServiceInstance, target: EndpointsTarget, isStrict: boolean): MeshInstance[] {
  const { address, health, status, version, weight, zone = '' } = instance;
  const { isTls, mutualTls, portName } = target;
  const meshPort = mutualTls && meshPortFor(instance, portName);
  const isRequired = mutualTls === 'required' || (mutualTls === 'preferred' && isStrict);
  const port = meshPort ?? (isRequired ? undefined : otherPort(instance, isTls, portName));
  if (port === undefined || isIP(address) === 0) return [];
  const state = isServing(instance) ? 'healthy' : health === 'failing' || status === 'DOWN' ? 'unhealthy' : 'draining';
  const isMutualTls = mutualTls === 'preferred' ? meshPort !== undefined : undefined;
  return [{ address, port, region: regionOf(instance), zone, version, weight, health: state, isMutualTls }];
}

/**
 * Returns the sidecar's port if it serves the wanted port. A sidecar forwards to one port of its application, so it cannot stand in for the
 * others.
 */
function meshPortFor(instance: ServiceInstance, portName: string | undefined): number | undefined {
  const meshPort = portIn(instance, 'meshPort');
  if (portName === undefined) return meshPort;
  const port = namedPort(instance, portName);
  return port !== undefined && (port === meshPort || port === portIn(instance, 'meshAppPort')) ? meshPort : undefined;
}

function otherPort(instance: ServiceInstance, isTls: boolean, portName: string | undefined): number | undefined {
  if (portName !== undefined) {
    const named = namedPort(instance, portName);
    // The application behind a sidecar listens on loopback only.
    if (named === undefined || named !== portIn(instance, 'meshAppPort')) return named;
  }
  const { port, sslPort } = instance;
  if (!isTls) return port ?? sslPort;
  // A sidecar takes every TLS connection for mutual TLS.
  return sslPort ?? (port === portIn(instance, 'meshPort') ? undefined : port);
}

function portIn({ metadata }: ServiceInstance, key: 'meshPort' | 'meshAppPort'): number | undefined {
  const port = /^\d{1,5}$/.test(metadata[key] ?? '') ? Number(metadata[key]) : 0;
  return port > 0 && port < 65_536 ? port : undefined;
}

/** Whether proxies can call one of a service's instances for this version and port. */
export function isServedBy(instances: readonly ServiceInstance[], target: EndpointsTarget): boolean {
  const anyTransport = { ...target, mutualTls: 'preferred' } as const;
  return instances.some(
    (each) =>
      (target.version ?? each.version) === each.version &&
      meshInstance(each, anyTransport, false).some(({ health, weight }) => health === 'healthy' && weight > 0),
  );
}

/** Counts the healthy instances that each transport reaches. If no instance is healthy, all of them count. */
export function reachOf(instances: readonly ServiceInstance[], target: EndpointsTarget): Reach {
  const secured = instances.flatMap((each) => meshInstance(each, { ...target, mutualTls: 'required' }, true));
  const other = instances.flatMap((each) => meshInstance(each, target, false));
  const isHealthy = ({ health, weight }: MeshInstance): boolean => health === 'healthy' && weight > 0;
  const counts = secured.some(isHealthy) || other.some(isHealthy) ? isHealthy : () => true;
  return { mutualTls: secured.filter(counts).length, other: other.filter(counts).length };
}

/**
 * Decides whether a gRPC client uses mutual TLS, since gRPC has one transport for a whole cluster. It takes the transport that reaches more
 * instances, so both still work at the moment of the change. Under enforced rules it keeps mutual TLS as long as any instance accepts it,
 * because the rules would deny a plaintext caller.
 */
export function prefersMutualTls({ mutualTls, other }: Reach, policy: InboundPolicy): boolean {
  if (policy.mtls === 'strict') return true;
  if (hasRules(policy) && !policy.audit) return mutualTls > 0 || other === 0;
  return mutualTls > 0 && mutualTls >= other;
}

/**
 * The endpoint of an active. A caller with an identity goes through the active's sidecar: the instance that has the same address, and the
 * active's port as its own or as its application's. The group decides who is active, so the health of that instance does not count.
 */
export function activeInstance(
  active: ActiveAddress | undefined,
  instances: readonly ServiceInstance[],
  { mutualTls }: EndpointsTarget,
  isStrict: boolean,
): MeshInstance[] {
  if (active === undefined || isIP(active.address) === 0) return [];
  const { address, port } = active;
  const endpoint = { address, zone: '', version: undefined, weight: 1, health: 'healthy' } as const;
  for (const instance of mutualTls === undefined ? [] : instances) {
    const meshPort = portIn(instance, 'meshPort');
    const hasPort = port === undefined || [meshPort, instance.port, portIn(instance, 'meshAppPort')].includes(port);
    if (meshPort !== undefined && instance.address === address && hasPort) {
      return [{ ...endpoint, port: meshPort, isMutualTls: true }];
    }
  }
  if (port === undefined || (mutualTls !== undefined && isStrict)) return [];
  return [{ ...endpoint, port, isMutualTls: mutualTls === undefined ? undefined : false }];
}
