/** The agent's replication slots: one on the primary for each standby, and one on every member that keeps WAL for the others and for the archive. */
import type { Peer, Standbys } from '@corral/failover';
import { createHash } from 'node:crypto';
import type { Observation, Slot } from '../checks/observation.js';
import { parseLsn } from './wal.js';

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
