import type { Peer, Standbys } from '@corral/failover';
import type { Logger } from '@corral/primitives';
import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Observation, Slot } from '../checks/observation.js';
import type { PostgresOptions } from '../options.js';
import { type Connections, literal } from '../server/connections.js';
import { formatLsn, parseLsn, segmentOf } from './wal.js';

const ALTER_MS_MAX = 5000;
const ALTER_HEAD_START_MS = 300;

/** Creates, advances and drops the slots of one server in one role. */
export class SlotKeeper {
  readonly #connections: Connections;
  readonly #options: PostgresOptions;
  readonly #logger: Logger;
  readonly #sinceMs = performance.now();
  #idleSinceMs = new Map<string, number>();
  #awaited: readonly string[] | undefined;
  readonly #altered = new Set<string>();

  constructor(connections: Connections, options: PostgresOptions, logger: Logger) {
    this.#connections = connections;
    this.#options = options;
    this.#logger = logger;
  }

  /** A slot may keep no more WAL than the disk still has room for. */
  boundOf(freeBytes: number): number {
    return Math.min(this.#options.slotBytesMax, freeBytes);
  }

  async drop({ slot_name: name }: Slot, reason: string, signal: AbortSignal): Promise<void> {
    const own = `from pg_replication_slots where slot_name = ${literal(name)}`;
    const sql = `select case when active then pg_terminate_backend(active_pid)::text else 'dropped' || pg_drop_replication_slot(slot_name) end ${own}`;
    if ((await this.#connections.ask(sql, signal)) === 'dropped')
      this.#logger('warn', 'dropped a replication slot', { slot: name, reason });
  }

  /** Drops the slots of standbys that are gone or too far behind. Resolves with the oldest segment that a member may still need. */
  async tendStandbySlots(seen: Observation, freeBytes: number, signal: AbortSignal): Promise<number> {
    const nowMs = performance.now();
    const slots = seen.slots.filter(isStandbySlot);
    const idle = slots.filter((slot) => slot.active_pid === null).map(({ slot_name: name }) => name);
    this.#idleSinceMs = new Map(idle.map((name) => [name, this.#idleSinceMs.get(name) ?? nowMs]));
    // At least the WAL since the last checkpoint is kept, because a primary that is rewound later replays from there.
    let keptBytes = Number(seen.lsn - seen.redoLsn);
    for (const slot of slots) {
      const idleMs = nowMs - (this.#idleSinceMs.get(slot.slot_name) ?? nowMs);
      const bytes = keptBytesOf(slot, seen.lsn);
      if (idleMs >= this.#options.slotRetentionMs)
        await this.drop(slot, 'its standby has not connected within slotRetentionMs', signal);
      else if (bytes > this.boundOf(freeBytes))
        await this.drop(slot, 'it keeps more WAL than slotSizeMaxMb or the disk allows', signal);
      else keptBytes = Math.max(keptBytes, bytes);
    }
    return segmentOf(seen.lsn - BigInt(Math.max(0, keptBytes)), seen.segmentBytes);
  }

  /** Whether a new primary still keeps its old WAL for a member that has no slot here yet, such as the former primary. */
  awaits(peers: readonly Peer[], { slots }: Observation): boolean {
    const hasArrived = (id: string): boolean =>
      peers.some((peer) => peer.id === id && peer.isServing) ||
      slots.some((slot) => slot.slot_name === slotOf(id) && slot.active_pid !== null);
    this.#awaited = (this.#awaited ?? peers.map(({ id }) => id)).filter((id) => !hasArrived(id));
    return this.#awaited.length > 0 && performance.now() - this.#sinceMs < this.#options.slotRetentionMs;
  }

  /** Keeps the WAL from this segment on, within the bound. Resolves with whether the server has a slot for that. */
  async keepFrom(segment: number, seen: Observation, freeBytes: number, signal: AbortSignal): Promise<boolean> {
    const { lsn, segmentBytes, settings, slots } = seen;
    const slot = slots.find(({ slot_name: name }) => name === KEEPING_SLOT);
    if (slot === undefined) {
      if (slots.length >= Number(settings['max_replication_slots'])) return false;
      await this.#connections.ask(`select pg_create_physical_replication_slot('${KEEPING_SLOT}', true)`, signal);
    } else if (slot.restart_lsn === null || slot.wal_status === 'lost') {
      await this.drop(slot, 'the server has removed its WAL', signal);
    } else {
      const current = segmentOf(lsn, segmentBytes);
      const target = Math.min(current, Math.max(segment, current - Math.floor(this.boundOf(freeBytes) / segmentBytes)));
      const location = BigInt(target) * BigInt(segmentBytes);
      if (location > lsn - BigInt(keptBytesOf(slot, lsn)))
        await this.#connections.ask(
          `select pg_replication_slot_advance(slot_name, '${formatLsn(location)}') from pg_replication_slots where slot_name = '${KEEPING_SLOT}' and restart_lsn < '${formatLsn(location)}'`,
          signal,
        );
      // The slot is advanced by nothing, so that it does not expire as idle. Nothing streams from this slot, but advancing it counts as a
      // use.
      else if (expiresIdleSlots(seen))
        await this.#connections.ask(
          `select pg_replication_slot_advance(slot_name, restart_lsn) from pg_replication_slots where slot_name = '${KEEPING_SLOT}'`,
          signal,
        );
    }
    return true;
  }

  /** Makes the standbys copy each subscriber's slot. The change needs exclusive use of the slot, so its subscriber is disconnected once. */
  enableFailover({ slots }: Observation): void {
    const plain = slots.filter(
      (slot) => isSubscriberSlot(slot) && slot.failover === false && !this.#altered.has(slot.slot_name),
    );
    for (const slot of plain) {
      this.#altered.add(slot.slot_name);
      this.#alter(slot).then(
        () => this.#logger('info', 'enabled failover for a logical slot', { slot: slot.slot_name }),
        (error: Error) =>
          this.#logger('warn', 'failed to enable failover for a logical slot', {
            slot: slot.slot_name,
            error: error.message,
          }),
      );
    }
  }

