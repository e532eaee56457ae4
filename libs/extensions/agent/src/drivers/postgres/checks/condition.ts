/** These functions judge what an observation of a server means for a failover. */
import type { Standbys } from '@corral/failover';
import type { Notes } from '../replication/notes.js';
import {
  expiresIdleSlots,
  isStandbySlot,
  isSubscriberSlot,
  KEEPING_SLOT,
  keptBytesOf,
  serverSlotBytesMax,
} from '../replication/slot-keeper.js';
import { parseLsn } from '../replication/wal.js';
import { LIMITS, RECOVERY_TARGETS, safeguardsFor, SLOT_SYNC_VERSION, synchronousNames } from '../settings/settings.js';
import type { Configuration, Observation, Sender } from './observation.js';

/** A disk must have room for this many WAL segments, because a promotion writes a new segment and a checkpoint. */
export const FREE_SEGMENTS_MIN = 4;

const mebibytes = (bytes: number): string => `${Math.floor(bytes / 2 ** 20)} MiB`;

/** The senders that a commit can count on. */
export const acknowledgingSenders = ({ senders }: Observation): Sender[] =>
  senders.filter(
    ({ flush_lsn: flushed, state, sync_priority: priority }) =>
      priority > 0 && state === 'streaming' && flushed !== null,
  );

/** Whether at least `count` standbys have flushed everything up to this location. */
export const haveFlushed = (seen: Observation, lsn: bigint, count: number): boolean =>
  acknowledgingSenders(seen).filter(({ flush_lsn: flushed }) => parseLsn(flushed) >= lsn).length >= count;

export function whyNotSynchronous(seen: Observation, standbys: Standbys | undefined): string | undefined {
  if (standbys === undefined || standbys.synchronousCount === 0) return undefined;
  const actual = seen.settings['synchronous_standby_names'] ?? '';
  if (actual !== synchronousNames(standbys))
    return `synchronous_standby_names is '${actual}', and a reload does not correct it`;
  const [unsafe] = unsafeSettings(seen, standbys.synchronousCount);
  const names = acknowledgingSenders(seen).map(({ application_name: name }) => name.toLowerCase());
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  return unsafe ?? (twice && `two connections acknowledge commits as ${twice}; stop the one that is not that member`);
}

export function unsafeSettings({ settings }: Pick<Observation, 'settings'>, synchronousCount: number): string[] {
  return safeguardsFor(synchronousCount).flatMap(({ isUnsafe, name, remedy }) => {
    const value = settings[name];
    return value !== undefined && isUnsafe(value) ? `unsafe PostgreSQL setting ${name} = ${value}: ${remedy}` : [];
  });
}

export function whyDiskIsFull(freeBytes: number, { segmentBytes }: Observation): string | undefined {
  if (freeBytes >= FREE_SEGMENTS_MIN * segmentBytes) return undefined;
  return `its disk has only ${mebibytes(freeBytes)} free`;
}

export const configurationErrors = ({ errors }: Configuration): string[] =>
  errors.map((error) => `its configuration has an error, so a reload or a restart may fail: ${error}`);

/** Why a subscriber would lose its place if this standby were promoted. */
export function whySlotsAreMissing({ settings, slots }: Observation, notes: Notes | undefined): string | undefined {
  const isCopied = (name: string): boolean =>
    slots.some(
      (slot) => slot.slot_name === name && slot.synced === true && !slot.temporary && slot.invalidation_reason === null,
    );
  const missing = (notes?.logicalSlots ?? []).filter((name) => !isCopied(name));
  if (missing.length === 0) return undefined;
  const reason =
    settings['wal_level'] === 'logical'
      ? 'a copy is complete once its subscriber has advanced'
      : 'set wal_level to logical and restart it';
  return `it has no copy of the logical slot ${missing.join(', ')} yet; ${reason}`;
}

/**
 * Reports an archive that is further behind than the standby's slot may keep. Beyond that bound, the standby removes WAL that only the
 * primary still keeps for the archive.
 */
export function whyArchiveIsAtRisk(
  { lsn, segmentBytes }: Observation,
  notes: Notes | undefined,
  boundBytes: number,
): string | undefined {
  const backlogBytes = Number(lsn) - ((notes?.archive?.to ?? Infinity) + 1) * segmentBytes;
  if (backlogBytes <= boundBytes) return undefined;
  return `the archive is ${mebibytes(backlogBytes)} behind, more than slotSizeMaxMb or its disk lets it keep, so a failover would leave a gap; repair the archive`;
}

/**
 * Checks the WAL files themselves if the server has its own limits on slots. Those limits override the agent's, so only the files show what
 * a standby still has.
 */
