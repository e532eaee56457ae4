import { integerRule, textRule } from '@corral/primitives';
import type { Address } from '../../address.js';
import { type ConfigSection, isLine } from '../../config-section.js';
import type { Driver, DriverContext } from '../../driver.js';
import { PostgresDriver } from './postgres-driver.js';
import { MANAGED_SETTINGS } from './settings.js';

const USER = textRule(/^\w[\w.-]*$/, 'a user name of letters, digits, dots, dashes and underscores');
const MANAGED_PARAMETERS = [
  'host',
  'hostaddr',
  'port',
  'user',
  'password',
  'passfile',
  'dbname',
  'replication',
  'application_name',
  'options',
  'service',
];
const SLOT_MB_DEFAULT = 10_240;
const SLOT_RETENTION_MS_DEFAULT = 1_800_000;

/** A mapping of PostgreSQL's own names to single values. */
function readValues(given: ConfigSection, managed: readonly string[]): Record<string, string> {
  const values: Record<string, string> = {};
  const accepts = (value: unknown): boolean =>
    value === '' || isLine(value) || ['number', 'boolean'].includes(typeof value);
  for (const name of given.names) {
    values[name] = String(given.get<string | number | boolean>(name, { allowed: 'a single value', accepts }) ?? '');
    if (!/^[a-z_][a-z\d_.]*$/.test(name)) given.fail(name, 'is not the lower-case name of a PostgreSQL setting');
    if (managed.includes(name)) given.fail(name, 'is set by the agent; remove it');
  }
  return values;
}

/** Reads the `postgres` section, and returns a function that creates the driver once the whole file is known to be valid. */
export function readPostgres(section: ConfigSection, local: Address): (context: DriverContext) => Driver {
  section.require('dataDirectory', 'passwordFile');
  const settings = readValues(section.section('settings'), MANAGED_SETTINGS);
  const password = section.secret('passwordFile');
  const positive = integerRule({ min: 1, max: 2 ** 31 });
  const options = {
    dataDirectory: section.path('dataDirectory') ?? '',
    walDirectory: section.path('walDirectory'),
    local,
    user: section.get<string>('user', USER) ?? 'postgres',
    password: password ?? '',
    passwordFile: (password && section.path('passwordFile')) ?? '',
    connectionParameters: readValues(section.section('connectionParameters'), MANAGED_PARAMETERS),
    binDirectory: section.path('binDirectory'),
    osUser: section.text('osUser') ?? 'postgres',
    configFile: section.path('configFile'),
    initdbArguments: section.words('initdbArguments') ?? [],
    settings,
    slotBytesMax: (section.get<number>('slotSizeMaxMb', positive) ?? SLOT_MB_DEFAULT) * 2 ** 20,
    slotRetentionMs: section.get<number>('slotRetentionMs', positive) ?? SLOT_RETENTION_MS_DEFAULT,
  };
  return (context) => new PostgresDriver(options, context);
}
