import { describeError, formatHost } from '@corral/primitives';
import type { Address } from '@corral/run';
import { HostClock, withDeadline } from '@corral/timing';
import { spawn } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { closeSync, constants, openSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname } from 'node:path';
import { asUser } from '../../tools/account.js';
import { isRunning, killWithChildren, waitFor } from '../../tools/processes.js';
import { environmentOf, runTool } from '../../tools/run-tool.js';
import { createRuntimeDirectory, isLostInReboot } from '../../tools/runtime-directory.js';
import { whyCannotStore } from '../../tools/storage.js';
import { ConfigFile } from './config-file.js';
import { NOWHERE, type RedisInfo, RedisReplyError } from './info.js';
import { type Lineage, LineageFile, observed } from './lineage.js';
import type { RedisOptions } from './options.js';
import { isRefused, RedisCli } from './redis-cli.js';
import { serverUserOf } from './server-user.js';

export const SERVER_NAME = /^(redis|valkey)/;
const KILL_AFTER_MS = 1000;
const END_OF_FILE = 'corral-end-of-file';
const LOCATE = { withinMs: 3000, againAfterMs: 10_000 };
/** A pause of the clients ends by itself after this time, in case the agent has died during it. */
export const PAUSE_MS_MAX = 10_000;

/** The agent's own server: its process, the connection to it, and the lineage of its data. */
export class RedisServer {
  readonly cli: RedisCli;
  readonly file: LineageFile;
  /** The process that the last step has worked on. */
  #seen: Pick<RedisInfo, 'runId' | 'pid'> | undefined;
  /** The address from which the agent has told the server to replicate. It is absent during a change, and on a primary. */
  #upstream: string | undefined;
  /** The IP address at which a process of the server has answered. */
  #located: { readonly runId: string; readonly address: Address } | undefined;
  #locateAtMs = 0;

  constructor(readonly options: RedisOptions) {
    this.cli = new RedisCli(options);
    this.file = new LineageFile(options.stateFile);
  }

  get upstream(): string | undefined {
    return this.#upstream;
  }

  /** Where the server is, as an IP address if possible, because an emergency stop that waits for a name server comes too late. */
  get address(): Address {
    const located = this.#located;
    return located !== undefined && located.runId === this.#seen?.runId ? located.address : this.options.local;
  }

