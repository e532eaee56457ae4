/** Brings a server's data into a state from which the primary's WAL continues. */
import type { Lineage, Position, Upstream } from '@corral/failover';
import { readdirSync, rmSync } from 'node:fs';
import { isInArchive } from '../archive/archive-tools.js';
import { readConfiguration } from '../checks/observation.js';
import type { Parts } from '../parts.js';
import { KEEPING_SLOT, slotOf } from '../replication/slot-keeper.js';
import { contactSource, type Source } from '../replication/source.js';
import { adoptHistory, dropTimelinesAbove, historyIn, laterTimelines } from '../replication/timelines.js';
import { type Ancestry, ancestryOf, historyName, parseLsn, segmentsFrom } from '../replication/wal.js';
import { isDenied } from '../server/connections.js';
import { ownValueOf } from '../settings/auto-conf.js';

interface RejoinParts extends Parts {
  readonly detach: (signal: AbortSignal) => Promise<(Position & Lineage) | 'unknown'>;
}

/** The settings with which the standby has to follow the primary. */
export interface Joining {
  readonly timeline: number;
  readonly slot: string;
  readonly readsArchive: boolean;
}

const RECEIVER_QUERY = `
  select (select received_tli from pg_stat_wal_receiver where status = 'streaming'), pg_last_wal_replay_lsn()`;

/**
 * A standby gives up on the archive after this many rounds without progress. It rejoins every 10 s while it receives nothing, and a short
 * outage of the archive must not cost a new copy.
 */
const ARCHIVE_ROUNDS_MAX = 6;
const DENIED = 'denied';

export class Rejoiner {
  readonly #parts: RejoinParts;
  /** Where the last attempt to catch up from the archive began. */
  #archiveTriedAt: bigint | undefined;
  #idleRounds = 0;

  constructor(parts: RejoinParts) {
    this.#parts = parts;
  }

