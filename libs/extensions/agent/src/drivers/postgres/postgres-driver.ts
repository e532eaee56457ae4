import type {
  Condition,
  Duty,
  Inspection,
  Lineage,
  Observation,
  Position,
  Promotion,
  Standbys,
  TimelineMemory,
  Upstream,
} from '@corral/failover';
import { addressOf } from '@corral/run';
import type { DriverWith } from '../../capabilities.js';
import { divergedCopiesOf, type DriverContext } from '../../driver.js';
import { enforce, type Finding } from '../../findings.js';
import type { GroupSettingsTarget } from '../../group-settings.js';
import { memoryInFile } from '../../timeline-memory.js';
import { waitFor } from '../../tools/processes.js';
import type { Tool } from '../../tools/run-tool.js';
import { DiskProbe, whyCannotStore } from '../../tools/storage.js';
import { configurationErrors, FREE_SEGMENTS_MIN } from './checks/condition.js';
import { examine } from './checks/examine.js';
import { readConfiguration } from './checks/observation.js';
import {
  Liveness,
  observeServer,
  type Progress,
  PROGRESS_QUERY,
  REPLIES_QUERY,
  WaitObserver,
} from './checks/progress.js';
import { whyRecoveryIsPending } from './data/recovery-target.js';
import type { PostgresOptions } from './options.js';
import { type Parts, partsOf } from './parts.js';
import { historyIn, timelinesIn } from './replication/timelines.js';
import { parseLsn } from './replication/wal.js';
import {
  exhaustArchive,
  needsHigherLimits,
  replayedPosition,
  restartStandby,
  shutdownPosition,
} from './role-changes/detachment.js';
import { adoptPrimary, prepareStop, promoteStandby, resumePrimary } from './role-changes/promotion.js';
import { type Joining, Rejoiner } from './role-changes/rejoin.js';
import { Configurator } from './settings/configurator.js';
import { checkSessionLibraries } from './settings/session-libraries.js';
import { RECOVERY_TARGETS } from './settings/settings.js';
import { Supervisor } from './supervisor.js';

const STOP_MS_MAX = 60_000;

const CAPABILITIES = ['replication', 'confirmation', 'quorumCommit', 'adoption', 'repair', 'restart'] as const;

type Holding = Position & Lineage;

/** Runs PostgreSQL 13 or later with streaming replication and quorum commit. */
export class PostgresDriver implements DriverWith<(typeof CAPABILITIES)[number]> {
  readonly capabilities = CAPABILITIES;
  readonly groupSettings: GroupSettingsTarget | undefined;
  readonly emergencyStop: Tool;
  readonly memory: TimelineMemory;
  readonly watchdogFile: string;
  readonly commitsRequireStandbys = true;
  #parts!: Parts & { readonly configurator: Configurator };
  #liveness!: Liveness;
  #rejoiner!: Rejoiner;
  readonly #disk = new DiskProbe();
  readonly #waits = new WaitObserver();
  #supervisor: Supervisor | undefined;
  #joining: Joining | undefined;
  /** The postmaster that is known to be a standby, with no promotion under way. */
  #standbyPid: number | undefined;
  /** The postmaster that is known to have no recovery target. */
  #checkedPid: number | undefined;
  #needsCheckpoint = false;
  /**
   * When `synchronous_standby_names` stops being empty, commits wait only once the checkpointer has read the new value, although every
   * session shows it. This flag is set until a later checkpoint proves that the checkpointer has read it.
   */
  #mayCommitAlone = false;
  /** The lineage of the server while it is the primary. */
  #lineage: Lineage | undefined;
  /** The last result of `detach`, and the postmaster that gave it, if one was running. */
  #detached: { readonly holdings: Holding | 'unknown'; readonly pid: number | undefined } | undefined;

  /** @throws AgentSetupError */
  constructor(options: PostgresOptions, context: DriverContext) {
    this.#assemble(options, context);
    const { data } = this.#parts;
    this.watchdogFile = data.sibling('watchdog');
    this.emergencyStop = data.tool('pg_ctl', 'stop', '-m', 'immediate', '-D', data.path());
    this.memory = memoryInFile(data.sibling('timeline'), data.owner);
    this.groupSettings =
      options.groupSettings === undefined
        ? undefined
        : {
            scope: options.groupSettings,
            validate: (values) =>
              this.#parts.settings.validate(values).then(() => checkSessionLibraries(this.#parts, values)),
            accept: (values) => this.#parts.settings.accept(values),
          };
  }

