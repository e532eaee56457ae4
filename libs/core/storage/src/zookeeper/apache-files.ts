import type { Zxid } from '@corral/primitives';
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { namesIn } from '../file-system.js';
import type { NewestTransaction } from '../inspect/newest-transaction.js';
import { timeOfPayload } from '../log/entry-format.js';
import { SegmentReader } from '../log/segment-reader.js';
import { listSegments, type Segment, segmentIndexOf } from '../log/segments.js';
import { ImportFailedError } from './errors.js';

/** The snapshots and logs of Apache ZooKeeper in a data directory, as they were listed at construction. They are only read. */
export class ApacheFiles {
  /** Where the logs are. A restore or an export puts them beside the snapshots, even if the server has a `dataLogDir`. */
  readonly logDirectory: string;
  readonly #snapshots: readonly SnapshotFile[];
  readonly #logs: readonly Segment[];

  /** @throws ImportFailedError if both directories hold logs */
  constructor(snapshotDirectory: string, logDirectory: string) {
    this.#snapshots = listSnapshots(snapshotDirectory);
    const [configured, beside] = [listSegments(logDirectory), listSegments(snapshotDirectory)];
    const isInBoth = configured.length > 0 && beside.length > 0 && !isSameDirectory(snapshotDirectory, logDirectory);
    if (isInBoth) {
      throw new ImportFailedError(
        `both ${snapshotDirectory} and ${logDirectory} hold ZooKeeper log files: move aside those that do not belong to the snapshots`,
      );
    }
    this.logDirectory = beside.length > 0 ? snapshotDirectory : logDirectory;
    this.#logs = beside.length > 0 ? beside : configured;
  }

  /** Changes whenever Apache has written, and costs no read of a file. */
  get signature(): string {
    const newest = [this.#snapshots[0], this.#logs.at(-1)].flatMap((file) => file?.path ?? []);
    return newest.map((path) => `${basename(path)}@${statSync(path).mtimeMs}`).join(' ');
  }

  /** The newest transaction. Damage ends the search in a file; the import reports it. */
  lastZxid(): Zxid {
    let zxid = 0;
    // The newest file may be empty after a crash.
    for (let at = this.#logs.length - 1; at >= 0 && zxid === 0; at -= 1) {
      for (const entry of entriesIn(this.#logs[at]!)) zxid = entry.zxid;
    }
    return Math.max(zxid, this.#snapshots[0]?.zxid ?? 0) as Zxid;
  }

  /** Whether the files still show that they began as an export of this state. */
  continues({ laterCount, timeMs, treeZxid, zxid }: NewestTransaction): boolean {
    if (!this.#snapshots.some((snapshot) => snapshot.zxid === treeZxid)) return false;
    const log = this.#logs[segmentIndexOf(this.#logs, zxid)];
    for (const entry of log === undefined ? [] : entriesIn(log)) {
      if (entry.zxid === zxid) return timeOfPayload(entry.payload) === timeMs;
    }
    return laterCount === 0;
  }
}

function* entriesIn({ path }: Segment): Iterable<Pick<SegmentReader, 'payload' | 'zxid'>> {
  const reader = new SegmentReader(path);
  try {
    if (reader.checkHeader() === 'good') while (reader.next() === 'entry') yield reader;
  } finally {
    reader.close();
  }
}

/** `dataLogDir` may be a link to `dataDir`, or a second mount of it. */
function isSameDirectory(first: string, second: string): boolean {
  const [a, b] = [statSync(first), statSync(second)];
  return a.dev === b.dev && a.ino === b.ino;
}

/** A snapshot that Apache ZooKeeper has written. */
export interface SnapshotFile {
  readonly path: string;
  /** It shows every transaction up to this one, and perhaps parts of later ones: Apache takes it while it serves. */
  readonly zxid: Zxid;
  readonly compression: 'none' | 'gzip' | 'snappy';
}

const COMPRESSION = { '': 'none', '.gz': 'gzip', '.snappy': 'snappy' } as const;

/** The snapshots in a directory, newest first; none if it does not exist. */
export function listSnapshots(directory: string): SnapshotFile[] {
  const files: SnapshotFile[] = [];
  for (const name of namesIn(directory)) {
    const match = /^snapshot\.([0-9a-f]{1,14})(|\.gz|\.snappy)$/.exec(name);
    if (match === null) continue;
    files.push({
      path: join(directory, name),
      zxid: Number.parseInt(match[1]!, 16) as Zxid,
      compression: COMPRESSION[match[2] as keyof typeof COMPRESSION],
    });
  }
  return files.sort((a, b) => b.zxid - a.zxid);
}
