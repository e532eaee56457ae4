/** Examines a server without changing it: for `corral failover check`, and before an agent joins its group. */
import { formatHost } from '@corral/primitives';
import { AgentSetupError, readIfExists } from '@corral/run';
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Finding } from '../../../findings.js';
import { requireProgram, runTool } from '../../../tools/run-tool.js';
import type { DataDirectory } from '../data/data-directory.js';
import { whyRecoveryIsPending } from '../data/recovery-target.js';
import type { Parts } from '../parts.js';
import { isSubscriberSlot, KEEPING_SLOT, slotOf } from '../replication/slot-keeper.js';
import { type Connections, literal } from '../server/connections.js';
import { ownValueOf } from '../settings/auto-conf.js';
import {
  isOff,
  LIMITS,
  MANAGED_SETTINGS,
  RECOVERY_TARGETS,
  RETRIEVE_INTERVAL_MS,
  safeguardsFor,
  SLOT_SYNC_VERSION,
} from '../settings/settings.js';
import * as judge from './condition.js';
import { unsafeSettings } from './condition.js';
import { type Configuration, type Observation, observe, readConfiguration } from './observation.js';

const EXAMINATION_MS_MAX = 30_000;
const NAMES_MAX = 5;
/** These settings may be on the command line, because a restart by the agent gives them the same or a better value. */
const HARMLESS_ON_COMMAND_LINE = ['config_file', 'data_directory', 'port', ...Object.keys(RECOVERY_TARGETS)];

const findingsOf = (kind: Finding['kind'], texts: readonly (string | false | undefined)[]): Finding[] =>
  texts.flatMap((text) => (typeof text === 'string' ? { kind, text } : []));

export async function examine(parts: Parts): Promise<Finding[]> {
  const { builder, context, data, server } = parts;
  const findings: Finding[] = [];
  try {
    await checkInstallation(data, builder.marker !== undefined);
    findings.push(...findingsOf('error', await settingErrors(data, context.synchronousCount, builder.isIntact)));
  } catch (error) {
    if (!(error instanceof AgentSetupError)) throw error;
    return [{ kind: 'error', text: error.message }];
  }
  findings.push(...findingsOf('warning', [whoElseStartsIt(data)]));
  if (!builder.isIntact)
    return [
      ...findings,
      ...findingsOf('change', [
        `${data.path()} has no database; the agent copies the primary's, or creates one if the group is new. No login was examined`,
      ]),
    ];
  findings.push(...findingsOf('unready', [await whyRecoveryIsPending(data)]));
  // The agent must be able to repair a server that it manages, whatever state that is in.
  const isManaged =
    data.state.current.role !== undefined ||
    data.autoConf.get('wal_retrieve_retry_interval') === `${RETRIEVE_INTERVAL_MS}ms`;
  if (!server.isReady)
    return [
      ...findings,
      ...findingsOf('warning', [
        !isManaged && 'the server is not running, so its login, slots and tables were not examined',
      ]),
    ];
  try {
    return [...findings, ...(await examineRunning(parts, isManaged, AbortSignal.timeout(EXAMINATION_MS_MAX)))];
  } catch (error) {
    const { local, user } = data.options;
    const text = `failed to log in as ${user} at ${formatHost(local)}; check passwordFile, pg_hba.conf and listen_addresses: ${(error as Error).message}`;
    return [...findings, { kind: isManaged ? 'unready' : 'error', text }];
  }
}

