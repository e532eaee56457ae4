/**
 * How a member of an ensemble gives up data that it cannot trust. The file `resynchronizing.json` records the decision first, so that a start after a
 * crash finishes the move, and exists until the member has synchronized with a leader.
 */

import type { Zxid } from '@corral/primitives';
import type { LogEnd, LostData } from '@corral/zab';
import { copyFileSync, existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EPOCH_FILES, resetCurrentEpoch, storedCurrentEpoch } from '../epochs/epoch-files.js';
import { makeDirectory, namesIn, renameDurably, replaceFile, syncDirectory } from '../file-system.js';
import { TreeFileDamagedError } from '../lmdb/errors.js';
import { FileTransactionLog } from '../log/file-transaction-log.js';
import { listSegments } from '../log/segments.js';

const MARKER_FILE = 'resynchronizing.json';
const DIRECTORY_PREFIX = 'damaged-';
/** A disk that keeps failing must not fill up with copies. Older ones are removed only after a synchronization. */
const COPIES_KEPT = 3;

export interface MemberFiles {
  readonly treeFile: string;
  readonly logDirectory: string;
  readonly epochDirectory: string;
}

interface Marker {
  readonly reason: string;
  readonly logEnd?: LogEnd | undefined;
  /** The name of the directories that receive tree and log. Absent if they stay. */
  readonly directory?: string | undefined;
  readonly isPrepared: boolean;
}

export class Quarantine {
  readonly #files: MemberFiles;
  readonly #markerFile: string;

  constructor(files: MemberFiles) {
    this.#files = files;
    this.#markerFile = join(dirname(files.treeFile), MARKER_FILE);
  }

  /** What the member has given up; undefined unless it is waiting to synchronize. */
  get lostData(): LostData | undefined {
    const marker = this.#read();
    return marker && { logEnd: marker.logEnd };
  }

  /** Moves tree and log aside, which must be closed. Returns the directory that has the tree. */
  moveAside(reason: string, now: Date): string {
    const directory = `${DIRECTORY_PREFIX}${now.toISOString().replaceAll(/[-:.]/g, '')}`;
    this.#begin({ reason, directory, logEnd: this.#logEnd(lastLoggedZxid(this.#files.logDirectory)) });
    return join(dirname(this.#files.treeFile), directory);
  }

  /** The log is gone, and with it transactions that the member may have acknowledged. The tree stays. */
  logLost(reason: string): void {
    this.#begin({ reason, logEnd: this.#logEnd(undefined) });
  }

  /** Call it at every start, before any file is opened. */
  resume(): void {
    const marker = this.#read();
    if (marker === undefined) return;
    if (!marker.isPrepared) this.#prepare(marker);
    else if (storedCurrentEpoch(this.#files.epochDirectory) > 0) this.end();
  }

  /** The member has synchronized, and has stored its current epoch. */
  end(): void {
    if (!existsSync(this.#markerFile)) return;
    rmSync(this.#markerFile);
    for (const parent of new Set([dirname(this.#files.treeFile), dirname(this.#files.logDirectory)])) {
      const copies = namesIn(parent).filter((name) => /^damaged-\d{8}T\d{9}Z$/.test(name));
      for (const name of copies.sort().slice(0, -COPIES_KEPT)) rmSync(join(parent, name), { recursive: true });
    }
  }

  #logEnd(lastZxid: Zxid | undefined): LogEnd | undefined {
    const peerEpoch = storedCurrentEpoch(this.#files.epochDirectory);
    // Before its first synchronization the log says nothing about what the member acknowledged earlier.
    if (peerEpoch === 0) return this.#read()?.logEnd;
    return lastZxid === undefined ? { peerEpoch: peerEpoch + 1, zxid: 0 as Zxid } : { peerEpoch, zxid: lastZxid };
  }

  #begin(decision: Omit<Marker, 'isPrepared'>): void {
    const marker = { ...decision, isPrepared: false };
    this.#write(marker);
    this.#prepare(marker);
  }

  /** Idempotent. The accepted epoch stays, because it is a promise to other members. */
  #prepare(marker: Marker): void {
    const { epochDirectory, logDirectory, treeFile } = this.#files;
    if (marker.directory !== undefined) {
      const target = moveInto(marker.directory, treeFile);
      rmSync(`${treeFile}-lock`, { force: true });
      moveInto(marker.directory, logDirectory);
      makeDirectory(logDirectory);
      for (const name of EPOCH_FILES) {
        const [from, to] = [join(epochDirectory, name), join(target, name)];
        if (existsSync(from) && !existsSync(to)) copyFileSync(from, to);
      }
    }
    resetCurrentEpoch(epochDirectory);
    this.#write({ ...marker, isPrepared: true });
  }

  #read(): Marker | undefined {
    if (!existsSync(this.#markerFile)) return undefined;
    const text = readFileSync(this.#markerFile, 'utf8');
    try {
      return JSON.parse(text) as Marker;
    } catch {
      return { reason: 'the marker is damaged', isPrepared: false };
    }
  }

  #write(marker: Marker): void {
    replaceFile(this.#markerFile, Buffer.from(`${JSON.stringify(marker)}\n`));
  }
}

/** Moves a file or directory into a new directory beside it, unless that has happened. Returns the new directory. */
function moveInto(name: string, path: string): string {
  const directory = join(dirname(path), name);
  const target = join(directory, basename(path));
  makeDirectory(directory);
  if (existsSync(path) && !existsSync(target)) renameDurably(path, target);
  syncDirectory(dirname(path));
  return directory;
}

/** Undefined if the log is empty, as after a snapshot, or cannot be read to its end. */
function lastLoggedZxid(directory: string): Zxid | undefined {
  try {
    const log = FileTransactionLog.open({ directory, appliedZxid: 0 as Zxid });
    const { lastZxid } = log;
    log.close();
    return lastZxid === 0 ? undefined : lastZxid;
  } catch {
    return undefined;
  }
}

/**
 * Tells a tree that was deleted or truncated to nothing from the first start, which creates one. Without `epochDirectory` the server is standalone.
 * @throws TreeFileDamagedError if the other files show that there was a tree, and the log does not reach back to the first transaction.
 */
export function checkTreeExists({
  epochDirectory,
  logDirectory,
  treeFile,
}: Omit<MemberFiles, 'epochDirectory'> & Partial<MemberFiles>): void {
  if ((statSync(treeFile, { throwIfNoEntry: false })?.size ?? 0) > 0 || existsSync(`${treeFile}.ready`)) return;
  const hadTree =
    (listSegments(logDirectory)[0]?.firstZxid ?? 0) > 1 ||
    (epochDirectory !== undefined && storedCurrentEpoch(epochDirectory) > 0);
  if (hadTree) throw new TreeFileDamagedError(treeFile, 'is missing or empty');
}
