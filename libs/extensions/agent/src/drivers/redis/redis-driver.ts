import type {
  Condition,
  Duty,
  Holdings,
  Inspection,
  Observation,
  Position,
  Promotion,
  Reload,
  Standbys,
  TimelineMemory,
  Upstream,
} from '@corral/failover';
import { AgentSetupError } from '@corral/run';
import { withDeadline } from '@corral/timing';
import type { DriverWith } from '../../capabilities.js';
import { divergedCopiesOf, type DriverContext } from '../../driver.js';
import { enforce, type Finding } from '../../findings.js';
import { memoryInFile } from '../../timeline-memory.js';
import { waitFor } from '../../tools/processes.js';
import type { Tool } from '../../tools/run-tool.js';
import { ConfigFile } from './config-file.js';
import { examine, EXAMINE_MS_MAX, explain } from './examine.js';
import { Follower } from './follower.js';
import { NOWHERE, type RedisInfo } from './info.js';
import { durabilityOf, holdingsOf, type Lineage, reloadOf } from './lineage.js';
import { Maintainer } from './maintainer.js';
import type { RedisOptions } from './options.js';
import { Predecessors } from './predecessors.js';
import { addressOfUpstream } from './probe.js';
import { SETTINGS, syncsEachWrite } from './profile.js';
import { isDenied, isRefused } from './redis-cli.js';
import { PAUSE_MS_MAX, RedisServer } from './server.js';
import { StandbyUsers } from './standby-users.js';
import { WriteTracker } from './write-tracker.js';

/** A graceful demotion waits this long for all replicas, and then for the first. Together they stay below the pause of the clients. */
const DRAIN_MS_MAX = { all: 1500, first: 6000 };

/** Redis answers writes without its replicas, and forgets its position in a restart. */
const CAPABILITIES = ['replication', 'confirmation', 'adoption', 'repair', 'restart'] as const;

/** Runs Redis 7 or Valkey. */
export class RedisDriver implements DriverWith<(typeof CAPABILITIES)[number]> {
  readonly capabilities = CAPABILITIES;
  readonly countsEveryStandby = true;
  readonly demotesInPlace = true;
  readonly lossMsMax = 10_000;
  readonly memory: TimelineMemory;
  readonly watchdogFile: string;
  readonly #context: DriverContext;
  readonly #server: RedisServer;
  readonly #users: StandbyUsers;
  readonly #follower: Follower;
  readonly #maintainer: Maintainer;
  readonly #predecessors: Predecessors;
  readonly #writes = new WriteTracker();
  /** This flag is set from the start of a promotion to the end of the demotion. */
  #isPromoted = false;
  #syncsEachWrite = false;
  /** The primary that was last seen in maintenance mode. It is adopted on the timeline that the operator was shown. */
  #watched: { readonly runId: string; readonly timeline: number } | undefined;