async function examineRunning(parts: Parts, isManaged: boolean, signal: AbortSignal): Promise<Finding[]> {
  const { connections, context, data } = parts;
  const { dataDirectory, local, user } = data.options;
  if ((await connections.logIn("select current_setting('is_superuser')", signal)) !== 'on')
    return findingsOf('error', [`${user} is not a superuser; set postgres.user to one`]);
  const seen = await observe(connections, signal);
  const reached = seen.settings['data_directory'] ?? '';
  if (
    reached !== dataDirectory &&
    reached !== realpathSync(dataDirectory) &&
    (await connections.ask(SAME_PID, signal)) !== String(parts.server.pid)
  )
    return findingsOf('error', [
      `the server at ${formatHost(local)} uses ${reached}, not ${dataDirectory}; correct address or localAddress`,
    ]);
  const configuration = await readConfiguration(connections, signal);
  const replication = await connections.askOnce('IDENTIFY_SYSTEM', signal, { replication: 'true' }).then(
    () => undefined,
    (error: Error) =>
      `${user} cannot open a replication connection; allow it for every member in pg_hba.conf: ${error.message}`,
  );
  const onCommandLine = seen.onCommandLine.filter(
    (name) => !HARMLESS_ON_COMMAND_LINE.includes(name) && !(isManaged && name in LIMITS),
  );
  const fixed = onCommandLine.filter(
    (name) =>
      [...MANAGED_SETTINGS, 'synchronous_commit'].includes(name) && !['hot_standby', 'wal_log_hints'].includes(name),
  );
  const freeSlots = Number(seen.settings['max_replication_slots']) - seen.slots.length;
  return [
    ...findingsOf(
      'error',
      fixed.map(
        (name) =>
          `${name} is set on the server's command line, where the agent cannot change it; restart the server without it`,
      ),
    ),
    ...findingsOf(isManaged ? 'unready' : 'error', judge.configurationErrors(configuration)),
    ...findingsOf('unready', [replication, ...connections.warnings]),
    ...findingsOf('restart', await restartsOf(parts, seen, signal)),
    ...findingsOf('change', isManaged ? [] : changesOf(parts, seen, configuration)),
    ...findingsOf('warning', [
      ...onCommandLine.map(
        (name) =>
          !fixed.includes(name) &&
          `${name} is set on the server's command line, and is lost when the agent restarts it; move it to postgresql.conf`,
      ),
      !isManaged &&
        freeSlots < 3 &&
        `only ${freeSlots} replication slots are free; the agent needs one, and one for each standby. Raise max_replication_slots`,
      ...tlsWarnings(parts, seen),
      ...archiveWarnings(data, seen, configuration),
      ...judge.asynchronousWarnings(configuration, context.synchronousCount),
      judge.slotLimitWarning(seen, data.options.slotBytesMax),
      ...(seen.isStandby
        ? judge.unusedSlotWarnings(seen)
        : [...judge.foreignSlotWarnings(seen, data.version), await unloggedWarning(connections, signal)]),
    ]),
  ];
}

const SAME_PID = "select split_part(pg_read_file('postmaster.pid'), E'\\n', 1)";

async function restartsOf({ connections, data }: Parts, seen: Observation, signal: AbortSignal): Promise<string[]> {
  const wanted = Object.entries(data.options.settings).map(([name, value]) => `(${literal(name)}, ${literal(value)})`);
  const sql = `select string_agg(name, '|') from pg_settings join (values ${wanted.join(', ')}) wanted (name, value) using (name)
    where context = 'postmaster' and value not in (setting, current_setting(name), case setting when 'on' then 'true' when 'off' then 'false' else '' end)`;
  const differing = wanted.length === 0 ? [] : (await connections.row(sql, signal)).filter((name) => name !== '');
  const names = new Set([...differing, ...judge.pendingRestart(seen)].filter((name) => name !== 'wal_log_hints'));
  const canRewind = seen.hasChecksums || seen.settings['wal_log_hints'] === 'on';
  return [
    ...(canRewind
      ? []
      : [
          'wal_log_hints is off; until the server restarts with it, a failover is followed by a full copy instead of a rewind',
        ]),
    ...[...names].map((name) => `${name} changes at the next restart`),
  ];
}

