import { decodeRecord } from '@corral/primitives';
import type { ArchiveProgress } from '../archive/archive-progress.js';
import type { SettingHashes } from '../settings/setting-differences.js';

/** What a primary's agent tells those of its standbys, through the ensemble. */
export interface Notes {
  /** The progress of the archive. It is absent if the primary does not archive. */
  readonly archive?: ArchiveProgress;
  /** The oldest segment that a member may need from the next primary. */
  readonly keptSegment: number;
  /** The logical slots that have to survive a failover. */
  readonly logicalSlots: readonly string[];
  readonly timelineMax: number;
  /** See `Configuration.clientRulesHash`. */
  readonly clientRulesHash: string;
  readonly settingHashes: SettingHashes;
}

/** Parses the notes. A primary sends none until it has examined its database. */
export function readNotes(text: string | undefined): Notes | undefined {
  const notes = decodeRecord<Notes>(text ?? '');
  return Array.isArray(notes?.logicalSlots) ? notes : undefined;
}
