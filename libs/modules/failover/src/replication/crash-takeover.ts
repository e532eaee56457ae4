/**
 * Turns the crash of a primary's candidate into an ordinary restart. The next process does what the dead one would have done before it
 * left: it reserves the group, and gives up the grant and the seat. The primary is then adopted as after any reservation.
 */
import { undefinedIfMissing } from '@corral/client/internal';
import { decodeRecord } from '@corral/primitives';
import { isPosition } from '../database/position.js';
import { reservationIn } from '../database/replica-state.js';
import type { CrashNote } from './crash-note.js';
import { whyNoReservation } from './reclaim.js';
import type { ReplicaContext } from './replica-context.js';

export function readCrashNote({ lifecycle }: ReplicaContext): CrashNote | undefined {
  const note = decodeRecord<CrashNote>(lifecycle.readCrashNote?.() ?? '');
  return isPosition(note?.position) && Number.isFinite(note.durationMs) ? note : undefined;
}

/** Resolves with `false` if the record has changed meanwhile, so that the call has to be repeated. It does nothing if the group has moved on. */
export async function takeOverFromCrash(
  context: ReplicaContext,
  note: CrashNote,
  signal: AbortSignal,
): Promise<boolean> {
  const { client, settings, view } = context;
  const { durationMs, position, session, timelineMax, token } = note;
  await view.refresh({ signal });
  const { layout, state } = view;
  const { record } = state;
  if (record === 'damaged' || record.replication?.timelineMax !== timelineMax) return true;
  const { lastActive, replication } = record;
  if (lastActive?.id !== settings.id || lastActive.token !== token) return true;
  if ((lastActive.end ?? replication.demoted ?? whyNoReservation(state, record)) !== undefined) return true;
  if (reservationIn(replication) === undefined) {
    const reserved = { ...replication, reservation: { position, durationMs, timelineMax } };
    if (!(await view.writeRecord({ ...record, replication: reserved }, { signal }))) return false;
  }
  context.log('warn', 'taking the place of a process that has crashed', {});
  const grants = view.children(layout.election).map((name) => `${layout.election}/${name}`);
  for (const path of [...grants, layout.candidate(settings.id)])
    if (String(view.find(path)?.stat.ephemeralOwner) === session)
      await client.delete(path, { signal }).catch(undefinedIfMissing);
  await view.refresh({ signal });
  return true;
}