  async #alter({ active_pid: pid, database, slot_name: name }: Slot): Promise<void> {
    const signal = AbortSignal.timeout(ALTER_MS_MAX);
    const connections = this.#connections;
    const replication = { dbname: database ?? 'postgres', replication: 'database' };
    // The command starts first and waits for the slot, so that it gets the slot before the subscriber reconnects.
    const altering = connections.askOnce(`ALTER_REPLICATION_SLOT "${name}" (FAILOVER true)`, signal, replication);
    const releasing = async (): Promise<void> => {
      if (pid === null) return;
      await delay(ALTER_HEAD_START_MS);
      await connections.ask(
        `select pg_terminate_backend(active_pid) from pg_replication_slots where active_pid = ${pid} and not failover`,
        signal,
      );
    };
    await Promise.all([altering, releasing()]);
  }
}

// The agent's replication slots: one on the primary for each standby, and one on every member that keeps WAL for the others and for the archive.

/**
 * The slot that keeps WAL for the other members and the archive. No candidate id leads to this name, because no id starts with an
 * underscore.
 */
export const KEEPING_SLOT = 'corral__keep';

/** Slot names have at most 63 lower-case letters, digits and underscores. */
export function slotOf(id: string): string {
  const plain = `corral_${id.replace(/[^a-z\d]/g, '_')}`;
  if (/^[a-z\d-]{1,56}$/.test(id)) return plain;
  return `${plain.slice(0, 54)}_${createHash('sha256').update(id).digest('hex').slice(0, 8)}`;
}

export const isStandbySlot = ({ slot_name: name, slot_type: type }: Slot): boolean =>
  type === 'physical' && /^corral_[a-z\d]/.test(name);

/**
 * Whether the slot belongs to a subscriber. The slots of a subscription's first copy do not count, because they come and go by themselves.
 */
export const isSubscriberSlot = ({ slot_name: name, slot_type: type, temporary, wal_status: status }: Slot): boolean =>
  type === 'logical' && !temporary && status !== 'lost' && !/^pg_\d+_sync_/.test(name);

/** The server invalidates every slot that keeps more WAL than this, including the agent's. */
export function serverSlotBytesMax({ settings }: Pick<Observation, 'settings'>): number {
  const mebibytes = Number(settings['max_slot_wal_keep_size'] ?? -1);
  return mebibytes < 0 ? Infinity : mebibytes * 2 ** 20;
}

/** From version 18 on, the server can also invalidate a slot that nothing has used for a while. */
export const expiresIdleSlots = ({ settings }: Pick<Observation, 'settings'>): boolean =>
  Number(settings['idle_replication_slot_timeout'] ?? 0) > 0;

export const keptBytesOf = ({ restart_lsn: restart }: Slot, lsn: bigint): number =>
  restart === null ? 0 : Math.max(0, Number(lsn - parseLsn(restart)));

/**
 * Returns the slots that subscribers must not overtake: those of the standbys that replicate now and may be promoted or acknowledge. If
 * there are too few, the subscribers stop, as commits do.
 */
export function slotsBeforeSubscribers(
  seen: Observation,
  standbys: Standbys | undefined,
  peers: readonly Peer[],
): string[] {
  const { acknowledging = [], synchronousCount = 0 } = standbys ?? {};
  const isActive = (name: string): boolean =>
    seen.slots.some((slot) => slot.slot_name === name && slot.active_pid !== null);
  const serving = acknowledging.filter((id) => peers.some((peer) => peer.id === id && peer.isServing));
  const names = serving.map(slotOf).filter(isActive);
  const hasKeeping = seen.slots.some((slot) => slot.slot_name === KEEPING_SLOT);
  // The keeping slot holds the subscribers back, because it never advances beyond a standby's slot, and nothing streams from it.
  return names.length < synchronousCount && hasKeeping ? [...names, KEEPING_SLOT] : names;
}
