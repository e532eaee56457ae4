import type {
  Condition,
  Duty,
  Inspection,
  Lineage,
  Position,
  Promotion,
  Standbys,
  TimelineMemory,
  Upstream,
} from '@corral/failover';
import { chownSync, existsSync, mkdirSync } from 'node:fs';
import { addressOf } from '../../address.js';
import { divergedCopiesOf, type Driver, type DriverContext } from '../../driver.js';
import { enforce, type Finding } from '../../findings.js';
import { memoryInFile } from '../../timeline-memory.js';
import { waitFor } from '../../tools/processes.js';
import type { Tool } from '../../tools/run-tool.js';
import { ArchiveKeeper } from './archive-keeper.js';
import { raisedLimits } from './condition.js';
import { Connections, isTurnedAway, literal } from './connections.js';
import { DataBuilder } from './data-builder.js';
import { DataDirectory } from './data-directory.js';
import { needsHigherLimits, replayedPosition, restartStandby, shutdownPosition } from './detachment.js';
import { examine } from './examine.js';
import { prepareStop } from './handover.js';
import { Liveness } from './liveness.js';
import { observe } from './observation.js';
import type { PostgresOptions } from './options.js';
import { type Joining, Rejoiner } from './rejoin.js';
import { PostgresServer, type Senders } from './server.js';
import { assignmentsFor, type Intent, RECOVERY_TARGETS, SLOT_SYNC_VERSION, synchronousNames } from './settings.js';
import { slotsBeforeSubscribers } from './slot-rules.js';
import { Supervisor } from './supervisor.js';
import { dropTimelinesAbove, historyIn, laterTimelines, reserveBelow, timelinesIn } from './timelines.js';
import { parseLsn } from './wal.js';

const RELOAD_MS_MAX = 5000;
const STOP_MS_MAX = 60_000;

const INSPECT_QUERY = `
  select pg_is_in_recovery(),
    case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end,
    case when pg_is_in_recovery() then (select to_hex(received_tli) from pg_stat_wal_receiver where status = 'streaming')
      else substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) end,
    current_setting('synchronous_commit'), current_setting('synchronous_standby_names')`;

type Holding = Position & Lineage;

/** Runs PostgreSQL 13 or later with streaming replication and quorum commit. */
export class PostgresDriver implements Driver {
  readonly emergencyStop: Tool;
  readonly memory: TimelineMemory;
  readonly #context: DriverContext;
  readonly #data: DataDirectory;
  readonly #server: PostgresServer;
  readonly #connections: Connections;
  readonly #builder: DataBuilder;
  readonly #archive: ArchiveKeeper;
  readonly #liveness: Liveness;
  readonly #rejoiner: Rejoiner;
  /** Absent until the agent has first changed the server. */
  #intent: Intent | undefined;
  #supervisor: Supervisor | undefined;
  #joining: Joining | undefined;
  /** The postmaster that is known to be a standby, with no promotion under way. */
  #standbyPid: number | undefined;
  /** The postmaster that is known to have no recovery target. */
  #checkedPid: number | undefined;
  /** The standbys that the primary was seen to use. */
  #confirmed: Standbys | undefined;
  #needsCheckpoint = false;
  /** That of the primary. */
  #lineage: Lineage | undefined;
  /** The last result of `detach`, and the postmaster that gave it, if one was running. */
  #detached: { readonly holdings: Holding | 'unknown'; readonly pid: number | undefined } | undefined;

