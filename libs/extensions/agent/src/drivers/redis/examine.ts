/** Examines a server and its files, and changes nothing. */
import { formatHost } from '@corral/primitives';
import { AgentSetupError } from '@corral/run';
import { withDeadline } from '@corral/timing';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DriverContext } from '../../driver.js';
import type { Finding } from '../../findings.js';
import type { Account } from '../../tools/account.js';
import { limitAfterLookup } from '../../tools/after-lookup.js';
import { isRunning } from '../../tools/processes.js';
import { requireProgram } from '../../tools/run-tool.js';
import { ConfigFile } from './config-file.js';
import { NOWHERE, type RedisInfo } from './info.js';
import { LineageFile } from './lineage.js';
import type { RedisOptions } from './options.js';
import { addressOfUpstream } from './probe.js';
import { type Profile, readProfile, SETTINGS, syncsEachWrite } from './profile.js';
import { compare, ownFindings, requiredReplicasOf, tlsFindings } from './readiness.js';
import { isDenied, isRefused, RedisCli } from './redis-cli.js';
import { restartFindings } from './restart-findings.js';
import { sentinelFindings } from './sentinel.js';
import { serverUserOf } from './server-user.js';
import { SERVER_NAME } from './server.js';
import { USER_PREFIX } from './standby-users.js';

const VERSION_MIN = 7;
export const EXAMINE_MS_MAX = 60_000;
const PRIMARY_MS_MAX = 5000;
const REQUIRED_COMMANDS = [
  'REPLICAOF NO ONE',
  'CONFIG SET masteruser x',
  'ACL USERS',
  'ACL SETUSER x',
  'ACL DELUSER x',
  'CLIENT KILL TYPE normal',
  'CLIENT PAUSE 0',
  'CLIENT UNPAUSE',
];
const CLUSTER = 'unsafe Redis setting cluster-enabled yes: a cluster fails over by itself';
const WRITABLE = 'unsafe Redis setting replica-read-only no: a demoted primary would accept writes; set it to yes';

export async function examine(options: RedisOptions, context: DriverContext): Promise<Finding[]> {
  const findings: Finding[] = [];
  const cli = new RedisCli(options);
  try {
    const config = examineFiles(options);
    const { account, finding } = config === undefined ? {} : await serverUserOf(options, config);
    if (finding !== undefined) findings.push(finding);
    await withDeadline({ timeoutMs: EXAMINE_MS_MAX }, async (signal) => {
      const info = await cli.info(signal).catch((error: unknown) => {
        if (config === undefined || !isRefused(error)) throw error;
        findings.push(...examineStopped(config));
      });
      if (info === undefined) return;
      findings.push(...(await examineRunning(cli, info, options, context, signal)), ...examineUser(info, account));
    });
  } catch (error) {
    findings.push({ kind: 'error', text: explain(error, options) });
  } finally {
    cli.close();
  }
  return findings;
}

export function explain(error: unknown, { configFile, local }: RedisOptions): string {
  const { message } = error as Error;
  if (error instanceof AgentSetupError) return message;
  const canStart = configFile === undefined && isRefused(error);
  const remedy = isDenied(error) ? '; check redis.passwordFile' : canStart ? '; start it, or set redis.configFile' : '';
  return `failed to reach Redis at ${formatHost(local)}: ${message}${remedy}`;
}

/** @throws AgentSetupError */
function examineFiles({ cli, configFile, server, stateFile }: RedisOptions): ConfigFile | undefined {
  requireProgram(cli, 'redis.cli');
  const directory = dirname(stateFile);
  if (!existsSync(directory)) throw new AgentSetupError(`redis.stateFile: ${directory} does not exist; create it`);
  try {
    accessSync(directory, constants.W_OK);
  } catch {
    throw new AgentSetupError(`redis.stateFile: ${directory} is not writable; give it to the agent's user`);
  }
  new LineageFile(stateFile).read();
  if (configFile === undefined) return undefined;
  requireProgram(server, 'redis.server');
  if (!existsSync(configFile)) throw new AgentSetupError(`redis.configFile ${configFile} does not exist`);
  try {
    const config = new ConfigFile(configFile);
    statSync(config.dir);
    return config;
  } catch (cause) {
    throw new AgentSetupError(`redis.configFile ${configFile} cannot be used: ${(cause as Error).message}`);
  }
}

function examineStopped(config: ConfigFile): Finding[] {
  const errors = [
    ...(config.get('cluster-enabled')?.toLowerCase() === 'yes' ? [CLUSTER] : []),
    ...(config.get('replica-read-only', 'slave-read-only')?.toLowerCase() === 'no' ? [WRITABLE] : []),
  ];
  const text = `Redis is not running, so only its files were examined; the agent starts it with ${config.paths[0]}`;
  return [...errors.map((each) => ({ kind: 'error', text: each }) as const), { kind: 'change', text }];
}