  constructor(options: RedisOptions, context: DriverContext) {
    this.#context = context;
    this.memory = memoryInFile(`${options.stateFile}.timeline`);
    this.watchdogFile = `${options.stateFile}.watchdog`;
    const server = (this.#server = new RedisServer(options));
    this.#predecessors = new Predecessors(server.cli, `${options.stateFile}.predecessors`, context.logger);
    const users = (this.#users = new StandbyUsers(server, context.group));
    const follower = (this.#follower = new Follower(server, users, context));
    this.#maintainer = new Maintainer({
      context,
      follower,
      server,
      users,
      onSettings: (settings) => (this.#syncsEachWrite = syncsEachWrite(settings)),
    });
  }

  get emergencyStop(): Tool {
    return this.#server.cli.toolFor(['REPLICAOF', ...NOWHERE.split(' ')], this.#server.address);
  }

  examine(): Promise<readonly Finding[]> {
    return examine(this.#server.options, this.#context);
  }

  async check(): Promise<void> {
    const server = this.#server;
    const { logger } = this.#context;
    const first = await this.examine();
    enforce(first, logger);
    server.file.open();
    try {
      const wasStarted = await withDeadline({ timeoutMs: EXAMINE_MS_MAX }, (signal) => server.ensureRunning(signal));
      const isNew = ({ kind, text }: Finding): boolean =>
        kind !== 'change' && first.every((each) => each.text !== text);
      if (wasStarted) enforce((await this.examine()).filter(isNew), logger);
    } catch (error) {
      server.cli.close();
      throw new AgentSetupError(explain(error, server.options));
    }
  }

  divergedCopies(): readonly string[] {
    return divergedCopiesOf(this.#server.options.stateFile);
  }

  async origin(signal: AbortSignal): Promise<'primary' | 'standby' | 'empty'> {
    const { hasKeys, isPrimary, upstream } = await this.#server.loaded(signal);
    const { file, options } = this.#server;
    if (!isPrimary && upstream !== NOWHERE) return 'standby';
    if (!hasKeys) return 'empty';
    if (isPrimary) return 'primary';
    if (file.lineage !== undefined) return file.lineage.next === undefined ? 'primary' : 'standby';
    // The agent has started this server as a detached replica, so only its configuration file shows its former role.
    const saved = options.configFile && new ConfigFile(options.configFile).get('replicaof', 'slaveof');
    return /\s[1-9]/.test(saved ?? '') ? 'standby' : 'primary';
  }

  async adopt(signal: AbortSignal): Promise<Position | undefined> {
    const info = await this.#server.loaded(signal);
    if (!info.isPrimary) return undefined;
    const { lineage } = this.#server.file;
    if (this.#watched?.runId === info.runId) return { timeline: this.#watched.timeline, offset: info.offset };
    if (!isInUse(info)) return undefined;
    return { timeline: lineage?.runId === info.runId ? lineage.timeline : 0, offset: info.offset };
  }

  async observe(signal: AbortSignal): Promise<Observation> {
    const server = this.#server;
    const look = (): Promise<RedisInfo> => server.observe(signal).finally(() => server.cli.close());
    // Each observation uses a new connection, because the operator may have restarted the server since the last one.
    const info = await look().catch((error: unknown) => {
      if (!isRefused(error)) throw error;
    });
    if (info === undefined) return { state: 'stopped' };
    const { lineage } = server.file;
    const timelineMax = Math.max(
      lineage?.timeline ?? 0,
      lineage?.next?.timeline ?? 0,
      this.memory.read()?.timeline ?? 0,
    );
    const seen = observationOf(lineage, info, timelineMax);
    this.#watched = seen.state === 'primary' ? { runId: info.runId, timeline: seen.position!.timeline } : undefined;
    return seen;
  }

  async promote({ isResumed, standbys, timeline }: Promotion, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const { lineage } = server.file;
    const before = await server.sameProcess(signal);
    if (isResumed !== true && lineage?.runId === before.runId && server.file.lineage?.runId === undefined)
      throw new Error('Redis was changed by hand after it had reported its position');
    // The replicas of an adopted primary keep their links until the group admits them.
    if (isResumed !== true) await this.setStandbys(standbys, signal);
    this.#syncsEachWrite = syncsEachWrite(await server.cli.settings(SETTINGS, signal));
    const durable = this.#syncsEachWrite ? durabilityOf(before, false) : undefined;
    const { replicationId, runId } = before;
    // A primary that has freed its backlog takes a new replication id, and writes snapshots without a position.
    await server.cli.run(['CONFIG', 'SET', 'repl-backlog-ttl', '0'], signal);
    this.#isPromoted = true;
    this.#writes.forget();
    const logged = durabilityOf(before, false);
    await server.promote({ runId, timeline, replicationId, streamId: replicationId, durable, logged }, signal);
    this.#watched = undefined;
    this.#predecessors.demoteAll();
  }

  async demote({ isGraceful }: { readonly isGraceful: boolean }, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    this.#predecessors.stop();
    this.#users.forget();
    this.#watched = undefined;
    // A stuck primary is killed, because one that is frozen or runs a script would accept writes the moment it continues.
    if (this.#isPromoted && !isGraceful) await server.killIfStuck(signal);
    const info = await server.observe(signal).catch((error: unknown) => {
      if (!isRefused(error)) throw error;
    });
    if (info?.isPrimary === true) {
      if (isGraceful) await this.#drain(signal);
      await server.replicate(NOWHERE, signal);
      // The clients are disconnected, so that they reconnect and find the next primary.
      await server.cli.call(['CLIENT', 'KILL', 'TYPE', 'normal'], signal);
      await server.cli.run(['CLIENT', 'UNPAUSE'], signal);
    }
    this.#isPromoted = false;
  }

  /** Holds writes back until the replicas that still answer have all earlier ones. */
  async #drain(signal: AbortSignal): Promise<void> {
    const { cli } = this.#server;
    await cli.run(['CLIENT', 'PAUSE', String(PAUSE_MS_MAX), 'WRITE'], signal);
    const isDrained = async (): Promise<boolean> => {
      const { offset, replicas } = await cli.info(signal);
      return replicas.every((replica) => replica.offset >= offset || replica.lagS > 1);
    };
    const isOneDrained = async (): Promise<boolean> => {
      const { offset, replicas } = await cli.info(signal);
      return replicas.some((replica) => replica.offset >= offset) || replicas.every(({ lagS }) => lagS > 1);
    };
    if (!(await waitFor(isDrained, signal, DRAIN_MS_MAX.all))) await waitFor(isOneDrained, signal, DRAIN_MS_MAX.first);
  }

  async detach(signal: AbortSignal): Promise<Holdings> {
    const { replicationId, upstream } = await this.#server.loaded(signal);
    // A primary that the agent has not chosen is left alone, because it may be about to found the group.
    const old = upstream === this.#server.file.lineage?.next?.upstream ? addressOfUpstream(upstream) : undefined;
    if (old !== undefined) await this.#predecessors.leave(old, replicationId, signal);
    const info = await this.#server.detach(signal);
    const { file } = this.#server;
    const holdings = holdingsOf(file.lineage, info);
    const isLastPrimary = file.lineage?.runId === info.runId && file.lineage.next === undefined;
    if (typeof holdings === 'string' || !isLastPrimary) return holdings;
    this.#writes.note(info);
    // The host may be about to reboot, after which only the file can tell how far the server had come.
    const loggedOffset = this.#writes.loggedOffset?.toString();
    const end = { streamId: info.replicationId, offset: String(info.offset) };
    if (file.lineage.logged !== undefined) file.record({ ...file.lineage, loggedOffset, end });
    const { writtenOffset } = this.#writes;
    return writtenOffset < holdings.offset ? { ...holdings, writtenOffset } : holdings;
  }

  async describeReload(signal: AbortSignal): Promise<Reload | undefined> {
    const info = await this.#server.sameProcess(signal);
    return reloadOf(this.#server.file.lineage, info, this.#writes.loggedOffset);
  }

  restart(signal: AbortSignal): Promise<void> {
    return this.#follower.restart(signal);
  }

  rejoin(active: Upstream, signal: AbortSignal): Promise<void> {
    this.#writes.forget();
    return this.#follower.rejoin(active, signal);
  }

  reseed(active: Upstream, onProgress: (percent: number) => void, signal: AbortSignal): Promise<void> {
    this.#writes.forget();
    return this.#follower.reseed(active, onProgress, signal);
  }

  follow(active: Upstream, signal: AbortSignal): Promise<void> {
    return this.#follower.follow(active, signal);
  }

  async inspect(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const server = this.#server;
    const { upstream } = server;
    const info = await server.sameProcess(signal).catch((error: unknown) => {
      // A primary that refuses the agent still serves its clients. `maintain` reports it.
      if (role !== 'primary' || !isDenied(error) || !server.isAlive) throw error;
    });
    if (info === undefined) return {};
    void server.locate(info.runId);
    if (info.isPrimary !== (role === 'primary')) throw new Error(`Redis is not running as a ${role}`);
    const { lineage } = server.file;
    if (!info.isPrimary && upstream !== undefined && upstream === server.upstream) {
      if (upstream !== info.upstream) throw new Error(`Redis was made a replica of ${info.upstream} by hand`);
      if (upstream !== NOWHERE && lineage?.next?.runId !== info.runId)
        throw new Error('Redis has a replication id that the agent cannot account for');
    }
    const isServing = this.#isPromoted && info.isPrimary;
    if (isServing && lineage !== undefined && lineage.runId !== info.runId)
      throw new Error('Redis was demoted and promoted by hand');
    const holdings = holdingsOf(lineage, info);
    const position = typeof holdings === 'string' || holdings.isStray === true ? undefined : holdings;
    const isStreaming = info.isLinkUp && position?.timeline === lineage?.next?.timeline;
    if (lineage !== undefined && (isServing || isStreaming)) {
      this.#writes.note(info);
      server.file.record(this.#writes.withFacts(lineage, info, this.#syncsEachWrite));
    }
    return {
      position,
      writtenOffset: isServing ? this.#writes.writtenOffset : undefined,
      isStreaming,
      storageProblem: info.isPrimary ? undefined : await server.whyCannotStore(info, signal),
      // The offset is constant, because a primary's own pings advance the real one while it refuses every write.
      waiting: info.isPrimary && (await server.refusesWrites(info, signal)) ? { storage: 0n } : undefined,
    };
  }

  setStandbys({ acknowledging }: Standbys, signal: AbortSignal): Promise<void> {
    return this.#users.admit(acknowledging, signal);
  }

  maintain(duty: Duty, signal: AbortSignal): Promise<Condition> {
    return this.#maintainer.maintain(duty, signal);
  }

  async letGo(): Promise<void> {
    this.#predecessors.stop();
    this.#maintainer.stop();
    this.#users.forget();
    this.#writes.forget();
    this.#isPromoted = false;
  }

  /** The server keeps running as a replica, because stopping it could lose its data. */
  async close(): Promise<void> {
    this.#predecessors.stop();
    this.#maintainer.stop();
    this.#server.cli.close();
  }
}

/**
 * Describes the state in which an operator has left a running server in maintenance mode. Redis has no timelines, so a primary that was
 * promoted or restarted by hand gets the number after `timelineMax`, the highest that this host knows. Only a promoted server can tell
 * where it left the group's history.
 */
function observationOf(lineage: Lineage | undefined, info: RedisInfo, timelineMax: number): Observation {
  if (info.isLoading) return { state: 'stopped' };
  const holdings = holdingsOf(lineage, info);
  const holding = typeof holdings === 'string' ? undefined : holdings;
  const own = holding?.isStray === true || lineage === undefined ? undefined : holding;
  if (!info.isPrimary) {
    if (own === undefined && !info.hasKeys && !info.isLinkUp) return { state: 'empty' };
    return { state: 'standby', position: own, isStreaming: info.isLinkUp };
  }
  if (own !== undefined) return { state: 'primary', position: own };
  if (!isInUse(info)) return { state: 'empty' };
  return { state: 'primary', position: { timeline: timelineMax + 1, offset: info.offset }, history: holding?.history };
}

/**
 * Whether a primary has keys or replicas. The offset alone would let an unused primary tie with one that is in use, because a primary that
 * never had a replica is at offset 0.
 */
const isInUse = ({ hasKeys, replicas }: RedisInfo): boolean => hasKeys || replicas.length > 0;
