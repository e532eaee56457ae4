import { checkFunction, checkOptionNames, checkPositive } from '@corral/client/internal';
import type { Key, OptionNames } from '@corral/primitives';
import type { PoolOptions, ServiceInstance } from '@corral/registry';
import type { TcpOptions } from './tcp-link.js';

const NUMBERS = ['timeoutMs', 'connectTimeoutMs', 'attemptsMax'] as const;
const FUNCTIONS = ['keyOf', 'portOf'] as const;

/** Options of a service client. */
export interface ServiceClientSettings {
  /**
   * How long a request waits for its next answer before it fails. As with Nest's own clients, there is no limit by default. The deadline
   * of a gRPC call takes precedence. The option also limits the waits for the list of instances, 5 s by default, and for a connection
   * or an active, 30 s by default.
   */
  readonly timeoutMs?: number;
  /** How long a connection may take before another instance is tried, if there is one. Default: 1.5 s. */
  readonly connectTimeoutMs?: number;
  /** How many instances the client tries for one message when it cannot connect. Default: 3. */
  readonly attemptsMax?: number;
  /** The key of a message for the strategies `sticky` and `consistent-hash`: messages with the same key go to the same instance. */
  readonly keyOf?: (pattern: unknown, data: unknown) => Key;
  /**
   * Restricts calls to the instances that have a port of this name. By default, the client uses the port named `tcp` or `grpc`, or else the
   * main port, unless that has the name of another protocol.
   */
  readonly portName?: string;
  /** Chooses the port of an instance, in place of `portName`. Example: `(instance) => Number(instance.metadata?.tcpPort)`. */
  readonly portOf?: (instance: ServiceInstance) => number | undefined;
  /** TLS and limits of the connections. */
  readonly tcp?: TcpOptions;
}

/** The pool has already checked its own options. They are listed here so that the error for an unknown option can suggest them. */
const SETTINGS: OptionNames<ServiceClientSettings & PoolOptions> = {
  strategy: true,
  timeoutMs: true,
  connectTimeoutMs: true,
  attemptsMax: true,
  keyOf: true,
  portName: true,
  portOf: true,
  tcp: true,
  zone: true,
  ejection: true,
  confirmsDrains: true,
  filter: true,
};

/** The settings before validation. */
type UncheckedSettings = Readonly<Partial<Record<(typeof NUMBERS | typeof FUNCTIONS)[number], unknown>>>;

/** @throws InvalidOptionError with the setting and what is allowed */
export function checkClientSettings<T extends UncheckedSettings>(service: string, settings: T): T {
  const above = `the client of ${service}: `;
  checkOptionNames(settings, SETTINGS, above);
  for (const name of NUMBERS) if (settings[name] !== undefined) checkPositive(above + name, settings[name]);
  for (const name of FUNCTIONS) if (settings[name] !== undefined) checkFunction(above + name, settings[name]);
  return settings;
}
