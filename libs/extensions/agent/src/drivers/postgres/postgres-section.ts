import { choiceRule, integerRule, textRule } from '@corral/primitives';
import { parseAddress } from '@corral/run';
import { entriesOf, IsDefined, Obeys, readSection } from '@corral/server-kit';
import type { SectionReader } from '../../agent-settings.js';
import { IsAddress, IsLine, IsWords, LINE, type SettingsFile } from '../../settings-file.js';
import { PostgresDriver } from './postgres-driver.js';
import { MANAGED_SETTINGS } from './settings/settings.js';

const USER = textRule(/^\w[\w.-]*$/, 'a user name of letters, digits, dots, dashes and underscores');
const SCOPE = textRule(/^\w[\w.-]*\/\w[\w.-]*$/, 'the name of a configuration, such as databases/orders-db');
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
const IsPositive = Obeys(integerRule({ min: 1, max: 2 ** 31 }));

class PostgresSettings {
  @IsDefined() @IsLine dataDirectory!: string;
  @IsDefined() @IsLine passwordFile!: string;
  @IsLine walDirectory?: string;
  @IsAddress localAddress?: string;
  @Obeys(USER) user = 'postgres';
  @IsLine binDirectory?: string;
  @IsLine osUser = 'postgres';
  @IsLine configFile?: string;
  @IsWords initdbArguments: string[] = [];
  @Obeys(choiceRule(['database', 'wal'])) divergedCopy?: 'database' | 'wal';
  @IsPositive slotSizeMaxMb = 10_240;
  @IsPositive slotRetentionMs = 1_800_000;
  @Obeys(SCOPE) groupSettings?: string;
  settings: unknown;
  connectionParameters: unknown;
}

/** A mapping of PostgreSQL's own names to single values. */
function readValues(
  given: unknown,
  key: string,
  file: SettingsFile,
  managed: readonly string[],
): Record<string, string> {
  const values: Record<string, string> = {};
  for (const [name, value] of entriesOf(given, key, file.problems)) {
    const text = typeof value === 'number' || typeof value === 'boolean' ? String(value) : (value ?? '');
    if (text === '' || LINE.accepts(text)) values[name] = text as string;
    else file.fail(`${key}.${name}`, `${JSON.stringify(value)} is not a single value`);
    if (!/^[a-z_][a-z\d_.]*$/.test(name))
      file.fail(`${key}.${name}`, 'is not the lower-case name of a PostgreSQL setting');
    if (managed.includes(name)) file.fail(`${key}.${name}`, 'is set by the agent; remove it');
  }
  return values;
}

export const readPostgres: SectionReader = (given, file, { address }) => {
  const {
    localAddress = address,
    slotSizeMaxMb,
    ...own
  } = readSection(new PostgresSettings(), given, 'postgres', file.problems);
  const options = {
    ...own,
    local: parseAddress(localAddress)!,
    dataDirectory: file.path(own.dataDirectory),
    walDirectory: file.path(own.walDirectory),
    binDirectory: file.path(own.binDirectory),
    configFile: file.path(own.configFile),
    passwordFile: file.path(own.passwordFile),
    password: file.secret('postgres.passwordFile', own.passwordFile)!,
    settings: readValues(own.settings, 'postgres.settings', file, MANAGED_SETTINGS),
    connectionParameters: readValues(
      own.connectionParameters,
      'postgres.connectionParameters',
      file,
      MANAGED_PARAMETERS,
    ),
    slotBytesMax: slotSizeMaxMb * 2 ** 20,
  };
  return (context) => new PostgresDriver(options, context);
};
