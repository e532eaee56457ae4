import type { Condition, Duty, Peer } from '@corral/failover';
import { encodeRecord } from '@corral/primitives';
import { addressOf } from '@corral/run';
import { readdirSync, statfsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { limitAfterLookup } from '../../tools/after-lookup.js';
import type { ArchiveCommands } from './archive/archive-keeper.js';
import { isInArchive } from './archive/archive-tools.js';
import * as judge from './checks/condition.js';
import { type Configuration, type Observation, observe, readConfiguration } from './checks/observation.js';
import type { Parts } from './parts.js';
import { type Notes, readNotes } from './replication/notes.js';
import { isStandbySlot, isSubscriberSlot, SlotKeeper, slotsBeforeSubscribers } from './replication/slot-keeper.js';
import { historyIn } from './replication/timelines.js';
import { historyName, SEGMENT_NAME, segmentOf, segmentStart } from './replication/wal.js';
import { type Connections, literal } from './server/connections.js';
import { ownValueOf } from './settings/auto-conf.js';
import { comparedOf, differenceWarning } from './settings/setting-differences.js';
import { type Intent, SLOT_SYNC_VERSION } from './settings/settings.js';

const CONFIGURATION_INTERVAL_MS = 3000;
const ARCHIVE_PROBE_INTERVAL_MS = 60_000;

/** What one round has found, and how the server's settings should change because of it. */
export interface Round {
  readonly seen: Observation;
  readonly condition: Condition;
  readonly intent: Partial<Intent>;
}

interface RoundInputs {
  readonly seen: Observation;
  readonly configuration: Configuration;
  readonly commands: ArchiveCommands;
  readonly freeBytes: number;
  readonly peerProblems: readonly string[];
}

/** Maintains the slots, the archive and the safeguards of a server, for as long as the server has one role on one timeline. */
export class Supervisor {
  readonly #parts: Parts;
  readonly #timeline: number;
  readonly #slots: SlotKeeper;
  readonly #peers: PeerProbes;
  #configuration: { readonly value: Configuration; readonly atMs: number } | undefined;
  #archiveProbeAtMs = 0;
  #laterInArchive: number | undefined;
  /** Commits up to here may have been acknowledged without a standby. */
  #unprotectedLsn: bigint | 'now' | undefined;

  constructor(parts: Parts, timeline: number) {
    this.#parts = parts;
    this.#timeline = timeline;
    this.#slots = new SlotKeeper(parts.connections, parts.data.options, parts.context.logger);
    this.#peers = new PeerProbes(parts.connections);
  }

  /** Called when the primary was found without its synchronous standbys. */
  noteUnprotected(): void {
    this.#unprotectedLsn = 'now';
  }

  async round(duty: Duty, intent: Intent, signal: AbortSignal): Promise<Round> {
    const { archive, connections, data } = this.#parts;
    const peerProblems = await this.#peers.problems(duty.peers, signal);
    const session = await observe(connections, signal);
    if (session.isStandby !== (duty.role === 'standby')) throw new Error(`PostgreSQL is not running as a ${duty.role}`);
    if (performance.now() - (this.#configuration?.atMs ?? -Infinity) >= CONFIGURATION_INTERVAL_MS)
      this.#configuration = { value: await readConfiguration(connections, signal), atMs: performance.now() };
    const configuration = this.#configuration!.value;
    const present = data.autoConf;
    // The value comes from the files, because the agent's session may have the value of its role or database.
    const commit = present.get('synchronous_commit') ?? configuration.inFiles['synchronous_commit'] ?? 'on';
    const seen = { ...session, settings: { ...session.settings, synchronous_commit: commit } };
    const own = (name: string): string => ownValueOf(present, name) ?? configuration.inFiles[name] ?? '';
    const commands = {
      archive: own('archive_command'),
      library: own('archive_library'),
      restore: own('restore_command'),
    };
    const freeBytes = Math.min(
      ...[data.path(), data.path('pg_wal')].map((path) => statfsSync(path)).map(({ bavail, bsize }) => bavail * bsize),
    );
    const full = judge.whyDiskIsFull(freeBytes, seen);
    const look = { seen, configuration, commands, freeBytes, peerProblems };
    let round: Omit<Round, 'seen'>;
    try {
      connections.writePassfile();
      this.#parts.regression.note(seen);
      round = seen.isStandby
        ? await this.#asStandby(look, duty, intent, signal)
        : await this.#asPrimary(look, duty, intent, signal);
    } catch (error) {
      throw full === undefined ? error : new Error(full, { cause: error });
    }
    const warnings = [
      ...(round.condition.warnings ?? []),
      ...judge.restartWarnings(seen),
      ...[this.#parts.settings.problem ?? []].flat(),
      ...archive.warnings,
      ...connections.warnings,
    ];
    const { timelineMax } = data.state.current;
    return {
      ...round,
      seen,
      condition: { ...round.condition, timelineMax, warnings: warnings.length > 0 ? warnings : undefined },
    };
  }

  async #asPrimary(
    look: RoundInputs,
    { peers }: Duty,
    { standbys }: Intent,
    signal: AbortSignal,
  ): Promise<Omit<Round, 'seen'>> {
    const { archive, connections, context, data } = this.#parts;
    const { commands, configuration, freeBytes, peerProblems, seen } = look;
    const slots = this.#slots;
    const progress = archive.step(seen, historyIn(data, this.#timeline), commands);
    const keptSegment = await slots.tendStandbySlots(seen, freeBytes, signal);
    const kept = slots.awaits(peers, seen) ? 0 : Math.min(keptSegment, progress?.to ?? Infinity);
    const hasSlot = await slots.keepFrom(kept, seen, freeBytes, signal);
    const copiesSlots = data.version >= SLOT_SYNC_VERSION && seen.settings['wal_level'] === 'logical';
    const subscribers = copiesSlots ? seen.slots.filter(isSubscriberSlot) : [];
    if (copiesSlots) slots.enableFailover(seen);
    // This call writes a snapshot record. A standby completes its copy of a slot only after the subscriber has passed such a record.
    if (subscribers.length > 0 && peers.some(({ isReady, isServing }) => isServing && !isReady))
      await connections.ask('select pg_log_standby_snapshot()', signal);
    this.#probeArchive(commands);
    const timelineMax = Math.max(data.state.current.timelineMax ?? 0, this.#timeline, this.#laterInArchive ?? 0);
    data.state.update({ timelineMax });
    const notes: Notes = {
      archive: progress,
      keptSegment,
      timelineMax,
      logicalSlots: subscribers.map((slot) => slot.slot_name),
      clientRulesHash: configuration.clientRulesHash,
      settingHashes: comparedOf(configuration.settingHashes),
    };
    const warnings = [
      judge.whyDiskIsFull(freeBytes, seen),
      progress &&
        seen.archiveFailure &&
        `archive_command fails for ${seen.archiveFailure}; the members keep the WAL meanwhile, the standbys up to slotSizeMaxMb`,
      this.#laterInArchive &&
        `the archive has timeline ${this.#laterInArchive}, which is not the group's; restores require recovery_target_timeline = ${this.#timeline} until the next switchover`,
      hasSlot ? undefined : NO_SLOT_LEFT,
      standbys === undefined ? judge.whyOwnStandbysBlock(seen) : undefined,
      ...peerProblems,
      ...judge.configurationErrors(configuration),
      ...judge.asynchronousWarnings(configuration, context.synchronousCount),
      ...judge.foreignSlotWarnings(seen, data.version),
    ].filter((warning) => typeof warning === 'string');
    const condition = {
      warnings,
      notes: encodeRecord(notes),
      acknowledgingCount: judge.acknowledgingSenders(seen).length,
      notSynchronous: this.#whyNotSynchronous(seen, standbys),
    };
    return { condition, intent: copiesSlots ? { standbySlots: slotsBeforeSubscribers(seen, standbys, peers) } : {} };
  }

  #whyNotSynchronous(seen: Observation, standbys: Intent['standbys']): string | undefined {
    const problem = judge.whyNotSynchronous(seen, standbys);
    if (problem !== undefined) this.#unprotectedLsn = 'now';
    else if (this.#unprotectedLsn === 'now') this.#unprotectedLsn = seen.lsn;
    if (typeof this.#unprotectedLsn !== 'bigint') return problem;
    if (judge.haveFlushed(seen, this.#unprotectedLsn, standbys?.synchronousCount ?? 0))
      return (this.#unprotectedLsn = undefined);
    return 'some commits were acknowledged while synchronous replication was switched off, and have not reached a standby yet';
  }

  /**
   * Looks for later timelines in the archive, because the next promotion must not take a number that something else, such as a test of a
   * restore, has used there.
   */
  #probeArchive({ restore }: ArchiveCommands): void {
    if (restore === '' || performance.now() < this.#archiveProbeAtMs) return;
    this.#archiveProbeAtMs = Infinity;
    void (async () => {
      let latest = this.#timeline;
      while (await isInArchive(this.#parts.data, restore, historyName(latest + 1))) latest += 1;
      this.#laterInArchive = latest > this.#timeline ? latest : undefined;
      this.#archiveProbeAtMs = performance.now() + ARCHIVE_PROBE_INTERVAL_MS;
    })();
  }

  async #asStandby(look: RoundInputs, duty: Duty, intent: Intent, signal: AbortSignal): Promise<Omit<Round, 'seen'>> {
    const { archive, context, data } = this.#parts;
    const { commands, configuration, freeBytes, peerProblems, seen } = look;
    const notes = readNotes(duty.activeNotes);
    const progress = archive.step(seen, historyIn(data, this.#timeline), commands, notes?.archive);
    // The archive's progress counts only if the primary archives too, because the WAL would otherwise never be released.
    const kept = Math.min(
      notes?.keptSegment ?? Infinity,
      (notes === undefined || notes.archive ? progress?.to : undefined) ?? Infinity,
    );
    const hasSlot = await this.#slots.keepFrom(kept, seen, freeBytes, signal);
    for (const slot of seen.slots) {
      const isInTheWay = slot.synced === false && notes?.logicalSlots.includes(slot.slot_name) === true;
      if (isInTheWay || isStandbySlot(slot))
        await this.#slots.drop(slot, 'it is left from the time as a primary', signal);
    }
    if (seen.isStreaming && intent.upstream !== undefined) await this.#dropFormerSlot(intent.upstream, signal);
    data.state.update({ timelineMax: Math.max(data.state.current.timelineMax ?? 0, notes?.timelineMax ?? 0) });
    const [unready] = [
      judge.whyDiskIsFull(freeBytes, seen),
      ...judge.unsafeSettings(seen, context.synchronousCount),
      ...judge.configurationErrors(configuration),
      ...peerProblems,
      judge.whySlotsAreMissing(seen, notes),
      judge.whyArchiveIsAtRisk(seen, notes, this.#slots.boundOf(freeBytes)),
      judge.whyArchiveWouldHaveGap(seen, notes, () => this.#oldestSegment(seen)),
      this.#parts.regression.hasLostData ? 'it was restored from an older copy, and has not caught up yet' : undefined,
    ].filter((reason) => reason !== undefined);
    const warnings = [
      seen.isPaused && 'its replay is paused; a failover resumes it',
      notes?.archive !== undefined &&
        (progress === undefined || commands.archive + commands.library === '') &&
        'it would not archive WAL as a primary; set archive_mode and archive_command as on the primary',
      notes !== undefined &&
        notes.clientRulesHash !== configuration.clientRulesHash &&
        "its client rules in pg_hba.conf differ from the primary's, so it may refuse applications after a failover; make them equal, and reload PostgreSQL",
      !hasSlot && NO_SLOT_LEFT,
      ...judge.unusedSlotWarnings(seen),
      differenceWarning(configuration.settingHashes, notes?.settingHashes),
      intent.upstream?.slot === '' && 'it replicates without a slot; raise max_replication_slots on the primary',
    ].filter((warning) => typeof warning === 'string');
    const copiesLogicalSlots = (notes?.logicalSlots.length ?? 0) > 0 && seen.settings['wal_level'] === 'logical';
    return {
      condition: { unready, warnings },
      intent: { copiesLogicalSlots, ...(seen.isStreaming && { readsArchive: false }) },
    };
  }

  #oldestSegment({ segmentBytes }: Observation): number {
    const names = readdirSync(this.#parts.data.path('pg_wal')).filter((name) => SEGMENT_NAME.test(name));
    return names.reduce(
      (oldest, name) => Math.min(oldest, segmentOf(segmentStart(name, segmentBytes), segmentBytes)),
      Infinity,
    );
  }

  /** Drops the slot that the standby used before its adoption, which would otherwise keep WAL on the primary forever. */
  async #dropFormerSlot({ conninfo, slot }: NonNullable<Intent['upstream']>, signal: AbortSignal): Promise<void> {
    const { connections, context, data } = this.#parts;
    const { formerSlot } = data.state.current;
    if (formerSlot === undefined || slot === '') return;
    const own = `from pg_replication_slots where slot_name = ${literal(formerSlot)} and slot_type = 'physical'`;
    const statements = [`select pg_drop_replication_slot(slot_name) ${own} and not active`, `select count(*) ${own}`];
    if ((await connections.askMember(conninfo, statements, signal).catch(() => '')) !== '0') return;
    data.state.update({ formerSlot: undefined });
    context.logger('info', "replaced the standby's slot on the primary", { former: formerSlot, slot });
  }
}

const NO_SLOT_LEFT =
  'it has no free slot to keep WAL for the other members and the archive; raise max_replication_slots';

const INTERVAL_MS = { reachable: 15_000, failing: 2000 };
const PROBE_MS_MAX = 5000;
const FIRST_WAIT_MS = 2000;

interface Probe {
  problem: string | undefined;
  failures: number;
  /** Infinite while one runs. */
  dueAtMs: number;
}

/** Logs in to the other members as a standby would after a failover: `pg_hba.conf` on a standby matters only once it is promoted. */
export class PeerProbes {
  readonly #connections: Connections;
  #probes = new Map<string, Probe>();

  constructor(connections: Connections) {
    this.#connections = connections;
  }

  /** The latest results. It waits briefly for the first one of each member. */
  async problems(peers: readonly Peer[], signal: AbortSignal): Promise<string[]> {
    const serving = peers.filter(({ address, isServing }) => isServing && address !== undefined);
    const firsts: Promise<void>[] = [];
    const probes = serving.map((peer): [string, Probe] => {
      const known = this.#probes.get(peer.id);
      const probe = known ?? { problem: `${peer.id} has not answered a login yet`, failures: 1, dueAtMs: 0 };
      const running = performance.now() >= probe.dueAtMs ? this.#run(peer, probe) : undefined;
      if (known === undefined && running !== undefined) firsts.push(running);
      return [peer.id, probe];
    });
    this.#probes = new Map(probes);
    if (firsts.length > 0)
      await Promise.race([Promise.all(firsts), delay(FIRST_WAIT_MS, undefined, { signal, ref: false })]);
    return probes.flatMap(([, { problem }]) => problem ?? []);
  }

  async #run(peer: Peer, probe: Probe): Promise<void> {
    const connections = this.#connections;
    probe.dueAtMs = Infinity;
    try {
      const address = addressOf(peer);
      const limited = (ask: (limit: AbortSignal) => Promise<string>): Promise<string> =>
        limitAfterLookup(address, { timeoutMs: PROBE_MS_MAX }, ask);
      // A standby joins a primary whose connections are all taken, so the probe must not fail on one.
      await limited((limit) => connections.askPrimary(connections.conninfo(address), ['select'], limit));
      const replication = connections.conninfo(address, { replication: 'true' });
      await limited((limit) => connections.askMember(replication, ['IDENTIFY_SYSTEM'], limit));
      Object.assign(probe, { problem: undefined, failures: 0 });
    } catch (error) {
      probe.failures += 1;
      // A member that is just restarting says so itself.
      if (probe.failures > 1) probe.problem = `it could not replicate from ${peer.id}: ${(error as Error).message}`;
    }
    probe.dueAtMs = performance.now() + INTERVAL_MS[probe.failures === 0 ? 'reachable' : 'failing'];
  }
}
