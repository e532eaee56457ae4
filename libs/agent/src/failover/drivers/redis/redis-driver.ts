import { withDeadline } from '@corral/client/internal';
import type { Holdings, Inspection, Promotion, Standbys, Upstream } from '@corral/failover';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, statSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { addressOf, formatAddress } from '../../address.js';
import { checkMayOverwrite, checkRoom, divergedCopiesOf, type Driver, type DriverContext } from '../../driver.js';
import { AgentSetupError } from '../../setup-error.js';
import { divergedSuffix, readIfExists, writeDurably } from '../../tools/files.js';
import { isRunning, killWithChildren, waitFor } from '../../tools/processes.js';
import { environmentOf, requireProgram, runTool, type Tool } from '../../tools/run-tool.js';
import {
  advanced,
  durabilityOf,
  holdingsOf,
  type Lineage,
  mayHaveDiverged,
  parseInfo,
  type RedisInfo,
} from './lineage.js';
import { cliTool, RedisCli, type RedisOptions } from './redis-cli.js';

/** Nothing can listen on port 0, so a replica of this address is read-only and receives nothing. */
const NOWHERE = ['127.0.0.1', '0'] as const;
const SERVER = /^(redis|valkey)/;
const USER_PREFIX = 'corral-standby-';
const VERSION_MIN = 7;
const CHECK_MS_MAX = 60_000;
const PEER_MS_MAX = 10_000;
const DRAIN_MS_MAX = 1500;
const KILL_AFTER_MS = 1000;

/**
 * Runs Redis 7 or Valkey. Each standby replicates as an ACL user that exists only in the memory of the promoted primary. So `WAIT` counts only admitted
 * standbys, and none copies from a server that has restarted.
 */
export class RedisDriver implements Driver {
  readonly emergencyStop: Tool;
  readonly countsEveryStandby = true;
  readonly #options: RedisOptions;
  readonly #context: DriverContext;
  readonly #cli: RedisCli;
  #lineage: Lineage | undefined;
  /** The process that the last step has worked on. */
  #seen: Pick<RedisInfo, 'runId' | 'pid' | 'isPrimary'> | undefined;
  /** As of the last promotion. */
  #syncsEachWrite = false;

  constructor(options: RedisOptions, context: DriverContext) {
    this.#options = options;
    this.#context = context;
    this.#cli = new RedisCli(options, options.local);
    this.emergencyStop = cliTool(options, options.local, 'REPLICAOF', ...NOWHERE);
  }