  /** @throws AgentSetupError */
  constructor(options: PostgresOptions, context: DriverContext) {
    this.#context = context;
    const data = (this.#data = new DataDirectory(options));
    const server = (this.#server = new PostgresServer(data));
    const connections = (this.#connections = new Connections(data));
    this.#builder = new DataBuilder(data, server, connections, context);
    this.#archive = new ArchiveKeeper(data, context.logger);
    this.#liveness = new Liveness(connections);
    this.#rejoiner = new Rejoiner({ ...this.#parts, detach: (signal) => this.detach(signal) });
    this.emergencyStop = data.tool('pg_ctl', 'stop', '-m', 'immediate', '-D', data.path());
    this.memory = memoryInFile(data.sibling('timeline'), data.owner);
  }

  get #parts(): Omit<ConstructorParameters<typeof Rejoiner>[0], 'detach'> {
    const [data, server, connections] = [this.#data, this.#server, this.#connections];
    return { data, server, connections, builder: this.#builder, archive: this.#archive, context: this.#context };
  }

  examine(): Promise<readonly Finding[]> {
    return examine(this.#parts).finally(() => this.#connections.close());
  }

  async check(): Promise<void> {
    const data = this.#data;
    enforce(await this.examine(), this.#context.logger);
    if (existsSync(data.path())) return;
    mkdirSync(data.path(), { mode: 0o700 });
    if (data.owner !== undefined) chownSync(data.path(), data.owner.uid, data.owner.gid);
  }

  divergedCopies(): readonly string[] {
    return divergedCopiesOf(this.#data.path());
  }

  async origin(signal: AbortSignal): Promise<'primary' | 'standby' | 'empty'> {
    if (!this.#builder.isIntact) return 'empty';
    const state = (await this.#data.controlData(signal)).get('Database cluster state');
    const isStandby = state === 'in archive recovery' || state === 'shut down in recovery';
    return isStandby || this.#data.has('backup_label') ? 'standby' : 'primary';
  }

  async adopt(signal: AbortSignal): Promise<Holding | undefined> {
    const server = this.#server;
    if (server.pid === undefined || this.#data.has('standby.signal') || (await this.origin(signal)) !== 'primary')
      return undefined;
    // It may be recovering from a crash.
    await waitFor(() => server.pid === undefined || server.isReady, signal);
    if (server.pid === undefined) return undefined;
    const { position } = await this.#look('primary', signal);
    this.#detached = undefined;
    return position && this.#holdingAt(position, signal);
  }

  async #holdingAt(position: Position, signal: AbortSignal): Promise<Holding> {
    const data = this.#data;
    const { isStray, timelineMax = 0 } = data.state.current;
    const system = (await data.controlData(signal)).get('Database system identifier');
    const { ends: history } = historyIn(data, position.timeline);
    return { ...position, system, history, isStray, timelineMax: Math.max(timelineMax, ...timelinesIn(data)) };
  }

  async promote(promotion: Promotion, signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const server = this.#server;
    const { isResumed, standbys } = promotion;
    const isAdoption = isResumed === true && this.#detached === undefined;
    if (isAdoption) await this.#look('primary', signal);
    else if (!this.#builder.isIntact) {
      await this.#builder.initialize(signal);
      this.#detached = undefined;
    }
    await this.#archive.prime(signal);
    if (isAdoption) this.#take({ role: 'promoted', standbys: undefined });
    else if (isResumed === true) await this.#resume(standbys, signal);
    else await this.#promoteStandby(promotion, signal);
    const { position } = await this.#look('primary', signal);
    if (position === undefined || server.pid === undefined) throw new Error('PostgreSQL has stopped');
    const { history, system } = await this.#holdingAt(position, signal);
    this.#lineage = { history, system };
    this.#supervisor = new Supervisor(this.#parts, position.timeline);
    data.state.update({ isStray: undefined });
  }

  /** Becomes responsible for the server as a primary. */
  #take(intent: Intent): void {
    this.#data.state.update({ role: 'primary', hasPrimarySlots: true });
    this.#detached = this.#standbyPid = undefined;
    // An adopted primary archives all the time.
    this.#apply(intent.standbys === undefined ? { ...intent, role: 'primary' } : intent);
  }

  async #resume(standbys: Standbys, signal: AbortSignal): Promise<void> {
    const answered = this.#detached?.holdings;
    const position = await shutdownPosition(this.#parts, signal);
    if (typeof answered !== 'object' || position?.offset !== answered.offset)
      throw new Error('PostgreSQL was started after it had reported its position');
    this.#take({ role: 'promoted', standbys });
    await this.#server.startPrimary(signal);
  }

  async #promoteStandby({ isPlanned, standbys, timeline }: Promotion, signal: AbortSignal): Promise<void> {
    const [data, server, connections] = [this.#data, this.#server, this.#connections];
    const own = await this.detach(signal);
    if (own === 'unknown') throw new Error(`${data.path()} has no data`);
    if (laterTimelines(data, own.timeline).length > 0) {
      // It would name a timeline that it has never reached as the parent of its own.
      await this.#stop(true, signal);
      dropTimelinesAbove(data, own.timeline);
    }
    await server.startStandby(signal);
    const seen = await observe(connections, signal);
    const copiesSlots = data.version >= SLOT_SYNC_VERSION && seen.settings['wal_level'] === 'logical';
    this.#take({
      role: 'promoted',
      standbys,
      standbySlots: copiesSlots ? slotsBeforeSubscribers(seen, standbys, []) : undefined,
    });
    await this.#confirmStandbys(standbys, signal);
    reserveBelow(data, timeline, own.timeline);
    this.#needsCheckpoint = true;
    await connections.ask('select case when pg_is_in_recovery() then pg_promote(false) end', signal);
    await waitFor(async () => (await connections.ask('select pg_is_in_recovery()', signal)) === 'f', signal);
    // Only a primary may start with lower limits than the WAL has recorded.
    if (isPlanned !== true || raisedLimits(seen).length === 0) return;
    await this.#stop(true, signal);
    await server.startPrimary(signal);
  }

  async demote({ isGraceful }: { readonly isGraceful: boolean }, signal: AbortSignal): Promise<void> {
    const [data, server, connections] = [this.#data, this.#server, this.#connections];
    const { pid } = server;
    if (data.has('standby.signal')) await this.#noteFormerSlot(signal).catch(() => undefined);
    const wasPrimary = this.#intent !== undefined && this.#intent.role !== 'standby';
    if (
      pid !== undefined &&
      !wasPrimary &&
      (await this.#isStandby(pid, signal)) &&
      !(await this.#liveness.isHung(signal))
    )
      return;
    const intent = this.#intent;
    this.#supervisor = this.#lineage = undefined;
    this.#archive.stop();
    const suspendArchive = (): void =>
      void (intent?.role === 'primary' && this.#apply({ ...intent, role: 'promoted' }));
    const senders =
      pid !== undefined && isGraceful ? await prepareStop(connections, suspendArchive, signal) : undefined;
    await this.#stop(isGraceful, signal, senders);
    this.#intent = { role: 'standby', standbys: this.#anyStandby };
    if (this.#builder.isIntact && server.pid === undefined) this.#markAsStandby();
  }

  /** If something else starts the server, it comes up as a standby. A full disk must not make the demotion fail. */
  #markAsStandby(): void {
    const data = this.#data;
    const wasPrimary = !['standby.signal', 'recovery.signal', 'backup_label'].some((name) => data.has(name));
    try {
      if (wasPrimary)
        data.state.update({ hasPrimarySlots: true, ...(data.state.current.role === 'standby' && { isStray: true }) });
      data.write('standby.signal', '');
      data.state.update({ role: 'standby' });
    } catch (error) {
      this.#context.logger('warn', 'failed to mark the stopped server as a standby', {
        error: (error as Error).message,
      });
    }
  }

  async #stop(isGraceful: boolean, signal: AbortSignal, senders?: Senders): Promise<void> {
    this.#connections.close();
    await this.#server.stop(isGraceful, signal, senders);
  }

  async #isStandby(pid: number, signal: AbortSignal): Promise<boolean> {
    const data = this.#data;
    if (!data.has('standby.signal') || data.has('promote')) return false;
    if (this.#standbyPid === pid) return true;
    const isStandby = (await data.controlData(signal)).get('Database cluster state') === 'in archive recovery';
    if (isStandby) this.#standbyPid = pid;
    return isStandby;
  }

  /** A standby names synchronous standbys too, so that one that is promoted by hand acknowledges nothing. */
  get #anyStandby(): Standbys {
    return { synchronousCount: this.#context.synchronousCount, acknowledging: [] };
  }

  async detach(signal: AbortSignal): Promise<Holding | 'unknown'> {
    const [data, server] = [this.#data, this.#server];
    this.#supervisor = undefined;
    this.#archive.stop();
    if (!this.#builder.isIntact) {
      await this.#stop(false, signal);
      this.#detached = { holdings: 'unknown', pid: undefined };
    } else if (this.#detached?.pid === undefined || this.#detached.pid !== server.pid) {
      this.#detached = undefined;
      const stopped = await shutdownPosition(this.#parts, signal);
      const standby = { role: 'standby', standbys: this.#anyStandby } as const;
      // A restored backup may need the archive to become consistent.
      this.#apply({ ...standby, readsArchive: data.has('backup_label') });
      if (stopped === undefined) await this.#startStandby(signal);
      this.#apply(standby);
      const holding = await this.#holdingAt(stopped ?? (await replayedPosition(this.#parts, signal)), signal);
      this.#detached = { holdings: { ...holding, canResume: stopped !== undefined }, pid: server.pid };
    }
    return this.#detached.holdings;
  }

  /** A standby that something else has started may be about to stop at an old recovery target. */
  async #startStandby(signal: AbortSignal): Promise<void> {
    const wasRunning = this.#server.pid;
    await this.#server.startStandby(signal);
    this.#data.state.update({ role: 'standby' });
    if (wasRunning === undefined || wasRunning === this.#checkedPid) return;
    const targets = Object.entries(RECOVERY_TARGETS).map(([name, value]) => `current_setting('${name}') <> '${value}'`);
    if ((await this.#connections.ask(`select ${targets.join(' or ')}`, signal)) === 't')
      await restartStandby(this.#parts, signal);
    this.#checkedPid = this.#server.pid;
  }

  async rejoin(active: Upstream, signal: AbortSignal): Promise<void> {
    this.#joining = undefined;
    this.#archive.stop();
    this.#joining = await this.#rejoiner.rejoin(active, signal);
  }

  /** Must run before the agent first replaces `primary_slot_name`. */
  async #noteFormerSlot(signal: AbortSignal): Promise<void> {
    const data = this.#data;
    if (this.#intent !== undefined || data.state.current.role !== undefined || !this.#builder.isIntact) return;
    const formerSlot = await data.configured('primary_slot_name', signal);
    if (formerSlot !== '' && !formerSlot.startsWith('corral_')) data.state.update({ formerSlot });
  }

  async follow(active: Upstream, signal: AbortSignal): Promise<void> {
    const [data, connections] = [this.#data, this.#connections];
    const { readsArchive = false, slot = '', timeline = active.timeline ?? 1 } = this.#joining ?? {};
    this.#detached = undefined;
    await this.#archive.prime(signal);
    this.#archive.dismissWaiting();
    connections.writePassfile();
    // Some versions reject the names of slots that it no longer has.
    const standbySlots = data.autoConf.has('synchronized_standby_slots') ? [] : undefined;
    const conninfo = connections.conninfo(addressOf(active), {
      application_name: this.#context.id,
      passfile: data.sibling('pgpass'),
    });
    this.#apply({
      role: 'standby',
      standbys: this.#anyStandby,
      upstream: { conninfo, slot },
      readsArchive,
      standbySlots,
    });
    await this.#startStandby(signal);
    this.#builder.finish();
    this.#supervisor = new Supervisor(this.#parts, timeline);
  }

  async inspect(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const { pid } = this.#server;
    if (this.#detached !== undefined && this.#detached.pid !== pid)
      throw new Error('PostgreSQL has stopped or restarted');
    if (pid === undefined && this.#detached !== undefined) return { isStreaming: false };
    if (pid === undefined) throw new Error('PostgreSQL is not running');
    if (!this.#data.has('global', 'pg_control')) throw new Error(`${this.#data.path()} has lost its files`);
    await this.#liveness.confirm(signal);
    try {
      return { ...(await this.#look(role, signal)), ...this.#lineage };
    } catch (error) {
      // No standby would accept the agent's login either, and the applications are being served.
      if (role === 'primary' && isTurnedAway(error)) return {};
      throw error;
    }
  }

  async #look(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const intent = this.#intent;
    const [inRecovery, lsn, timeline, commit = '', ...names] = await this.#connections.row(INSPECT_QUERY, signal);
    if ((inRecovery === 't') !== (role === 'standby')) throw new Error(`PostgreSQL is not running as a ${role}`);
    if (intent === this.#intent && intent?.role === 'primary') this.#guardCommits(intent, commit, names.join('|'));
    if (timeline === undefined || timeline === '') return { isStreaming: false };
    return { position: { timeline: Number.parseInt(timeline, 16), offset: parseLsn(lsn) } };
  }

  /** Runs at each inspection, because every moment without synchronous standbys can lose writes. */
  #guardCommits(intent: Intent, commit: string, names: string): void {
    const { standbys } = intent;
    if (standbys === undefined || standbys.synchronousCount === 0) return;
    const repairs = this.#supervisor?.repairsFor({ synchronous_commit: commit }) ?? {};
    const isWrong =
      Object.keys(repairs).length > 0 || (this.#confirmed === standbys && names !== synchronousNames(standbys));
    if (isWrong) this.#supervisor?.noteUnprotected();
    try {
      this.#repair(repairs);
      if (isWrong) this.#server.reload();
    } catch {
      // `maintain` reports what remains wrong.
    }
  }

  async setStandbys(wanted: Standbys, signal: AbortSignal): Promise<void> {
    const connections = this.#connections;
    // An adopted primary keeps the synchronous standbys that it has until the group has some.
    const standbys = wanted.synchronousCount === 0 && this.#context.synchronousCount > 0 ? undefined : wanted;
    this.#apply({ ...this.#intent, role: 'primary', standbys });
    if (standbys !== undefined) await this.#confirmStandbys(standbys, signal);
    if (!this.#needsCheckpoint) return;
    this.#needsCheckpoint = false;
    // Until its first checkpoint on the new timeline, this server could not be rewound after a crash.
    connections.askOnce('checkpoint', signal).catch(() => undefined);
  }

  /** Each process reads the setting on its own, and an error elsewhere in the files makes all of them ignore it. */
  async #confirmStandbys(standbys: Standbys, signal: AbortSignal): Promise<void> {
    const names = standbys.acknowledging.map(literal).join(', ');
    const sql = `select current_setting('synchronous_standby_names') = ${literal(synchronousNames(standbys))}
      and not exists (select from pg_stat_replication where sync_priority > 0 and application_name <> all (array[${names}]::text[]))`;
    if (!(await waitFor(async () => (await this.#connections.ask(sql, signal)) === 't', signal, RELOAD_MS_MAX)))
      throw new Error('PostgreSQL does not apply synchronous_standby_names; look for an error in its configuration');
    this.#confirmed = standbys;
  }

  async maintain(duty: Duty, signal: AbortSignal): Promise<Condition> {
    const [supervisor, intent] = [this.#supervisor, this.#intent];
    if (supervisor === undefined || intent === undefined) throw new Error('PostgreSQL has no role yet');
    const { condition, intent: change, seen } = await supervisor.round(duty, intent, signal);
    this.#repair(supervisor.repairsFor(seen.settings));
    this.#apply({ ...intent, ...change });
    if (seen.isStandby && seen.settings['primary_conninfo'] !== intent.upstream?.conninfo) this.#server.reload();
    if (seen.isPaused && (await needsHigherLimits(this.#parts, signal))) {
      this.#context.logger('warn', 'restarting the standby with the higher limits of the primary', {});
      await restartStandby(this.#parts, signal);
    }
    return { ...condition, unready: this.#liveness.problem ?? condition.unready };
  }

  /** Puts back what an administrator has changed. */
  #repair(repairs: Readonly<Record<string, string>>): void {
    const data = this.#data;
    const before = data.autoConf;
    const isRepaired = data.assign(repairs);
    if (!(this.#intent !== undefined && this.#apply(this.#intent)) && !isRepaired) return;
    const settings = [...data.autoConf].flatMap(([name, value]) => (before.get(name) === value ? [] : name));
    this.#context.logger('warn', 'restored settings that something else had changed', { settings: settings.join(',') });
    this.#server.reload();
  }

  /** Returns whether the file has changed. */
  #apply(intent: Intent): boolean {
    const data = this.#data;
    const { local, settings } = data.options;
    this.#intent = intent;
    const isChanged = data.assign(
      assignmentsFor(intent, { settings, port: local.port, present: data.autoConf, version: data.version }),
    );
    if (isChanged) this.#server.reload();
    return isChanged;
  }

  /** A server that the agent has never changed keeps running. */
  async close(): Promise<void> {
    this.#archive.stop();
    if (this.#intent !== undefined) await this.#stop(true, AbortSignal.timeout(STOP_MS_MAX));
    this.#connections.close();
  }
}