  get replyProbe(): Tool {
    return this.#parts.connections.queryTool(REPLIES_QUERY);
  }

  #assemble(options: PostgresOptions, context: DriverContext): void {
    const parts = partsOf(options, context);
    this.#parts = { ...parts, configurator: new Configurator(parts) };
    this.#liveness = new Liveness(parts.connections, options.local.host);
    this.#rejoiner = new Rejoiner({ ...parts, detach: (signal) => this.#detach(false, signal) });
  }

  /** An operator may change anything from now on, so the driver forgets its state and continues like the driver of a new agent. */
  async letGo(): Promise<void> {
    const { archive, connections, context, data } = this.#parts;
    archive.stop();
    connections.close();
    this.#supervisor = this.#joining = this.#lineage = this.#detached = undefined;
    this.#standbyPid = this.#checkedPid = undefined;
    this.#assemble(data.options, context);
  }

  observe(signal: AbortSignal): Promise<Observation> {
    return observeServer(this.#parts, signal);
  }

  examine(): Promise<readonly Finding[]> {
    const { connections } = this.#parts;
    return examine(this.#parts).finally(() => connections.close());
  }

  async check(): Promise<void> {
    const { context, data } = this.#parts;
    enforce(await this.examine(), context.logger);
    data.create();
  }

  divergedCopies(): readonly string[] {
    const { data } = this.#parts;
    return divergedCopiesOf(data.path());
  }

  async origin(signal: AbortSignal): Promise<'primary' | 'standby' | 'empty'> {
    const { builder, data } = this.#parts;
    if (!builder.isIntact) return 'empty';
    const state = (await data.controlData(signal)).get('Database cluster state');
    const isStandby = state === 'in archive recovery' || state === 'shut down in recovery';
    return isStandby || data.has('backup_label') ? 'standby' : 'primary';
  }

  async adopt(signal: AbortSignal): Promise<Holding | undefined> {
    const { data, server } = this.#parts;
    if (server.pid === undefined || data.has('standby.signal') || (await this.origin(signal)) !== 'primary')
      return undefined;
    // The server may be recovering from a crash, so the driver waits until it is ready.
    await waitFor(() => server.pid === undefined || server.isReady, signal);
    if (server.pid === undefined) return undefined;
    const { position } = await this.#readProgress('primary', signal);
    this.#detached = undefined;
    return position && this.#holdingAt(position, signal);
  }

  async #holdingAt(position: Position, signal: AbortSignal): Promise<Holding> {
    const { data } = this.#parts;
    const { isStray, timelineMax = 0 } = data.state.current;
    const system = (await data.controlData(signal)).get('Database system identifier');
    const { ends: history } = historyIn(data, position.timeline);
    return { ...position, system, history, isStray, timelineMax: Math.max(timelineMax, ...timelinesIn(data)) };
  }

  async promote(promotion: Promotion, signal: AbortSignal): Promise<void> {
    const parts = this.#parts;
    const { archive, builder, data } = parts;
    const isResumed = promotion.isResumed === true;
    if (!isResumed && !builder.isIntact) {
      await builder.initialize(signal);
      this.#detached = undefined;
    }
    const own = isResumed ? this.#detached?.holdings : await this.detach(signal);
    if (own === 'unknown') throw new Error(`${data.path()} has no data`);
    if (own === undefined) await this.#readProgress('primary', signal);
    await this.#noteSystem(signal);
    await archive.prime(signal);
    this.#detached = this.#standbyPid = undefined;
    this.#needsCheckpoint = !isResumed;
    if (own === undefined) adoptPrimary(parts);
    else if (isResumed) await resumePrimary(parts, own, promotion.standbys, signal);
    else await promoteStandby(parts, own, promotion, signal);
    const { position } = await this.#readProgress('primary', signal);
    if (position === undefined) throw new Error('PostgreSQL has no position');
    const { history, system } = await this.#holdingAt(position, signal);
    this.#lineage = { history, system };
    this.#supervisor = new Supervisor(parts, position.timeline);
    data.state.update({ isStray: undefined });
    parts.regression.forget();
  }

  /** A major upgrade makes a new database system, to which the progress of the former one's archive does not apply. */
  async #noteSystem(signal: AbortSignal): Promise<void> {
    const { data } = this.#parts;
    const system = (await data.controlData(signal)).get('Database system identifier');
    const isOther = (data.state.current.system ?? system) !== system;
    data.state.update({ system, ...(isOther && { archive: undefined, timelineMax: undefined }) });
  }

  async demote({ isGraceful }: { readonly isGraceful: boolean }, signal: AbortSignal): Promise<void> {
    const { archive, builder, configurator, connections, data, server } = this.#parts;
    const { pid } = server;
    const { intent } = configurator;
    if (data.has('standby.signal')) await this.#noteFormerSlot(signal).catch(() => undefined);
    const isStandby =
      pid !== undefined && (intent?.role ?? 'standby') === 'standby' && (await this.#isStandby(pid, signal));
    if (isStandby && !(await this.#liveness.isHung(signal))) return;
    this.#supervisor = this.#lineage = undefined;
    archive.stop();
    const suspendArchive = (): void => {
      if (intent?.role === 'primary') configurator.apply({ ...intent, role: 'promoted' });
    };
    const isPrepared = pid !== undefined && isGraceful && !isStandby;
    const senders = isPrepared ? await prepareStop(connections, suspendArchive, signal) : undefined;
    connections.close();
    await server.stop(isPrepared, signal, senders);
    configurator.intend(configurator.asStandby);
    // A restored backup is not marked, because it is no primary, and the mark would override the recovery that an operator has prepared.
    if (builder.isIntact && server.pid === undefined && !data.has('recovery.signal')) this.#markAsStandby();
  }

  /**
   * Marks the stopped server, so that it comes up as a standby if something else starts it. A full disk must not make the demotion fail.
   */
  #markAsStandby(): void {
    const { context, data } = this.#parts;
    const wasPrimary = !['standby.signal', 'recovery.signal', 'backup_label'].some((name) => data.has(name));
    try {
      if (wasPrimary)
        data.state.update({ hasPrimarySlots: true, ...(data.state.current.role === 'standby' && { isStray: true }) });
      data.write('standby.signal', '');
      data.state.update({ role: 'standby' });
    } catch (error) {
      context.logger('warn', 'failed to mark the stopped server as a standby', {
        error: (error as Error).message,
      });
    }
  }

  async #isStandby(pid: number, signal: AbortSignal): Promise<boolean> {
    const { data } = this.#parts;
    if (!data.has('standby.signal') || data.has('promote')) return false;
    if (this.#standbyPid === pid) return true;
    const isStandby = (await data.controlData(signal)).get('Database cluster state') === 'in archive recovery';
    if (isStandby) this.#standbyPid = pid;
    return isStandby;
  }

  detach(signal: AbortSignal, onReceived?: (offset: bigint) => void): Promise<Holding | 'unknown'> {
    return this.#detach(true, signal, onReceived);
  }

  async #detach(
    isWithoutPrimary: boolean,
    signal: AbortSignal,
    onReceived?: (offset: bigint) => void,
  ): Promise<Holding | 'unknown'> {
    const { archive, builder, configurator, data, regression, server } = this.#parts;
    this.#supervisor = undefined;
    archive.stop();
    await this.#refusePendingRecovery(signal);
    if (!builder.isIntact) {
      await server.stop(false, signal);
      this.#detached = { holdings: 'unknown', pid: undefined };
    } else if (this.#detached?.pid === undefined || this.#detached.pid !== server.pid) {
      this.#detached = undefined;
      // A marker that an operator's restore has made void must not apply again once the server has started.
      builder.finish();
      regression.look();
      const stopped = await shutdownPosition(this.#parts, signal);
      const standby = configurator.asStandby;
      // A restored backup may be all that is left, and is then promoted with everything that the archive has.
      const readsArchive = data.has('backup_label') || (isWithoutPrimary && regression.hasLostData);
      configurator.apply({ ...standby, readsArchive });
      if (stopped === undefined) await this.#startStandby(signal);
      if (stopped === undefined && readsArchive) await exhaustArchive(this.#parts, signal);
      configurator.apply(standby);
      const holding = await this.#holdingAt(
        stopped ?? (await replayedPosition(this.#parts, signal, onReceived)),
        signal,
      );
      regression.look(holding.offset);
      const { hasLostData } = regression;
      this.#detached = { holdings: { ...holding, hasLostData, canResume: stopped !== undefined }, pid: server.pid };
    }
    return this.#detached.holdings;
  }

  async #refusePendingRecovery(signal: AbortSignal): Promise<void> {
    const reason = await whyRecoveryIsPending(this.#parts.data, signal);
    if (reason !== undefined) throw new Error(reason);
  }

  /**
   * Starts the standby. One that something else has started is restarted if it has a recovery target, because it may be about to stop
   * there.
   */
  async #startStandby(signal: AbortSignal): Promise<void> {
    const { connections, data, server } = this.#parts;
    const wasRunning = server.pid;
    await server.startStandby(signal);
    data.state.update({ role: 'standby' });
    if (wasRunning === undefined || wasRunning === this.#checkedPid) return;
    const targets = Object.entries(RECOVERY_TARGETS).map(([name, value]) => `current_setting('${name}') <> '${value}'`);
    if ((await connections.ask(`select ${targets.join(' or ')}`, signal)) === 't')
      await restartStandby(this.#parts, signal);
    this.#checkedPid = server.pid;
  }

  async rejoin(active: Upstream, signal: AbortSignal): Promise<void> {
    const { archive } = this.#parts;
    this.#joining = undefined;
    archive.stop();
    await this.#refusePendingRecovery(signal);
    this.#joining = await this.#rejoiner.rejoin(active, signal);
  }

  async reseed(active: Upstream, onProgress: (percent: number) => void, signal: AbortSignal): Promise<void> {
    this.#supervisor = this.#joining = this.#detached = undefined;
    this.#parts.archive.stop();
    await this.#rejoiner.reseed(active, onProgress, signal);
  }

  async restart(signal: AbortSignal): Promise<void> {
    const { archive, connections, server, settings } = this.#parts;
    // A server that is not running reads its settings when it follows the active.
    if (!server.isReady) return;
    const [error] = configurationErrors(await readConfiguration(connections, signal));
    if (error !== undefined) throw new Error(`it was left running, because ${error}`);
    this.#supervisor = this.#detached = undefined;
    archive.stop();
    await restartStandby(this.#parts, signal);
    if (settings.problem !== undefined) throw new Error(settings.problem);
  }

  /** Remembers the slot that the standby used before its adoption. This must run before the agent first replaces `primary_slot_name`. */
  async #noteFormerSlot(signal: AbortSignal): Promise<void> {
    const { builder, configurator, data } = this.#parts;
    if (configurator.intent !== undefined || data.state.current.role !== undefined || !builder.isIntact) return;
    const formerSlot = await data.configured('primary_slot_name', signal);
    if (formerSlot !== '' && !formerSlot.startsWith('corral_')) data.state.update({ formerSlot });
  }

  async follow(active: Upstream, signal: AbortSignal): Promise<void> {
    const { archive, builder, configurator, connections, context, data } = this.#parts;
    const { readsArchive = false, slot = '', timeline = active.timeline ?? 1 } = this.#joining ?? {};
    this.#detached = undefined;
    await this.#noteSystem(signal);
    await archive.prime(signal);
    archive.dismissWaiting();
    connections.writePassfile();
    // The list is cleared, because some versions reject the names of slots that the server does not have.
    const standbySlots = data.autoConf.has('synchronized_standby_slots') ? [] : undefined;
    const conninfo = connections.conninfo(addressOf(active), {
      application_name: context.id,
      passfile: data.sibling('pgpass'),
    });
    configurator.apply({
      ...configurator.asStandby,
      upstream: { conninfo, slot },
      readsArchive,
      standbySlots,
    });
    await this.#startStandby(signal);
    builder.finish();
    this.#supervisor = new Supervisor(this.#parts, timeline);
  }

  async inspect(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const { data, server } = this.#parts;
    const { pid } = server;
    if (this.#detached !== undefined && this.#detached.pid !== pid)
      throw new Error('PostgreSQL has stopped or restarted');
    if (pid === undefined && this.#detached !== undefined) return { isStreaming: false };
    if (pid === undefined) throw new Error('PostgreSQL is not running');
    if (!data.has('global', 'pg_control')) throw new Error(`${data.path()} has lost its files`);
    await this.#liveness.confirm(signal);
    try {
      return { ...(await this.#readProgress(role, signal)), ...this.#lineage };
    } catch (error) {
      // A primary that refuses the agent's login stays in place, because no standby would accept that login either, and the applications
      // are being served.
      if (role === 'primary' && (await this.#liveness.isTurnedAway(error, signal))) return {};
      throw this.#liveness.problem === undefined ? error : new Error(this.#liveness.problem, { cause: error });
    }
  }

  async #readProgress(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const { configurator, connections, data } = this.#parts;
    const { intent } = configurator;
    const progress = JSON.parse(await connections.ask(PROGRESS_QUERY, signal)) as Progress;
    const { isStandby, lsn, synchronousNames, timeline } = progress;
    if (isStandby !== (role === 'standby')) throw new Error(`PostgreSQL is not running as a ${role}`);
    // The answer may be older than a change of the standbys.
    const isUnprotected =
      intent?.standbys === configurator.intent?.standbys && configurator.guardCommits(synchronousNames);
    if (isUnprotected) this.#supervisor?.noteUnprotected();
    const replies = progress.senders.map(({ name, replyTime }): [string, string] => [name, replyTime ?? '']);
    const storageProblem = isStandby
      ? whyCannotStore([data.path('pg_wal'), data.path()], FREE_SEGMENTS_MIN * progress.segmentBytes)
      : undefined;
    if (timeline === null) return { isStreaming: false, storageProblem };
    return {
      storageProblem,
      receivedOffset: isStandby && progress.receivedLsn !== null ? parseLsn(progress.receivedLsn) : undefined,
      position: { timeline: Number.parseInt(timeline, 16), offset: parseLsn(lsn) },
      waiting: this.#waits.waitingIn(progress, intent?.standbys?.synchronousCount ?? 0),
      standbyReplies:
        !isUnprotected && configurator.isEnforcing(synchronousNames) ? Object.fromEntries(replies) : undefined,
    };
  }

  async setStandbys(wanted: Standbys, signal: AbortSignal): Promise<void> {
    const { configurator, connections, context } = this.#parts;
    // An adopted primary keeps the synchronous standbys that it has until the group has some.
    const keepsOwn = wanted.synchronousCount === 0 && context.synchronousCount > 0 && wanted.isAlone !== true;
    const standbys = keepsOwn ? undefined : wanted;
    const mustWait = standbys !== undefined && standbys.synchronousCount > 0;
    if (mustWait) this.#mayCommitAlone ||= (await connections.ask('show synchronous_standby_names', signal)) === '';
    configurator.apply({ ...configurator.intent, role: 'primary', standbys });
    if (standbys !== undefined) await configurator.confirm(standbys, signal);
    if (mustWait && this.#mayCommitAlone) {
      await connections.askOnce('checkpoint', signal);
      this.#mayCommitAlone = false;
    }
    if (!this.#needsCheckpoint) return;
    this.#needsCheckpoint = false;
    // Until its first checkpoint on the new timeline, this server could not be rewound after a crash.
    connections.askOnce('checkpoint', signal).catch(() => undefined);
  }

  async maintain(duty: Duty, signal: AbortSignal): Promise<Condition> {
    const { configurator, context, data, server, settings } = this.#parts;
    // The round writes files synchronously, so on a hung disk it would freeze the agent and cost it its session.
    await this.#disk.untilAnswered([data.path('pg_wal'), data.path()], signal);
    const [supervisor, intent] = [this.#supervisor, configurator.intent];
    if (supervisor === undefined || intent === undefined) throw new Error('PostgreSQL has no role yet');
    const { condition, intent: change, seen } = await supervisor.round(duty, intent, signal);
    configurator.repair(seen.settings);
    if (settings.write()) server.reload();
    configurator.apply({ ...intent, ...change });
    if (seen.isStandby && seen.settings['primary_conninfo'] !== intent.upstream?.conninfo) server.reload();
    if (seen.isPaused && (await needsHigherLimits(this.#parts, signal))) {
      context.logger('warn', 'restarting the standby with the higher limits of the primary', {});
      await restartStandby(this.#parts, signal);
    }
    return { ...condition, unready: this.#liveness.problem ?? condition.unready };
  }

  /** Stops the server, unless the agent has never changed it. */
  async close(): Promise<void> {
    const { archive, configurator, connections, server } = this.#parts;
    archive.stop();
    connections.close();
    if (configurator.intent !== undefined) await server.stop(true, AbortSignal.timeout(STOP_MS_MAX));
  }
}