  async rejoin(active: Upstream, signal: AbortSignal): Promise<Joining> {
    const { builder, connections, context, data, regression, server } = this.#parts;
    const system = builder.isIntact ? (await data.controlData(signal)).get('Database system identifier') : undefined;
    const isRunning = server.isReady && builder.isIntact;
    const asked = isRunning ? connections.row(RECEIVER_QUERY, signal) : Promise.resolve([]);
    const [received, replayed] = await asked.catch((error: unknown) => this.#allowDenial(error, [DENIED]));
    const isStreaming = received !== undefined && received !== '';
    const contact = (): Promise<Source> =>
      contactSource(connections, active, { isStreaming, system, slot: slotOf(context.id) }, signal);
    const source = await contact();
    if (system !== undefined && system !== source.system)
      throw new Error(
        `${data.path()} belongs to another database system than ${active.id}. If that is the right data, stop all agents, delete the group, ` +
          'empty the other servers and start this agent first; otherwise move it away to get a copy',
      );
    regression.aimAt(source.offset);
    if (builder.isIntact && active.isKnown && !isStreaming) regression.suspectIfUnrecorded();
    if (builder.isIntact) regression.look(isStreaming && received !== DENIED ? parseLsn(replayed) : undefined);
    const joining = (readsArchive: boolean): Joining => ({
      timeline: source.timeline,
      slot: source.slot,
      readsArchive,
    });
    if (received === DENIED) return joining(await this.#followBlindly(source, signal));
    if (isStreaming && Number(received) === source.timeline && data.state.current.isStray !== true) {
      // A standby that already streams is not disturbed, so that neither its queries nor the primary's commits notice.
      const own = { ...historyIn(data, source.timeline), offset: parseLsn(replayed) };
      if (!ancestryOf(own, source).isDiverged) return joining(false);
    }
    if (
      isRunning &&
      this.#archiveTriedAt !== undefined &&
      parseLsn(replayed) > this.#archiveTriedAt &&
      parseLsn(replayed) < source.oldestLsn
    ) {
      this.#archiveTriedAt = parseLsn(replayed);
      return joining(true);
    }
    if (builder.isIntact && data.has('backup_label') && !server.isReady) this.#acceptBackup(active, source);
    const { marker } = builder;
    if (marker?.stage === 'recovering' && marker.timeline === source.timeline)
      return joining(marker.readsArchive === true);
    // Only an operator's backup has `readsArchive`. Such a backup ends before the failover, so the next primary continues it too.
    if (
      marker?.stage === 'recovering' &&
      marker.readsArchive !== undefined &&
      source.ends.some(({ timeline }) => timeline === marker.timeline)
    ) {
      adoptHistory(data, source.timeline, source.historyText);
      builder.mark({ ...marker, timeline: source.timeline, readsArchive: true });
      return joining(true);
    }
    return joining(await this.#reconcile(active, source, contact, signal));
  }

  /** Replaces the data with a new copy, whatever state it is in. WAL that the archive may still need is saved first. */
  async reseed(active: Upstream, onProgress: (percent: number) => void, signal: AbortSignal): Promise<void> {
    const { archive, builder, connections, context, data } = this.#parts;
    const source = await contactSource(
      connections,
      active,
      { isStreaming: false, system: undefined, slot: slotOf(context.id) },
      signal,
    );
    if (builder.isIntact && data.state.current.system === source.system)
      await archive.rescue(source, source.offset, signal);
    await builder.clone(source, signal, onProgress);
  }

  /** @throws the error, unless it is a denied login at a server that has only been a standby */
  #allowDenial<const T>(error: unknown, result: T): T {
    const { hasPrimarySlots, isStray } = this.#parts.data.state.current;
    if (!isDenied(error) || hasPrimarySlots === true || isStray === true) throw error;
    return result;
  }

  /**
   * A standby with an old password learns the new one only by replaying, so it follows without telling its position. PostgreSQL itself refuses to
   * replay beyond a branch point. Resolves with whether it has to read the archive.
   */
  async #followBlindly(source: Source, signal: AbortSignal): Promise<boolean> {
    const { data, server } = this.#parts;
    // The standby's replay may have paused at a higher limit of the primary before it reached the new password.
    if (await server.lacksLimits(signal)) await server.stop(true, signal);
    return parseLsn((await data.controlData(signal)).get("Latest checkpoint's REDO location")) < source.oldestLsn;
  }

  /** Resolves with whether the standby has to read the archive. */
  async #reconcile(
    active: Upstream,
    source: Source,
    contact: () => Promise<Source>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { archive, builder, detach } = this.#parts;
    const own = await detach(signal).catch((error: unknown) => this.#allowDenial(error, DENIED));
    if (own === DENIED) return this.#followBlindly(source, signal);
    if (own === 'unknown') {
      // An incomplete copy is the agent's own work.
      if (builder.marker?.stage === 'recovering')
        await builder.setAside({ ...active, isKnown: true }, 'incomplete', signal);
      await builder.clone(source, signal);
      return false;
    }
    const reach = { timeline: own.timeline, offset: own.offset, ends: own.history ?? [] };
    // The standby may have received more WAL since the primary was asked, so the primary is asked again.
    let ancestry: Ancestry = ancestryOf(reach, own.offset > source.offset ? await contact() : source);
    const isShared = own.timeline === source.timeline || source.ends.some(({ timeline }) => timeline === own.timeline);
    // The server's own writes are on a timeline whose number the group uses too, so no tool can find where they begin.
    if (own.isStray === true && isShared) ancestry = { isDiverged: true };
    await archive.prime(signal);
    if (!ancestry.isDiverged) {
      const readsArchive = own.offset < source.oldestLsn;
      if (!readsArchive || (await this.#mayTryArchive(own.offset, source, signal))) {
        await this.#prepareToFollow(own.timeline, source, signal);
        return readsArchive;
      }
    } else {
      const segments =
        ancestry.forkedAt === undefined ? undefined : segmentsFrom(ancestry.forkedAt, reach, source.segmentBytes);
      await builder.setAside(active, `${own.timeline}:${own.offset}`, signal, segments);
    }
    const forkedAt = ancestry.isDiverged ? ancestry.forkedAt : own.offset;
    if (forkedAt !== undefined) await archive.rescue(source, forkedAt, signal);
    const isRewound =
      ancestry.isDiverged && forkedAt !== undefined && (await builder.rewind(source, own.timeline, forkedAt, signal));
    if (!isRewound) await builder.clone(source, signal);
    return false;
  }

  /** A restored backup becomes consistent only with later WAL, so it cannot tell its position first. */
  #acceptBackup(active: Upstream, source: Source): void {
    const { builder, data } = this.#parts;
    const label = data.read('backup_label') ?? '';
    const offset = parseLsn(/^START WAL LOCATION: (\S+)/m.exec(label)?.[1]);
    const timeline = Number(/^START TIMELINE: (\d+)/m.exec(label)?.[1]);
    if (ancestryOf({ timeline, offset, ends: [] }, source).isDiverged)
      throw new Error(
        `${data.path()} is a backup from timeline ${timeline}, which ${active.id} does not continue; restore another, or empty it`,
      );
    data.state.update({ hasPrimarySlots: undefined, isStray: undefined });
    adoptHistory(data, source.timeline, source.historyText);
    builder.mark({ stage: 'recovering', timeline: source.timeline, readsArchive: offset < source.oldestLsn });
  }

  /**
   * Whether to try the archive. It is tried for as long as that makes progress, unless it has a later timeline that recovery would follow.
   */
  async #mayTryArchive(offset: bigint, source: Source, signal: AbortSignal): Promise<boolean> {
    const { connections, data, server } = this.#parts;
    this.#idleRounds = this.#archiveTriedAt === offset ? this.#idleRounds + 1 : 0;
    const isStuck = this.#idleRounds >= ARCHIVE_ROUNDS_MAX;
    this.#archiveTriedAt = isStuck ? undefined : offset;
    if (isStuck) return false;
    await server.startStandby(signal);
    const command =
      ownValueOf(data.autoConf, 'restore_command') ??
      (await readConfiguration(connections, signal)).inFiles['restore_command'] ??
      '';
    if (command === '' || (await isInArchive(data, command, historyName(source.timeline + 1)))) return false;
    if (data.version < 14) await server.stop(true, signal);
    return true;
  }

  /** Prepares a server whose data the primary continues. */
  async #prepareToFollow(timeline: number, source: Source, signal: AbortSignal): Promise<void> {
    const { context, data, server } = this.#parts;
    // Recovery may be aiming at a timeline that was abandoned, and only a restart makes it choose again.
    const isMisled = laterTimelines(data, timeline).some((later) => later !== source.timeline);
    const { hasPrimarySlots } = data.state.current;
    if (isMisled || hasPrimarySlots === true) await server.stop(true, signal);
    if (isMisled) dropTimelinesAbove(data, source.timeline);
    if (hasPrimarySlots === true) {
      const slots = readdirSync(data.path('pg_replslot')).filter((slot) => slot !== KEEPING_SLOT);
      for (const slot of slots) rmSync(data.path('pg_replslot', slot), { recursive: true });
      if (slots.length > 0)
        context.logger('info', 'dropped the slots of its time as a primary', { slots: slots.join(',') });
      data.state.update({ hasPrimarySlots: undefined });
    }
    adoptHistory(data, source.timeline, source.historyText);
  }
}
