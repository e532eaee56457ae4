import { commandFence } from '@corral/failover';
import { choiceRule, ConfigurationError, flagRule, integerRule, type Logger, textRule } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parse, YAMLParseError } from 'yaml';
import { type Address, formatAddress, parseAddress } from './address.js';
import type { AgentOptions } from './agent.js';
import { ConfigSection } from './config-section.js';
import type { DivergedPolicy, Driver, DriverContext } from './driver.js';
import { commandDriver, type CommandOptions, STEPS } from './drivers/command-driver.js';
import { readPostgres } from './drivers/postgres/read-postgres.js';
import { readRedis } from './drivers/redis/read-redis.js';
import { requireProgram } from './tools/run-tool.js';

export type DriverName = 'postgres' | 'redis' | 'command';

export interface AgentConfig extends Omit<AgentOptions, 'signal'> {
  readonly sessionTimeoutMs: number;
}

/** Shorter sessions expire in the pauses of a busy machine. */
const SESSION_TIMEOUT_MS_MIN = 5000;
const SECRET_LENGTH_MIN = 16;
const MS_MAX = 86_400_000;
const DURATION = integerRule({ min: 1, max: MS_MAX });
// PostgreSQL compares standby names without case, and cuts them at 63 bytes.
const ID = textRule(
  /^[a-z0-9][a-z0-9._-]{0,62}$/,
  'a name of at most 63 lower-case letters, digits, dots, dashes and underscores',
);
const ADDRESS = {
  allowed: 'an address of the form HOST:PORT',
  accepts: (value: unknown) => typeof value === 'string' && parseAddress(value) !== undefined,
};

/** Reads its section, and returns a function that creates the driver once the whole file is known to be valid. */
type DriverReader = (
  section: ConfigSection,
  address: Address,
  synchronousCount: number,
) => (context: DriverContext) => Driver;

const DRIVERS: Readonly<Record<DriverName, DriverReader>> = {
  postgres: (section, address) => readPostgres(section, localOf(section, address)),
  redis: (section, address) => readRedis(section, localOf(section, address)),
  command: readCommand,
};

/** Reads the file of `corral failover run`. @throws ConfigurationError, AgentSetupError */
export function readAgentConfig(
  file: string,
  { driver, group, logger }: { readonly driver: DriverName; readonly group: string; readonly logger: Logger },
): AgentConfig {
  const root = new ConfigSection(readYaml(file), dirname(resolve(file)), []);
  root.require('id', 'address');
  const id = root.get<string>('id', ID) ?? '';
  const address = root.get<string>('address', ADDRESS);
  const listen = parseAddress(root.get('listen', ADDRESS));
  const synchronousCount =
    root.get<number>('synchronousCount', integerRule({ min: 0, max: 16 })) ?? Number(driver !== 'command');
  const onDiverged = root.get<DivergedPolicy>('onDiverged', choiceRule(['keep', 'discard', 'wait'])) ?? 'keep';
  const fence = root.command('fence');
  const candidate = {
    id,
    address,
    priority: root.get<number>('priority', integerRule({ min: -1_000_000, max: 1_000_000 })),
    fence: fence && commandFence(fence[0]!, ...fence.slice(1)),
    stopTimeoutMs: root.get<number>('stopTimeoutMs', DURATION) ?? 30_000,
    failBackAfterMs: root.get<number>('failBackAfterMs', DURATION),
    flapping: { failoversMax: root.get<number>('failoversMax', integerRule({ min: 1, max: 1_000_000 })) },
  };
  const replication = {
    synchronousCount,
    lagMax: root.get<number>('lagMax', integerRule({ min: 0, max: Number.MAX_SAFE_INTEGER })),
    neverPromote: root.get<boolean>('neverPromote', flagRule),
    inspectIntervalMs: root.get<number>('inspectIntervalMs', DURATION) ?? (driver === 'command' ? 1000 : undefined),
    inspectTimeoutMs: root.get<number>('inspectTimeoutMs', DURATION),
    promoteTimeoutMs: root.get<number>('promoteTimeoutMs', DURATION),
    dropAfterMs: root.get<number>('dropAfterMs', DURATION),
  };
  const sessionTimeoutMs =
    root.get<number>('sessionTimeoutMs', integerRule({ min: SESSION_TIMEOUT_MS_MIN, max: MS_MAX })) ?? 10_000;
  const failsafe = readFailsafe(root, listen);
  const create = DRIVERS[driver](
    root.section(driver),
    parseAddress(address) ?? { host: '', port: 0 },
    synchronousCount,
  );
  root.rejectUnknown();
  if (root.problems.length > 0) throw new ConfigurationError(file, root.problems);
  if (fence !== undefined) requireProgram(fence[0]!, 'fence');
  const context = { group, id, synchronousCount, onDiverged, logger };
  return { group, logger, candidate, replication, listen, failsafe, sessionTimeoutMs, driver: create(context) };
}

function readYaml(file: string): unknown {
  try {
    return parse(readFileSync(file, 'utf8'));
  } catch (cause) {
    // The rest of a parser's message quotes the file.
    const [sentence = ''] = (cause as Error).message.split(/:?\n/);
    throw new ConfigurationError(file, [
      { key: '', sentence: cause instanceof YAMLParseError ? sentence : `cannot be read: ${sentence}` },
    ]);
  }
}

function readFailsafe(root: ConfigSection, listen: Address | undefined): AgentOptions['failsafe'] {
  const section = root.section('failsafe');
  if (!root.names.includes('failsafe')) return undefined;
  section.require('secretFile');
  const secret = section.secret('secretFile');
  const address = section.get<string>('address', ADDRESS);
  if (secret !== undefined && secret.length < SECRET_LENGTH_MIN)
    section.fail('secretFile', `must hold at least ${SECRET_LENGTH_MIN} characters`);
  if (listen === undefined) return root.fail('listen', 'is required for failsafe mode');
  if (address === undefined && ['0.0.0.0', '::'].includes(listen.host))
    section.fail('address', `is required when listening on ${listen.host}`);
  return { secret: secret ?? '', address: address ?? formatAddress(listen) };
}

const localOf = (section: ConfigSection, address: Address): Address =>
  parseAddress(section.get('localAddress', ADDRESS)) ?? address;

function readCommand(section: ConfigSection, _address: Address, synchronousCount: number): ReturnType<DriverReader> {
  section.require('promote', 'demote', ...(synchronousCount > 0 ? ['detach', 'follow', 'inspect', 'setStandbys'] : []));
  const commands = Object.fromEntries(STEPS.map((step) => [step, section.command(step)]));
  return (context) => commandDriver({ ...commands, directory: section.directory } as CommandOptions, context);
}