function examineUser({ pid }: RedisInfo, account: Account | undefined): Finding[] {
  if (account === undefined || !isRunning(pid, SERVER_NAME)) return [];
  const uid = statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid ?? account.uid;
  const text = `Redis runs as ${uid === 0 ? 'root' : `user ${uid}`}; from its next start on, the agent runs it as ${account.name}`;
  return uid === account.uid ? [] : [{ kind: 'restart', text }];
}

async function examineRunning(
  cli: RedisCli,
  info: RedisInfo,
  options: RedisOptions,
  context: DriverContext,
  signal: AbortSignal,
): Promise<Finding[]> {
  if (Number.parseInt(info.version, 10) < VERSION_MIN)
    throw new AgentSetupError(`Redis ${info.version} is too old; the driver requires ${VERSION_MIN} or later`);
  if (info.isCluster) throw new AgentSetupError(CLUSTER);
  const own = { info, settings: await cli.settings(SETTINGS, signal) };
  const findings = [
    ...(await examineCommands(cli, signal)),
    ...ownFindings(own),
    ...tlsFindings(own.settings, options.local.port),
    // A user who may not run CLIENT is reported above.
    ...(await sentinelFindings(cli, signal).catch(() => [])),
    ...restartFindings(own, options.configFile, cli.passwords),
    ...(await examineAgainstPrimary(cli, info, signal)),
  ];
  if (own.settings['replica-read-only'] !== 'yes') findings.push({ kind: 'error', text: WRITABLE });
  if (context.synchronousCount > 0 && !syncsEachWrite(own.settings)) {
    const text =
      'without appendonly yes, appendfsync always and no-appendfsync-on-rewrite no, a crash of all servers loses the last writes';
    findings.push({ kind: 'warning', text });
  }
  const isAdopted = new LineageFile(options.stateFile).read() !== undefined;
  return isAdopted ? findings : [...findings, ...adoptionFindings(own, options, context)];
}

function adoptionFindings(
  { info, settings }: Omit<Profile, 'users'>,
  { configFile }: RedisOptions,
  { id }: DriverContext,
): Finding[] {
  const findings: Finding[] = [];
  const add = (kind: Finding['kind'], text: string): number => findings.push({ kind, text });
  if (configFile !== undefined)
    add('change', 'the agent starts Redis whenever it is not running; disable any other service that does');
  if (info.isPrimary)
    add(
      'change',
      `as the primary it gets an ACL user ${USER_PREFIX}ID for each standby, and repl-backlog-ttl 0, in memory only`,
    );
  else if (info.upstream !== NOWHERE)
    add('change', `masteruser becomes ${USER_PREFIX}${id}, and the replica reconnects once without a new copy`);
  if (info.isPrimary && info.replicas.length > 0)
    add('warning', 'WAIT counts its replicas, but a failover does not until their agents run; start an agent for each');
  if (info.isPrimary && requiredReplicasOf(settings) > 0 && requiredReplicasOf(settings) >= info.replicas.length) {
    add(
      'warning',
      'min-replicas-to-write leaves no replica to spare, so writes fail for the moment in which one reconnects; lower it during the adoption',
    );
  }
  return findings;
}

/**
 * Checks the agent's permissions with `ACL DRYRUN`, which runs nothing and reports renamed commands as missing. If the user may not run
 * that check, a missing permission shows only at its first use.
 */
async function examineCommands(cli: RedisCli, signal: AbortSignal): Promise<Finding[]> {
  const findings: Finding[] = [];
  try {
    const [user = ''] = await cli.lines(['ACL', 'WHOAMI'], signal);
    for (const command of REQUIRED_COMMANDS) {
      const reply = await cli.call(['ACL', 'DRYRUN', user, ...command.split(' ')], signal);
      const text = `the agent cannot run a command that it requires: ${reply}; allow it for the user ${user}, under its own name`;
      if (reply !== 'OK') findings.push({ kind: 'error', text });
    }
  } catch (error) {
    signal.throwIfAborted();
    findings.push({ kind: 'warning', text: `failed to check the agent's permissions: ${(error as Error).message}` });
  }
  return findings;
}

async function examineAgainstPrimary(cli: RedisCli, info: RedisInfo, signal: AbortSignal): Promise<Finding[]> {
  const source = info.isPrimary ? undefined : addressOfUpstream(info.upstream);
  if (source === undefined) return [];
  try {
    const primary = await limitAfterLookup(source, { timeoutMs: PRIMARY_MS_MAX, signal }, (limit) =>
      cli.visit(source, (peer) => readProfile(peer, limit)),
    );
    return compare(await readProfile(cli, signal), primary);
  } catch (error) {
    const text = `failed to compare it with its primary at ${formatHost(source)}: ${(error as Error).message}`;
    return [{ kind: 'unready', text }];
  }
}
