import { EPOCH_MAX, epochOf, errorCodeOf, formatZxid, type Zxid } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory, replaceFile } from '../file-system.js';

/** Apache's file names. */
const ACCEPTED_FILE = 'acceptedEpoch';
const CURRENT_FILE = 'currentEpoch';
export const EPOCH_FILES = [ACCEPTED_FILE, CURRENT_FILE] as const;

const CURE =
  'put the matching file back. Or, once the other members serve without this one, start it on a new, empty data directory, and keep the old one';

export interface EpochFilesOptions {
  /** Apache's `<dataDir>/version-2`; created if it is missing. */
  readonly directory: string;
  /** The last transaction of the member, log included. */
  readonly lastZxid: Zxid;
}

/**
 * The files acceptedEpoch and currentEpoch in Apache ZooKeeper's format (a decimal number), so that Apache and Corral can use
 * the same data directory. Each is replaced atomically and durably.
 */
export class EpochFiles {
  readonly #directory: string;
  #accepted: number;
  #current: number;

  private constructor(directory: string, accepted: number, current: number) {
    this.#directory = directory;
    this.#accepted = accepted;
    this.#current = current;
  }

  /**
   * Reads the epochs. Without files they are derived from the last transaction.
   * @throws EpochFilesError if a file is invalid or contradicts the log.
   */
  static open({ directory, lastZxid }: EpochFilesOptions): EpochFiles {
    makeDirectory(directory);
    const lastEpoch = epochOf(lastZxid);
    const stored = readEpoch(join(directory, CURRENT_FILE));
    const current = stored ?? lastEpoch;
    const accepted = readEpoch(join(directory, ACCEPTED_FILE)) ?? current;
    const stale = `${join(directory, ACCEPTED_FILE)} says ${String(accepted)}`;
    if (accepted < current)
      throw new EpochFilesError(`${stale}, which is older than ${CURRENT_FILE}, ${String(current)}: ${CURE}`);
    if (accepted < lastEpoch) {
      throw new EpochFilesError(
        `${stale}, but log and tree go to ${formatZxid(lastZxid)}, which is of epoch ${String(lastEpoch)}: one of them is from another ` +
          `time or another member; ${CURE}`,
      );
    }
    const files = new EpochFiles(directory, accepted, current);
    // The member crashed after it had logged transactions of this epoch, and before it had stored the epoch. It has everything before them.
    // Not so in epoch 0: it began without data, and what it had acknowledged before may be missing until it has synchronized.
    if (current > 0 && current < lastEpoch) files.storeCurrentEpoch(lastEpoch);
    // A later start must not derive it from a log that is only half synchronized.
    else if (stored === undefined) files.storeCurrentEpoch(current);
    return files;
  }

  /** The newest epoch that the member has accepted. */
  get acceptedEpoch(): number {
    return this.#accepted;
  }

  /** The epoch of the last leader that the member has synchronized with. */
  get currentEpoch(): number {
    return this.#current;
  }

  /** Returns once it is durable. */
  storeAcceptedEpoch(epoch: number): void {
    writeEpoch(this.#directory, ACCEPTED_FILE, epoch);
    this.#accepted = epoch;
  }

  /** Returns once it is durable. */
  storeCurrentEpoch(epoch: number): void {
    writeEpoch(this.#directory, CURRENT_FILE, epoch);
    this.#current = epoch;
  }
}

/** The accepted epoch in a directory, if it has the file. Changes nothing. @throws EpochFilesError */
export function acceptedEpochIn(directory: string): number | undefined {
  return readEpoch(join(directory, ACCEPTED_FILE));
}

/** The current epoch in a directory; 0 without the file. @throws EpochFilesError */
export function storedCurrentEpoch(directory: string): number {
  return readEpoch(join(directory, CURRENT_FILE)) ?? 0;
}

/** Marks the member as one without data. It keeps the epoch that it has accepted. */
export function resetCurrentEpoch(directory: string): void {
  makeDirectory(directory);
  if (readEpoch(join(directory, ACCEPTED_FILE)) === undefined)
    writeEpoch(directory, ACCEPTED_FILE, storedCurrentEpoch(directory));
  writeEpoch(directory, CURRENT_FILE, 0);
}

function readEpoch(path: string): number | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8').trim();
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
  const epoch = /^\d{1,10}$/.test(text) ? Number(text) : -1;
  if (epoch >= 0 && epoch <= EPOCH_MAX) return epoch;
  throw new EpochFilesError(
    `${path} holds ${JSON.stringify(text.slice(0, 40))}; allowed: a number from 0 to ${String(EPOCH_MAX)}`,
  );
}

function writeEpoch(directory: string, name: string, epoch: number): void {
  replaceFile(join(directory, name), Buffer.from(String(epoch)));
}

/** The epoch files are unreadable, or contradict the log or each other. */
export class EpochFilesError extends Error {
  override readonly name = 'EpochFilesError';
}
