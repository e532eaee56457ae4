import { encodeRecord } from '@corral/primitives';
import type { Reservation } from '../database/replica-state.js';

/** The reservation that a dead process would have made. Its duration is that process's session timeout, which outlasts its lease. */
export interface CrashNote extends Required<Reservation> {
  /** The token of the dead process's grant. */
  readonly token: number;
  /** The id of its session, in decimal. */
  readonly session: string;
}

export const encodeCrashNote = (note: CrashNote): string => encodeRecord(note);