  async check(): Promise<void> {
    const { cli, configFile, local, server, stateFile } = this.#options;
    requireProgram(cli, 'redis.cli');
    if (configFile !== undefined) requireProgram(server, 'redis.server');
    if (configFile !== undefined && !existsSync(configFile))
      throw new AgentSetupError(`redis.configFile ${configFile} does not exist`);
    if (!existsSync(dirname(stateFile)))
      throw new AgentSetupError(`redis.stateFile: ${dirname(stateFile)} does not exist; create it`);
    try {
      this.#lineage = (JSON.parse(readIfExists(stateFile) ?? 'null') as Lineage | null) ?? undefined;
      writeDurably(stateFile, JSON.stringify(this.#lineage ?? null));
    } catch (cause) {
      throw new AgentSetupError(`redis.stateFile ${stateFile} cannot be used: ${(cause as Error).message}`);
    }
    try {
      await withDeadline({ timeoutMs: CHECK_MS_MAX }, (signal) => this.#checkServer(signal));
    } catch (cause) {
      this.#cli.close();
      if (cause instanceof AgentSetupError) throw cause;
      const { message } = cause as Error;
      const remedy = /AUTH/.test(message)
        ? '; check redis.passwordFile'
        : configFile === undefined
          ? '; start it, or set redis.configFile'
          : '';
      throw new AgentSetupError(`failed to reach Redis at ${formatAddress(local)}: ${message}${remedy}`);
    }
  }

  async #checkServer(signal: AbortSignal): Promise<void> {
    const { isCluster, version } = await this.#ensureRunning(signal);
    if (Number.parseInt(version, 10) < VERSION_MIN)
      throw new AgentSetupError(`Redis ${version} is too old; the driver requires ${VERSION_MIN} or later`);
    if (isCluster)
      throw new AgentSetupError('unsafe Redis setting cluster-enabled yes: a cluster fails over by itself');
    if ((await this.#cli.setting('replica-read-only', signal)) !== 'yes') {
      throw new AgentSetupError(
        'unsafe Redis setting replica-read-only no: a demoted primary would accept writes; set it to yes',
      );
    }
    if (this.#context.synchronousCount === 0 || (await this.#isDurable(signal))) return;
    this.#context.logger(
      'warn',
      'without appendonly yes, appendfsync always and no-appendfsync-on-rewrite no, a restart of all servers needs a forced failover',
      {},
    );
  }

  async #isDurable(signal: AbortSignal): Promise<boolean> {
    const setting = (name: string): Promise<string> => this.#cli.setting(name, signal);
    return (
      (await setting('appendonly')) === 'yes' &&
      (await setting('appendfsync')) === 'always' &&
      (await setting('no-appendfsync-on-rewrite')) === 'no'
    );
  }

  async #ensureRunning(signal: AbortSignal): Promise<RedisInfo> {
    const { configFile, local, server, stateFile } = this.#options;
    try {
      return await this.#cli.info(signal);
    } catch (error) {
      if (configFile === undefined || !/Connection refused/.test((error as Error).message)) throw error;
    }
    const logPath = `${stateFile}.log`;
    const log = openSync(logPath, 'a', 0o600);
    const args = [configFile, '--daemonize', 'no', '--replicaof', ...NOWHERE];
    const env = environmentOf({ program: server, args });
    const child = spawn(server, args, { cwd: dirname(configFile), detached: true, env, stdio: ['ignore', log, log] });
    closeSync(log);
    child.on('error', () => undefined).unref();
    const isUp = async (): Promise<boolean> => {
      if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null)
        throw new Error(`${server} has ended; see ${logPath}`);
      return this.#cli.info(signal).then(
        () => true,
        (error: Error) => !/Connection refused/.test(error.message),
      );
    };
    if (await waitFor(isUp, signal, PEER_MS_MAX)) return this.#cli.info(signal);
    child.kill();
    throw new Error(`${server} does not listen on ${formatAddress(local)}; check port and bind in ${configFile}`);
  }

  divergedCopies(): readonly string[] {
    return divergedCopiesOf(this.#options.stateFile);
  }

  async origin(signal: AbortSignal): Promise<'primary' | 'standby' | 'empty'> {
    const { hasKeys, isPrimary, upstream } = await this.#loaded(signal);
    if (!isPrimary && upstream !== NOWHERE.join(' ')) return 'standby';
    if (!hasKeys) return 'empty';
    if (isPrimary) return 'primary';
    if (this.#lineage !== undefined) return this.#lineage.next === undefined ? 'primary' : 'standby';
    // The agent has started it, and has overridden what its file says.
    const { configFile } = this.#options;
    return /^\s*(replicaof|slaveof)\s+\S+\s+[1-9]/im.test((configFile && readIfExists(configFile)) ?? '')
      ? 'standby'
      : 'primary';
  }

  async #loaded(signal: AbortSignal): Promise<RedisInfo> {
    let info = await this.#ensureRunning(signal);
    await waitFor(async () => !info.isLoading || !(info = await this.#cli.info(signal)).isLoading, signal);
    return info;
  }

  async promote({ standbys, timeline }: Promotion, signal: AbortSignal): Promise<void> {
    const before = await this.#sameProcess(signal);
    await this.setStandbys(standbys, signal);
    this.#syncsEachWrite = await this.#isDurable(signal);
    const durable = this.#syncsEachWrite ? durabilityOf(before, false) : undefined;
    this.#seen = { ...before, isPrimary: true };
    // Recorded first: it has all data from before this timeline already.
    this.#record({ runId: before.runId, timeline, replicationId: before.replicationId, durable });
    await this.#cli.run(['REPLICAOF', 'NO', 'ONE'], signal);
  }

  async demote({ isGraceful }: { readonly isGraceful: boolean }, signal: AbortSignal): Promise<void> {
    const seen = this.#seen;
    if (seen?.isPrimary === true && !isGraceful && this.#options.configFile !== undefined) {
      // A frozen primary would accept writes the moment it wakes up.
      const isFrozen = await withDeadline({ timeoutMs: KILL_AFTER_MS, signal }, (limit) => this.#cli.info(limit)).then(
        () => false,
        () => !signal.aborted && isRunning(seen.pid, SERVER),
      );
      if (isFrozen) killWithChildren(seen.pid);
      if (isFrozen) await waitFor(() => !isRunning(seen.pid, SERVER), signal);
    }
    const info = await this.#cli.info(signal).catch((error: Error) => {
      if (/Connection refused/.test(error.message)) return undefined;
      throw error;
    });
    if (info?.isPrimary === true) {
      if (isGraceful) await this.#drain(signal);
      await this.#cli.run(['REPLICAOF', ...NOWHERE], signal);
      // Clients reconnect, and so find the next primary.
      await this.#cli.call(['CLIENT', 'KILL', 'TYPE', 'normal'], signal);
      await this.#cli.run(['CLIENT', 'UNPAUSE'], signal);
    }
    if (seen !== undefined) this.#seen = { ...seen, isPrimary: false };
  }

  /** Holds writes back until the replicas that still answer have all earlier ones. */
  async #drain(signal: AbortSignal): Promise<void> {
    await this.#cli.run(['CLIENT', 'PAUSE', String(PEER_MS_MAX), 'WRITE'], signal);
    const isDrained = async (): Promise<boolean> => {
      const { offset, replicas } = await this.#cli.info(signal);
      return replicas.every((replica) => replica.offset >= offset || replica.lagS > 1);
    };
    await waitFor(isDrained, signal, DRAIN_MS_MAX);
  }

  async detach(signal: AbortSignal): Promise<Holdings> {
    let info = await this.#loaded(signal);
    await this.#cli.run(['REPLICAOF', ...NOWHERE], signal);
    this.#seen = { ...info, isPrimary: false };
    info = await this.#sameProcess(signal);
    return holdingsOf(this.#lineage, info);
  }

  async rejoin(active: Upstream, signal: AbortSignal): Promise<void> {
    if (this.#isFollowing(active, await this.#ensureRunning(signal))) return;
    await this.detach(signal);
    const own = await this.#sameProcess(signal);
    const primary = await this.#primaryInfo(active, signal);
    if (mayHaveDiverged(own, primary)) await this.#setAside(active, signal);
    const { forkOffset, offset } = primary;
    const next = {
      timeline: active.timeline ?? 0,
      forkOffset: String(forkOffset),
      offset: String(offset),
      runId: own.runId,
    };
    const { runId, timeline = 0 } = this.#lineage ?? {};
    // A replica that was detached from this same primary has its id already.
    const replicationId = own.replicationId === primary.replicationId ? '' : own.replicationId;
    this.#record({ runId, timeline, replicationId, next });
  }

  #isFollowing(active: Upstream, info: RedisInfo): boolean {
    const { host, port } = addressOf(active);
    const next = this.#lineage?.next;
    return (
      next?.runId === info.runId && next.timeline === (active.timeline ?? 0) && info.upstream === `${host} ${port}`
    );
  }

  async #askPrimary(active: Upstream, command: string[], signal: AbortSignal): Promise<string> {
    const tool = cliTool(this.#options, addressOf(active), ...command);
    return withDeadline({ timeoutMs: PEER_MS_MAX, signal }, (limit) => runTool(tool, limit));
  }

  async #primaryInfo(active: Upstream, signal: AbortSignal): Promise<RedisInfo> {
    const info = parseInfo(await this.#askPrimary(active, ['INFO'], signal));
    if (!info.isPrimary) throw new Error(`${active.id} is not a primary`);
    return info;
  }

  async #setAside(active: Upstream, signal: AbortSignal): Promise<void> {
    const { id } = active;
    const { logger, onDiverged } = this.#context;
    checkMayOverwrite(active, onDiverged);
    if (onDiverged === 'discard') return logger('warn', 'discarding data that may have diverged', { active: id });
    await this.#cli.run(['SAVE'], signal);
    const dump = join(await this.#cli.setting('dir', signal), await this.#cli.setting('dbfilename', signal));
    const copy = `${this.#options.stateFile}.${divergedSuffix()}.rdb`;
    checkRoom(dirname(copy), statSync(dump).size);
    await copyFile(dump, copy);
    logger('warn', 'kept a copy of data that may have diverged', { active: id, path: copy });
  }

  async follow(active: Upstream, signal: AbortSignal): Promise<void> {
    const { host, port } = addressOf(active);
    const user = USER_PREFIX + this.#context.id;
    const info = await this.#cli.info(signal);
    this.#seen = info;
    if (this.#isFollowing(active, info)) return;
    if (this.#lineage?.next?.runId !== info.runId) throw new Error('Redis has restarted');
    // After a refused login, Redis would wait a second before the next one.
    const isAdmitted = async (): Promise<boolean> =>
      (await this.#askPrimary(active, ['ACL', 'USERS'], signal)).split('\n').includes(user);
    if (!(await waitFor(isAdmitted, signal, PEER_MS_MAX)))
      throw new Error(`${active.id} has not admitted this standby`);
    await this.#cli.run(['CONFIG', 'SET', 'masteruser', user, 'masterauth', this.#replicationPassword], signal);
    await this.#cli.run(['REPLICAOF', host, String(port)], signal);
  }

  get #replicationPassword(): string {
    return this.#options.password ?? this.#context.group;
  }

  async inspect(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const info = await this.#sameProcess(signal);
    if (info.isPrimary !== (role === 'primary')) throw new Error(`Redis is not running as a ${role}`);
    const lineage = this.#lineage;
    if (info.isPrimary && lineage !== undefined && this.#syncsEachWrite)
      this.#record({ ...lineage, durable: durabilityOf(info, lineage.durable !== undefined) });
    const holdings = holdingsOf(lineage, info);
    const position = typeof holdings === 'string' ? undefined : holdings;
    return { position, isStreaming: info.isLinkUp && position?.timeline === lineage?.next?.timeline };
  }

  async setStandbys({ acknowledging }: Standbys, signal: AbortSignal): Promise<void> {
    const wanted = acknowledging.map((id) => USER_PREFIX + id);
    const present = (await this.#cli.call(['ACL', 'USERS'], signal)).split('\n');
    // Deleting a user closes its connections.
    const others = present.filter((user) => user.startsWith(USER_PREFIX) && !wanted.includes(user));
    const reply = others.length > 0 ? await this.#cli.call(['ACL', 'DELUSER', ...others], signal) : '0';
    if (!/^\d+$/.test(reply)) throw new Error(`Redis answered ACL DELUSER with: ${reply}`);
    const hash = createHash('sha256').update(this.#replicationPassword).digest('hex');
    for (const user of wanted) {
      await this.#sameProcess(signal);
      await this.#cli.run(['ACL', 'SETUSER', user, 'on', `#${hash}`, '+psync', '+replconf', '+ping'], signal);
    }
  }

  /** The server keeps running as a replica, because stopping it could lose its data. */
  async close(): Promise<void> {
    this.#cli.close();
  }

  /** Reads the state, and records how far a replica has come. @throws if the server has restarted since the last step */
  async #sameProcess(signal: AbortSignal): Promise<RedisInfo> {
    const info = await this.#cli.info(signal);
    if (info.runId !== this.#seen?.runId) throw new Error('Redis has restarted');
    if (this.#lineage !== undefined) this.#record(advanced(this.#lineage, info));
    return info;
  }

  #record(lineage: Lineage): void {
    const text = JSON.stringify(lineage);
    if (text !== JSON.stringify(this.#lineage)) writeDurably(this.#options.stateFile, text);
    this.#lineage = lineage;
  }
}