  /** Finds the address of the server's name at which this very process answers. It never rejects. */
  async locate(runId: string): Promise<void> {
    const { host, port } = this.options.local;
    if (isIP(host) !== 0 || this.#located?.runId === runId || HostClock.system.nowMs() < this.#locateAtMs) return;
    this.#locateAtMs = Infinity;
    for (const found of await lookup(host, { all: true }).catch(() => [])) {
      const address = { host: found.address, port };
      const info = await withDeadline({ timeoutMs: LOCATE.withinMs }, (limit) =>
        this.cli.visit(address, (cli) => cli.info(limit)),
      ).catch(() => undefined);
      if (info?.runId !== runId) continue;
      [this.#located, this.#locateAtMs] = [{ runId, address }, 0];
      return;
    }
    this.#locateAtMs = HostClock.system.nowMs() + LOCATE.againAfterMs;
  }

  /** Whether the process that the last step has worked on still exists, as far as the agent can see it. */
  get isAlive(): boolean {
    return this.#seen !== undefined && isRunning(this.#seen.pid, SERVER_NAME);
  }

  /** Reads the server's state, and records the lineage of its data. */
  async observe(signal: AbortSignal): Promise<RedisInfo> {
    const before = this.file.lineage;
    const info = await this.cli.info(signal);
    // A step that overlaps this one may have recorded something newer than the reply.
    if (before !== undefined && before === this.file.lineage) this.file.record(observed(before, info));
    return info;
  }

  /** Works like `observe`. @throws if the server has restarted since the last step */
  async sameProcess(signal: AbortSignal): Promise<RedisInfo> {
    const info = await this.observe(signal);
    if (info.runId !== this.#seen?.runId) throw new Error('Redis has restarted');
    return info;
  }

  /** A replica that has lost its link may need a new copy, which it first writes to its disk. The copy is no larger than the data in memory. */
  async whyCannotStore(info: RedisInfo, signal: AbortSignal): Promise<string | undefined> {
    if (await this.refusesWrites(info, signal)) return 'Redis has failed to write to its disk, and would refuse writes';
    if (info.isLinkUp || this.#upstream === NOWHERE) return undefined;
    return whyCannotStore([(await this.cli.settings(['dir'], signal)).dir], info.usedBytes);
  }

  /** Whether the server answers every write with an error, because it has failed to write to its disk. */
  async refusesWrites(info: RedisInfo, signal: AbortSignal): Promise<boolean> {
    if (info.isAofOn && info.hasAofFailed) return true;
    if (!info.hasSaveFailed) return false;
    const settings = await this.cli.settings(['save', 'stop-writes-on-bgsave-error'], signal);
    return settings.save !== '' && settings['stop-writes-on-bgsave-error'] === 'yes';
  }

  /** Starts the server if it is down and the agent may. Resolves with whether it did. */
  async ensureRunning(signal: AbortSignal): Promise<boolean> {
    const { configFile } = this.options;
    try {
      await this.cli.info(signal);
      return false;
    } catch (error) {
      if (configFile === undefined || !isRefused(error)) throw error;
    }
    await startServer(this.options, configFile, this.cli, signal);
    return true;
  }

  /** Waits until the server has loaded its data. Later steps work on this process. */
  async loaded(signal: AbortSignal): Promise<RedisInfo> {
    await this.ensureRunning(signal);
    let info = await this.observe(signal);
    await waitFor(async () => !info.isLoading || !(info = await this.observe(signal)).isLoading, signal);
    return this.workOn(info);
  }

  workOn(info: RedisInfo): RedisInfo {
    this.#seen = info;
    return info;
  }

  /**
   * Promotes the server. The lineage is recorded first, which is safe because the server already has all data from before its new timeline.
   */
  async promote(lineage: Lineage, signal: AbortSignal): Promise<void> {
    this.#upstream = undefined;
    this.file.record(lineage);
    await this.cli.run(['REPLICAOF', 'NO', 'ONE'], signal);
  }

  /** Makes the server a replica of `upstream`, which has the form `HOST PORT`. */
  async replicate(upstream: string, signal: AbortSignal): Promise<void> {
    this.#upstream = undefined;
    await this.cli.run(['REPLICAOF', ...upstream.split(' ')], signal);
    this.#upstream = upstream;
  }

  /** Stops the replication, and resolves with the state in which the server stays until the next `replicate`. */
  async detach(signal: AbortSignal): Promise<RedisInfo> {
    await this.loaded(signal);
    await this.replicate(NOWHERE, signal);
    return this.sameProcess(signal);
  }

  /** Gives a detached replica a replication id that no primary knows, so that its next link begins with a full copy. It accepts no write meanwhile. */
  async forgetHistory(signal: AbortSignal): Promise<RedisInfo> {
    const { replicationId } = await this.sameProcess(signal);
    // Without a `runId`, the server claims no position until it has caught up again.
    this.file.record({ timeline: this.file.lineage?.timeline ?? 0, replicationId });
    await this.cli.run(['CLIENT', 'PAUSE', String(PAUSE_MS_MAX), 'WRITE'], signal);
    await this.cli.run(['REPLICAOF', 'NO', 'ONE'], signal);
    await this.replicate(NOWHERE, signal);
    await this.cli.run(['CLIENT', 'UNPAUSE'], signal);
    return this.sameProcess(signal);
  }

  /** @throws if the agent could not start the server again */
  async checkRestart(signal: AbortSignal): Promise<void> {
    const { configFile, server } = this.options;
    if (configFile === undefined)
      throw new Error('the agent does not start this Redis; set redis.configFile, or restart the server by hand');
    const { account, finding } = await serverUserOf(this.options, new ConfigFile(configFile));
    if (finding?.kind === 'error') throw new Error(finding.text);
    // Redis has no dry run, but it stops at the first line that it cannot read. If that is an added last line, the file is valid.
    const tool = asUser(account, { program: server, args: [configFile, `--${END_OF_FILE}`] });
    const complaint = await runTool({ ...tool, cwd: dirname(configFile) }, signal).then(String, describeError);
    if (!complaint.includes(`'${END_OF_FILE}`))
      throw new Error(`Redis would not start with ${configFile}: ${complaint}`);
  }

  /** Shuts the server down as its settings say, starts it, and resolves when it has loaded its data. */
  async restart(signal: AbortSignal): Promise<RedisInfo> {
    // A server that shuts down closes the connection instead of answering.
    const refusal = await this.cli.call(['SHUTDOWN'], signal).catch(() => '');
    if (refusal.startsWith('ERR')) throw new RedisReplyError('SHUTDOWN', refusal);
    this.cli.close();
    await waitFor(() => !this.isAlive, signal);
    this.#upstream = undefined;
    return this.loaded(signal);
  }

  /** Kills a server that does not take commands, provided that the agent can start it again. */
  async killIfStuck(signal: AbortSignal): Promise<void> {
    if (this.#seen === undefined || this.options.configFile === undefined) return;
    const { pid } = this.#seen;
    const isStuck = await withDeadline({ timeoutMs: KILL_AFTER_MS, signal }, (limit) => this.cli.info(limit)).then(
      () => false,
      () => !signal.aborted && this.isAlive,
    );
    if (!isStuck) return;
    killWithChildren(pid);
    await waitFor(() => !this.isAlive, signal);
  }
}

const LISTEN_MS_MAX = 10_000;
/** The agent may be root in a directory that belongs to the server's user. */
const APPEND = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | constants.O_NOFOLLOW;

/** Starts the server read-only, whatever its file says, and resolves when it listens. It outlives the agent. */
async function startServer(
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
  throw new Error(`${server} does not listen on ${formatHost(local)}; check port and bind in ${configFile}`);
}
