/** This file has both sides of a reservation: one process leaves its primary running, and the next process adopts it. */
import type { Fence } from '@corral/client';
import { comparePositions, reported, type ReportedPosition } from '../database/position.js';
import { NO_REPLICATION, type Reservation, reservationIn } from '../database/replica-state.js';
import type { GroupRecord, GroupState } from '../decision/group-state.js';
import type { Successor } from './plan-promotion.js';
import type { ReplicaContext } from './replica-context.js';

/** The next process has this many session timeouts to adopt the primary. */
const RESTART_TIMEOUTS = 3;

/** The reservation that this candidate may take up. */
export function ownReservation({ settings, view }: ReplicaContext): Reservation | undefined {
  const { record } = view.state;
  return record !== 'damaged' && record.lastActive?.id === settings.id ? reservationIn(record.replication) : undefined;
}

/**
 * Why the standbys cannot be relied on to wait for a restart. A synchronous primary would only be replaced, but an asynchronous one would go on
 * acknowledging writes beside its successor, so there even an absent member counts.
 */
export function whyNoReservation(
  { candidates }: GroupState,
  { replication = NO_REPLICATION }: GroupRecord,
): string | undefined {
  const silent = candidates.find((each) => each.replication === undefined);
  if (silent !== undefined) return `${silent.id} has not reported its database, and would not wait`;
  const absent = replication.members.find(({ id }) => !candidates.some((each) => each.id === id));
  return replication.synchronousCount === 0 && absent !== undefined
    ? `${absent.id} is absent, and replication is asynchronous`
    : undefined;
}

/**
 * Reserves the group for the next process of its active, and resolves with how long the standbys will wait.
 * @throws if the standbys would not wait
 */
export async function reserve(
  context: ReplicaContext,
  fence: Fence,
  position: ReportedPosition,
  signal: AbortSignal,
): Promise<number> {
  const { view } = context;
  const durationMs = RESTART_TIMEOUTS * context.sessionTimeoutMs;
  for (;;) {
    await view.refresh({ signal });
    const { state } = view;
    const { record } = state;
    if (record === 'damaged' || record.replication === undefined) throw new Error("the group's record is damaged");
    const obstacle = whyNoReservation(state, record);
    if (obstacle !== undefined) throw new Error(obstacle);
    const reservation = { position, durationMs, timelineMax: record.replication.timelineMax };
    const replication = { ...record.replication, reservation };
    if (await view.writeRecord({ ...record, replication }, { fence, signal })) return durationMs;
  }
}

/** This candidate's answer, if its database is the running primary that the group is reserved for. */
export async function findReservedPrimary(
  context: ReplicaContext,
  signal: AbortSignal,
): Promise<Successor['answer'] | undefined> {
  const reservation = ownReservation(context);
  const holding = reservation && (await context.lifecycle.adopt?.(signal));
  if (reservation === undefined || holding === undefined) return undefined;
  const { begun, system = holding.system } = context.recorded ?? NO_REPLICATION;
  const position = reported(holding);
  const isSame = system === holding.system && position.timeline === reservation.position.timeline;
  if (!isSame || comparePositions(position, reservation.position) < 0) return undefined;
  return { position, isAdoptable: true, mark: begun?.find(({ timeline }) => timeline === position.timeline) };
}