export function whyArchiveWouldHaveGap(
  seen: Observation,
  notes: Notes | undefined,
  oldestSegment: () => number,
): string | undefined {
  const bytesMax = serverSlotBytesMax(seen);
  if (notes?.archive === undefined || (bytesMax === Infinity && !expiresIdleSlots(seen))) return undefined;
  // The next restartpoint removes what is beyond the limit.
  const isBeyondLimit = whyArchiveIsAtRisk(seen, notes, bytesMax) !== undefined;
  if (!isBeyondLimit && oldestSegment() <= notes.archive.to) return undefined;
  const setting = bytesMax === Infinity ? 'idle_replication_slot_timeout' : 'max_slot_wal_keep_size';
  return `it does not keep all WAL that is not archived yet, so a failover would leave a gap; repair the archive, and raise ${setting}`;
}

export function slotLimitWarning(seen: Observation, slotBytesMax: number): string | false {
  const bytesMax = serverSlotBytesMax(seen);
  return (
    bytesMax < slotBytesMax &&
    `max_slot_wal_keep_size limits the agent's slots to ${mebibytes(bytesMax)}, less than slotSizeMaxMb; the group is not ready while the archive is further behind`
  );
}

/** Warns about unused slots on a standby, where nothing advances them. Patroni leaves one such slot for each of the other members. */
export function unusedSlotWarnings({ slots }: Observation): string[] {
  const unused = slots.filter(
    (slot) =>
      slot.active_pid === null &&
      slot.restart_lsn !== null &&
      slot.synced !== true &&
      !isStandbySlot(slot) &&
      slot.slot_name !== KEEPING_SLOT,
  );
  return unused.map(
    ({ slot_name: name }) =>
      `nothing uses the slot ${name} on this standby, so it keeps WAL until the disk is full; run select pg_drop_replication_slot('${name}') there`,
  );
}

/** Reports waiting commits on an adopted primary that still has its own `synchronous_standby_names`. */
export function whyOwnStandbysBlock(seen: Observation): string | undefined {
  const names = seen.settings['synchronous_standby_names'] ?? '';
  if (names === '' || acknowledgingSenders(seen).length > 0) return undefined;
  return `commits are waiting, because no standby matches synchronous_standby_names '${names}'; start the agent of a standby that can be promoted`;
}

/** The settings that wait for a restart, without those that the agent overrides or does not need. */
export function pendingRestart({ hasChecksums, pendingRestart: names }: Observation): string[] {
  return names.filter((name) => !(name in RECOVERY_TARGETS) && !(name === 'wal_log_hints' && hasChecksums));
}

/**
 * The limits that the agent has raised, because the server would not have started as a standby with its own. Patroni puts every limit on
 * the command line, so only those above the server's own value count.
 */
export const raisedLimits = ({ onCommandLine, ownLimits, settings }: Observation): string[] =>
  onCommandLine.filter((name) => name in LIMITS && !(Number(settings[name]) <= Number(ownLimits?.[name])));

export function restartWarnings(seen: Observation): string[] {
  const raised = raisedLimits(seen);
  const pending = pendingRestart(seen).filter((name) => !raised.includes(name));
  return [
    ...raised.map(
      (name) =>
        `it runs with ${name} = ${seen.settings[name] ?? ''}, as a primary did before it; its own lower value applies after a switchover to it, or after a restart once the primary has that value`,
    ),
    ...(pending.length === 0
      ? []
      : [`${pending.join(', ')} takes effect after a restart; run corral failover restart when it suits you`]),
  ];
}

/** Warns about slots that are not the agent's, because the agent never drops such a slot from a primary. */
export function foreignSlotWarnings({ lsn, slots }: Observation, version: number): string[] {
  const foreign = slots.filter((slot) => !slot.temporary && !isStandbySlot(slot) && slot.slot_name !== KEEPING_SLOT);
  return foreign.flatMap((slot) => {
    const { active_pid: pid, slot_name: name, slot_type: type } = slot;
    const unused =
      pid === null ? `; nothing uses it now, and it keeps ${mebibytes(keptBytesOf(slot, lsn))} of WAL` : '';
    if (type === 'physical') return `the slot ${name} does not survive a failover${unused}`;
    if (!isSubscriberSlot(slot)) return [];
    if (version < SLOT_SYNC_VERSION)
      return `the logical slot ${name} does not survive a failover before PostgreSQL ${SLOT_SYNC_VERSION}${unused}`;
    return unused === '' ? [] : `the logical slot ${name} has no subscriber${unused}`;
  });
}

export const asynchronousWarnings = ({ asynchronous }: Configuration, synchronousCount: number): string[] =>
  synchronousCount === 0
    ? []
    : asynchronous.map((who) => `${who} lowers synchronous_commit, so a failover can lose its writes`);
