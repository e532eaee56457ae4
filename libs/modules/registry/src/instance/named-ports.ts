import { shownValue } from '@corral/primitives';
import { record, whole } from '../check-value.js';
import { InvalidInstanceError } from '../errors.js';
import type { InstanceSpec } from './instance.js';
import { limits } from './limits.js';

/** A name must fit into a DNS label after its underscore, where case is lost. */
const PORT_NAME = /^[a-z][a-z0-9-]{0,61}$/;

export const PORT_NAME_RULE = 'must be 1 to 62 of a-z, 0-9 and -, beginning with a letter';

export function isPortName(value: unknown): value is string {
  return typeof value === 'string' && PORT_NAME.test(value);
}

/** @throws InvalidInstanceError */
export function checkPortName(field: string, value: unknown): string {
  if (isPortName(value)) return value;
  throw new InvalidInstanceError(field, `${PORT_NAME_RULE}, not ${shownValue(value)}`);
}

/** @throws InvalidInstanceError */
export function checkPorts(value: unknown): Record<string, number> {
  const entries = Object.entries(record('ports', value));
  if (entries.length > limits.portsMax) {
    throw new InvalidInstanceError('ports', `has ${entries.length} entries; at most ${limits.portsMax} are allowed`);
  }
  for (const [name, port] of entries) {
    if (!isPortName(name))
      throw new InvalidInstanceError('ports', `each name ${PORT_NAME_RULE}, not ${shownValue(name)}`);
    whole(`ports.${name}`, port, 1, 65_535);
  }
  return Object.fromEntries(entries) as Record<string, number>;
}

/** The instance's port of that name, if it has one. */
export function namedPort({ ports }: Pick<InstanceSpec, 'ports'>, name: string): number | undefined {
  return ports !== undefined && Object.hasOwn(ports, name) ? ports[name] : undefined;
}

/** Whether HTTP on the named port uses TLS. */
export function isHttpsPort(instance: Pick<InstanceSpec, 'ports' | 'sslPort'>, name: string): boolean {
  return name === 'https' || namedPort(instance, name) === instance.sslPort;
}

/** The SDK registers each port under the name of its protocol. */
const PROTOCOLS = ['http', 'https', 'grpc', 'tcp'] as const;

/**
 * Returns the port on which an instance serves a protocol. The main port is taken unless its name says that it has another protocol, as
 * when only one of the instance's servers has started. HTTP prefers the main port, and the others prefer the port of their name.
 */
export function portFor(
  instance: Pick<InstanceSpec, 'port' | 'ports'>,
  protocol: 'grpc' | 'http' | 'tcp',
): number | undefined {
  const { port, ports } = instance;
  if (ports === undefined) return port;
  const ofMain = PROTOCOLS.find((name) => port !== undefined && namedPort(instance, name) === port);
  if (protocol !== 'http') return namedPort(instance, protocol) ?? (ofMain === undefined ? port : undefined);
  return ofMain === 'grpc' || ofMain === 'tcp' ? (namedPort(instance, 'http') ?? namedPort(instance, 'https')) : port;
}
