import { commandFence } from '@corral/failover';
import { ConfigurationError, formatHost, isLoopback, type Logger, reachableAddresses } from '@corral/primitives';
import { type Address, parseAddress } from '@corral/run';
import { readSection, readSettingsFile } from '@corral/server-kit';
import { networkInterfaces } from 'node:os';
import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';
import { AgentSettings, FailsafeSettings, type SectionReader } from './agent-settings.js';
import type { AgentOptions } from './agent.js';
import { readCommand } from './drivers/command-driver.js';
import { readPostgres } from './drivers/postgres/postgres-section.js';
import { readRedis } from './drivers/redis/redis-section.js';
import { SettingsFile } from './settings-file.js';
import { requireProgram } from './tools/run-tool.js';

export type DriverName = 'postgres' | 'redis' | 'command';

export interface AgentConfig extends Omit<AgentOptions, 'signal' | 'restartSignal'> {
  readonly sessionTimeoutMs: number;
}

const SECRET_LENGTH_MIN = 16;
/** Without `listen`, the agents reach each other this far above the database's port, as the nodes of Redis Cluster do. */
const PORT_DISTANCE = 10_000;
const PORT_MAX = 65_535;
const WILDCARDS = ['0.0.0.0', '::'];
const DRIVERS: Readonly<Record<DriverName, SectionReader>> = {
  postgres: readPostgres,
  redis: readRedis,
  command: readCommand,
};
const COMMAND_DEFAULTS: Partial<AgentSettings> = { synchronousCount: 0, inspectIntervalMs: 1000 };

/** Reads the file of `corral failover run`. @throws ConfigurationError, AgentSetupError */
export function readAgentConfig(
  file: string,
  { driver, group, logger }: { readonly driver: DriverName; readonly group: string; readonly logger: Logger },
): AgentConfig {
  const source = new SettingsFile(dirname(resolve(file)));
  const given = readYaml(file) as Readonly<Record<string, unknown>> | null;
  const sections = { failsafe: undefined, [driver]: undefined };
  const defaults = Object.assign(new AgentSettings(), driver === 'command' && COMMAND_DEFAULTS, sections);
  const settings: AgentSettings = readSection(defaults, given, '', source.problems);
  if (settings.continueAloneAfterMs !== undefined && settings.synchronousCount !== 1)
    source.fail('continueAloneAfterMs', 'requires a synchronousCount of 1');
  const listen = parseAddress(settings.listen);
  const section = given?.['failsafe'] ?? (stopsWithoutCorral(driver, settings) && {});
  const failsafe = section === false ? undefined : readFailsafe(section, source, settings);
  const create = DRIVERS[driver](given?.[driver], source, settings);
  if (source.problems.length > 0) throw new ConfigurationError(file, source.problems);
  const [program, ...args] = source.command(settings.fence) ?? [];
  if (program !== undefined) requireProgram(program, 'fence');
  const fence = program === undefined ? undefined : commandFence(program, ...args);
  const { id, address, priority, stopTimeoutMs, failBackAfterMs, failoversMax, sessionTimeoutMs, onDiverged } =
    settings;
  const { synchronousCount, lagMax, neverPromote, inspectIntervalMs, inspectTimeoutMs, promoteTimeoutMs, dropAfterMs } =
    settings;
  return {
    group,
    logger,
    listen,
    failsafe,
    sessionTimeoutMs,
    candidate: { id, address, priority, fence, stopTimeoutMs, failBackAfterMs, flapping: { failoversMax } },
    replication: {
      synchronousCount,
      lagMax,
      neverPromote,
      inspectIntervalMs,
      inspectTimeoutMs,
      promoteTimeoutMs,
      dropAfterMs,
      continueAloneAfterMs: settings.continueAloneAfterMs,
    },
    driver: create({ group, id, synchronousCount, onDiverged, logger }),
  };
}

function readYaml(file: string): unknown {
  const text = readSettingsFile(file, 'a YAML file');
  try {
    return parse(text);
  } catch (cause) {
    // Only the first sentence is kept, because the rest of the parser's message quotes the file.
    const [sentence = ''] = (cause as Error).message.split(/:?\n/);
    throw new ConfigurationError(file, [{ key: '', sentence }]);
  }
}

/** A synchronous PostgreSQL primary outlasts Corral on the replies of its standbys. Every other primary would have to stop. */
const stopsWithoutCorral = (driver: DriverName, { continueAloneAfterMs, synchronousCount }: AgentSettings): boolean =>
  driver !== 'postgres' || synchronousCount === 0 || continueAloneAfterMs !== undefined;

function readFailsafe(given: unknown, file: SettingsFile, agent: AgentSettings): AgentOptions['failsafe'] {
  const { address, secretFile } = readSection(new FailsafeSettings(), given, 'failsafe', file.problems);
  const secret = file.secret('failsafe.secretFile', secretFile);
  if (secret !== undefined && secret.length < SECRET_LENGTH_MIN)
    file.fail('failsafe.secretFile', `must hold at least ${SECRET_LENGTH_MIN} characters`);
  const [database, listen] = [parseAddress(agent.address), parseAddress(agent.listen)];
  if (database === undefined) return undefined;
  // Agents on other hosts cannot reach a port that is meant for a local load balancer or for local metrics.
  const isListenLocal = listen !== undefined && isLoopback(listen.host) && !isLoopback(database.host);
  if (listen !== undefined && (address !== undefined || !isListenLocal)) {
    const host = WILDCARDS.includes(listen.host) ? database.host : listen.host;
    return { secret, address: address ?? formatHost({ host, port: listen.port }) };
  }
  const own = parseAddress(address) ?? besideDatabase(database);
  return { secret, address: formatHost(own), listen: { host: interfaceFor(own.host), port: own.port } };
}

/**
 * The other agents may know this host by an address that it cannot listen on, as behind NAT, or by a name that it resolves to loopback
 * itself, as Debian does. The port answers only signed requests, so it is then opened on every interface.
 */
function interfaceFor(host: string): string {
  if (isLoopback(host) || reachableAddresses(networkInterfaces).includes(host)) return host;
  return host.includes(':') ? '::' : '0.0.0.0';
}

const besideDatabase = ({ host, port }: Address): Address => ({
  host,
  port: port + PORT_DISTANCE > PORT_MAX ? port - PORT_DISTANCE : port + PORT_DISTANCE,
});