function changesOf({ context, data }: Parts, seen: Observation, { inFiles }: Configuration): (string | false)[] {
  const { isStandby, settings, slots } = seen;
  const { id, synchronousCount } = context;
  const formerSlot = settings['primary_slot_name'] ?? '';
  const names = settings['synchronous_standby_names'] ?? '';
  const targets = Object.entries(RECOVERY_TARGETS).flatMap(([name, value]) => (settings[name] === value ? [] : name));
  const hasArchive =
    settings['archive_mode'] !== 'off' || (settings['restore_command'] ?? inFiles['restore_command'] ?? '') !== '';
  const plain =
    data.version >= SLOT_SYNC_VERSION ? slots.filter((slot) => isSubscriberSlot(slot) && slot.failover === false) : [];
  return [
    `the agent starts and stops the server from now on, with the log ${data.sibling('log')}, and keeps these in postgresql.auto.conf: ${[...MANAGED_SETTINGS.filter((name) => !(name in RECOVERY_TARGETS)), ...Object.keys(data.options.settings)].join(', ')}`,
    !isStandby &&
      synchronousCount > 0 &&
      `commits wait for ${synchronousCount} of the standbys once those have joined; until then synchronous_standby_names stays '${names}'`,
    !isStandby &&
      synchronousCount === 0 &&
      names !== '' &&
      `synchronous_standby_names '${names}' is cleared, because synchronousCount is 0`,
    isStandby && `it replicates from the group's primary as ${id}, with the slot ${slotOf(id)}`,
    isStandby && formerSlot !== '' && formerSlot !== slotOf(id) && `its slot ${formerSlot} on the primary is dropped`,
    `it gets the slot ${KEEPING_SLOT}, which keeps WAL for the other members and the archive`,
    hasArchive && 'archive_command and restore_command are suspended while it is a standby',
    settings['recovery_end_command'] !== '' && 'recovery_end_command is not run, because a promotion would wait for it',
    settings['archive_mode'] === 'always' && 'archive_mode = always has no effect, because only the primary archives',
    targets.length > 0 &&
      `${targets.join(', ')} is ignored when it runs as a standby${isStandby ? ', which restarts it' : ''}`,
    ...plain.map(
      ({ slot_name: name }) =>
        `the logical slot ${name} is marked for failover, which disconnects its subscriber once; the standbys get hot_standby_feedback`,
    ),
  ];
}

function tlsWarnings({ data }: Parts, { settings }: Observation): (string | false)[] {
  const mode = /\bsslmode='?(require|verify-\w+)/.exec(settings['primary_conninfo'] ?? '')?.[1];
  const isKept = mode === undefined || data.options.connectionParameters['sslmode'] !== undefined;
  return [!isKept && `it replicates with sslmode=${mode}; set postgres.connectionParameters to keep that`];
}

function archiveWarnings(
  data: DataDirectory,
  { settings }: Observation,
  { inFiles }: Configuration,
): (string | false)[] {
  const own = (name: string): string =>
    data.options.settings[name] ?? ownValueOf(data.autoConf, name) ?? inFiles[name] ?? '';
  const isBlind =
    settings['archive_mode'] !== 'off' &&
    own('archive_command') + own('archive_library') !== '' &&
    own('restore_command') === '';
  return [
    isBlind &&
      'restore_command is not set, so the agent cannot see what the archive has; archive_command must then accept a file that is there already',
  ];
}

async function unloggedWarning(connections: Connections, signal: AbortSignal): Promise<string | false> {
  const databases = JSON.parse(
    await connections.ask(
      'select to_jsonb(array(select datname from pg_database where datallowconn and not datistemplate))',
      signal,
    ),
  ) as string[];
  const sql =
    "select to_jsonb(array(select current_database() || '.' || oid::regclass from pg_class where relpersistence = 'u' and relkind = 'r'))";
  const tables: string[] = [];
  for (const dbname of databases) {
    const answer = await connections
      .askOnce(sql, signal, { dbname })
      .catch(() => JSON.stringify([`perhaps others in ${dbname}`]));
    tables.push(...(JSON.parse(answer) as string[]));
  }
  const more = tables.length > NAMES_MAX ? ` and ${tables.length - NAMES_MAX} more` : '';
  return (
    tables.length > 0 &&
    `unlogged tables are not replicated, and are empty after a failover or a switchover: ${tables.slice(0, NAMES_MAX).join(', ')}${more}`
  );
}

// What can be examined without a running server.

const TOOLS = ['postgres', 'pg_ctl', 'psql', 'pg_isready', 'initdb', 'pg_controldata', 'pg_basebackup', 'pg_rewind'];
/** The first version that changes `primary_conninfo` without a restart. */
const VERSION_MIN = 13;

const ownerInWords = ({ options, owner }: DataDirectory): string =>
  owner === undefined ? 'this user' : `the user ${options.osUser}`;

/** @throws AgentSetupError at the first problem, because each makes the later checks meaningless */
async function checkInstallation(data: DataDirectory, isRebuilding: boolean): Promise<void> {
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
async function settingErrors(data: DataDirectory, synchronousCount: number, hasData: boolean): Promise<string[]> {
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
function whoElseStartsIt({ options: { configFile } }: DataDirectory): string | undefined {
  const path = configFile && join(dirname(configFile), 'start.conf');
  if (path === undefined || !/^\s*auto\b/m.test(readIfExists(path) ?? '')) return undefined;
  return `${path} says auto, so a former primary would start as a primary after a reboot; change it to manual`;
}
