import { formatAddress } from '@corral/run';
import { spawn } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { asUser } from '../../tools/account.js';
import { waitFor } from '../../tools/processes.js';
import { environmentOf } from '../../tools/run-tool.js';
import { createRuntimeDirectory, isLostInReboot } from '../../tools/runtime-directory.js';
import { ConfigFile } from './config-file.js';
import { NOWHERE } from './info.js';
import type { RedisOptions } from './options.js';
import { isRefused, type RedisCli } from './redis-cli.js';
import { serverUserOf } from './server-user.js';

const LISTEN_MS_MAX = 10_000;
/** The agent may be root in a directory that belongs to the server's user. */
const APPEND = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | constants.O_NOFOLLOW;

/** Starts the server read-only, whatever its file says, and resolves when it listens. It outlives the agent. */
export async function startServer(
  options: RedisOptions,
  configFile: string,
  cli: RedisCli,
  signal: AbortSignal,
): Promise<void> {
  const { local, server, stateFile } = options;
  const config = new ConfigFile(configFile);
  const { account, finding } = await serverUserOf(options, config);
  if (finding?.kind === 'error') throw new Error(finding.text);
  const directories = ['unixsocket', 'pidfile', 'logfile'].map((name) => dirname(config.get(name) ?? ''));
  // A directory that cannot be created is left to the server, whose own error names it.
  for (const directory of directories.filter(isLostInReboot))
    await createRuntimeDirectory(account, directory).catch(() => undefined);
  const words = [configFile, '--daemonize', 'no', '--replicaof', ...NOWHERE.split(' ')];
  const tool = asUser(account, { program: server, args: words });
  const logPath = `${stateFile}.log`;
  const log = openSync(logPath, APPEND, 0o600);
  const { args, gid, program, uid } = tool;
  const env = environmentOf(tool);
  const cwd = dirname(configFile);
  const child = spawn(program, args, { cwd, detached: true, env, gid, uid, stdio: ['ignore', log, log] });
  closeSync(log);
  child.on('error', () => undefined).unref();
  const isUp = async (): Promise<boolean> => {
    if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null)
      throw new Error(`${server} has ended; see ${logPath}`);
    return cli.info(signal).then(
      () => true,
      (error: unknown) => !isRefused(error),
    );
  };
  if (await waitFor(isUp, signal, LISTEN_MS_MAX)) return;
  child.kill();
  throw new Error(`${server} does not listen on ${formatAddress(local)}; check port and bind in ${configFile}`);
}
