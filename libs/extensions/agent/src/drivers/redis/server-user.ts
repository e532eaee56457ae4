/** Which user runs a server that an agent starts as root. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Finding } from '../../findings.js';
import { type Account, accountOf, asUser } from '../../tools/account.js';
import { findProgram, runTool } from '../../tools/run-tool.js';
import { isLostInReboot } from '../../tools/runtime-directory.js';
import type { ConfigFile } from './config-file.js';
import type { RedisOptions } from './options.js';

export interface ServerUser {
  /** Absent: the agent's own user. */
  readonly account?: Account;
  readonly finding?: Finding;
}

const READ_FILES = /^(aclfile|loadmodule|tls-.*-file)$/;
const PRIVILEGED_PORT_MAX = 1023;

/**
 * Without `osUser` it is the owner of the server's directory. If that user cannot run the server, root remains only where the data belongs to root, or an
 * agent has run the server before: older agents ran every server as themselves.
 */
export async function serverUserOf(options: RedisOptions, config: ConfigFile): Promise<ServerUser> {
  const { osUser, stateFile } = options;
  if (process.getuid?.() !== 0) return {};
  const user = osUser ?? String(statSync(config.dir).uid);
  const account = accountOf(user);
  if (osUser !== undefined && account?.uid === 0) return { account };
  const obstacle =
    account === undefined ? `the user ${user} does not exist` : await obstacleOf(account, options, config);
  if (obstacle === undefined) return { account };
  const remedy = "give the server's files to an unprivileged user and name it in redis.osUser, or set that to root";
  return osUser === undefined && (hasDataOfRoot(config) || existsSync(stateFile))
    ? { finding: { kind: 'warning', text: `the agent starts Redis as root, because ${obstacle}; ${remedy}` } }
    : { finding: { kind: 'error', text: `the agent cannot start Redis, because ${obstacle}; ${remedy}` } };
}

const hasDataOfRoot = (config: ConfigFile): boolean =>
  ['.', config.get('dbfilename') ?? 'dump.rdb', config.get('appenddirname') ?? 'appendonlydir'].some(
    (name) => statSync(resolve(config.dir, name), { throwIfNoEntry: false })?.uid === 0,
  );

async function obstacleOf(account: Account, options: RedisOptions, config: ConfigFile): Promise<string | undefined> {
  if (account.uid === 0) return `${config.dir} belongs to root`;
  if (options.local.port <= PRIVILEGED_PORT_MAX && options.osUser === undefined)
    return `the user ${account.name} cannot listen on port ${options.local.port}`;
  const script = 'while [ $# -gt 0 ]; do test "$1" "$2" || { echo "$2"; break; }; shift 2; done';
  const args = ['-c', script, 'sh', ...accessesOf(options, config).flat()];
  const path = (await runTool(asUser(account, { program: '/bin/sh', args, cwd: '/' }))).trim();
  return path === '' ? undefined : `the user ${account.name} has no access to ${path}`;
}

/** The arguments of `test` for each file that the server needs. */
function accessesOf({ server }: RedisOptions, config: ConfigFile): (readonly [string, string])[] {
  const pathOf = (name: string, fallback = ''): string[] => {
    const value = config.get(name) ?? fallback;
    return value === '' ? [] : [resolve(config.dir, value)];
  };
  const logs = pathOf('appenddirname', 'appendonlydir')
    .filter((path) => existsSync(path))
    .flatMap((path) => [path, ...readdirSync(path).map((name) => join(path, name))]);
  const named = config.directives.flatMap(([name, value = '']) => (READ_FILES.test(name) && value ? value : []));
  const read = [
    ...config.paths,
    ...pathOf('dbfilename', 'dump.rdb'),
    ...named.map((each) => resolve(config.dir, each)),
  ];
  const written = [
    config.dir,
    ...logs,
    ...pathOf('logfile').map((path) => (existsSync(path) ? path : dirname(path))),
    ...pathOf('unixsocket').map((path) => dirname(path)),
  ];
  return [
    ['-x', findProgram(server) ?? server],
    ...read.filter((path) => existsSync(path)).map((path) => ['-r', path] as const),
    // The agent creates the missing directories below /run before the start.
    ...written.filter((path) => !isLostInReboot(path)).map((path) => ['-w', path] as const),
  ];
}
