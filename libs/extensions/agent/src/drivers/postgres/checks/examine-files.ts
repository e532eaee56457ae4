/** What can be examined without a running server. */
import { AgentSetupError, readIfExists } from '@corral/run';
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { requireProgram, runTool } from '../../../tools/run-tool.js';
import type { DataDirectory } from '../data/data-directory.js';
import { isOff, safeguardsFor } from '../settings/settings.js';
import { unsafeSettings } from './condition.js';

const TOOLS = ['postgres', 'pg_ctl', 'psql', 'pg_isready', 'initdb', 'pg_controldata', 'pg_basebackup', 'pg_rewind'];
/** The first version that changes `primary_conninfo` without a restart. */
const VERSION_MIN = 13;

const ownerInWords = ({ options, owner }: DataDirectory): string =>
  owner === undefined ? 'this user' : `the user ${options.osUser}`;

/** @throws AgentSetupError at the first problem, because each makes the later checks meaningless */
export async function checkInstallation(data: DataDirectory, isRebuilding: boolean): Promise<void> {
  const { configFile, dataDirectory } = data.options;
  for (const name of TOOLS) requireProgram(join(data.bin, name), 'postgres.binDirectory');
  const { version } = data;
  if (!(version >= VERSION_MIN))
    throw new AgentSetupError(
      `${data.bin} has PostgreSQL ${version || 'of an unknown version'}; the driver requires ${VERSION_MIN} or later`,
    );
  if (configFile !== undefined && !existsSync(configFile))
    throw new AgentSetupError(`postgres.configFile ${configFile} does not exist`);
  await checkDirectory(data, isRebuilding);
  await checkOwnConfiguration(data);
  if (!data.hasData || isRebuilding) return;
  const ofData = data.read('PG_VERSION')?.trim() ?? '';
  if (ofData !== String(version))
    throw new AgentSetupError(
      `${dataDirectory} is of PostgreSQL ${ofData}, and ${data.bin} has ${version}; set postgres.binDirectory`,
    );
  const last = /"config_file=([^"]+)"/.exec(data.read('postmaster.opts') ?? '')?.[1];
  if (configFile === undefined && !data.has('postgresql.conf'))
    throw new AgentSetupError(
      `${dataDirectory} has no postgresql.conf; set postgres.configFile${last === undefined ? '' : ` to ${last}`}`,
    );
}

/** A `data_directory` in the file overrides the one that the agent passes. */
async function checkOwnConfiguration(data: DataDirectory): Promise<void> {
  const { configFile, dataDirectory } = data.options;
  if (configFile === undefined && !data.hasData) return;
  // Whether the settings can be read is checked later.
  const passed = existsSync(dataDirectory) ? dataDirectory : dirname(dataDirectory);
  const named = await data.configured('data_directory', undefined, passed).catch(() => passed);
  const real = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
  if (named !== passed && real(named) !== real(dataDirectory))
    throw new AgentSetupError(
      `${configFile ?? data.path('postgresql.conf')} sets data_directory to ${named}, not to ${dataDirectory}; correct postgres.configFile or postgres.dataDirectory`,
    );
}

async function checkDirectory(data: DataDirectory, isRebuilding: boolean): Promise<void> {
  const { dataDirectory } = data.options;
  const parent = dirname(dataDirectory);
  // Only the last level is created, so that a mistyped path does not become a new, empty database.
  if (!existsSync(parent)) throw new AgentSetupError(`postgres.dataDirectory: ${parent} does not exist; create it`);
  await runTool(data.asOwner('test', '-w', parent)).catch(() => {
    throw new AgentSetupError(
      `postgres.dataDirectory: ${ownerInWords(data)} cannot write to ${parent}, which holds the log and copies of diverged data; change its owner`,
    );
  });
  if (!existsSync(dataDirectory) || data.hasData || isRebuilding) return;
  if (statSync(dataDirectory).isDirectory() && readdirSync(dataDirectory).length === 0) return;
  const remedy = data.has('lost+found') ? '; name a directory inside that mount point' : '';
  throw new AgentSetupError(
    `postgres.dataDirectory ${dataDirectory} is neither empty nor a PostgreSQL data directory${remedy}`,
  );
}

/** Why the server must not, or would not, start with its files and the agent's settings. @throws AgentSetupError if they cannot be read */
export async function settingErrors(
  data: DataDirectory,
  synchronousCount: number,
  hasData: boolean,
): Promise<string[]> {
  const { dataDirectory, settings } = data.options;
  const read = async (name: string): Promise<string | undefined> => {
    if (settings[name] !== undefined || !hasData) return settings[name];
    return data.configured(name).catch((cause: Error) => {
      throw new AgentSetupError(`failed to read the settings of ${dataDirectory}: ${cause.message}`);
    });
  };
  const values: Record<string, string> = {};
  for (const { name } of safeguardsFor(synchronousCount)) {
    const value = await read(name);
    if (value !== undefined) values[name] = value;
  }
  const errors = unsafeSettings({ settings: values }, synchronousCount);
  const needed = hasData ? ['hba_file', ...(isOff(await read('ssl')) ? [] : ['ssl_cert_file', 'ssl_key_file'])] : [];
  for (const name of needed) {
    const path = (await read(name)) ?? '';
    await runTool({ ...data.asOwner('test', '-r', path), cwd: dataDirectory }).catch(() =>
      errors.push(`${ownerInWords(data)} cannot read ${name} ${path}, so the server would not start again`),
    );
  }
  return errors;
}

/** Debian starts a cluster at boot unless its `start.conf` says otherwise. */
export function whoElseStartsIt({ options: { configFile } }: DataDirectory): string | undefined {
  const path = configFile && join(dirname(configFile), 'start.conf');
  if (path === undefined || !/^\s*auto\b/m.test(readIfExists(path) ?? '')) return undefined;
  return `${path} says auto, so a former primary would start as a primary after a reboot; change it to manual`;
}
