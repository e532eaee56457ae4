import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { errorCodeOf, formatZxid, type Logger, type Zxid } from '@corral/primitives';
import {
  ApacheFiles,
  importFromApache,
  newestTransactionOf,
  renameDurably,
  replaceFile,
  syncDirectory,
} from '@corral/storage';
import { StartFailedError } from '../start-failure.js';
import type { StorageLayout } from './storage-layout.js';

/** What Apache's files held when Corral last looked at them. */
interface SeenFiles {
  readonly signature: string;
  readonly lastZxid: Zxid;
}

const SEEN_FILE = 'apache-files.json';
const SUPERSEDED = 'superseded-';
/** Files of the server that belong to no particular tree. */
const KEPT = new Set(['lock', 'audit', 'next-session-id', 'session-secret', SEEN_FILE]);

/**
 * Imports the data of Apache ZooKeeper: at the first start in its directory, and again whenever Apache has continued there since.
 * @throws StartFailedError if both servers may have writes that the other lacks; ImportFailedError, LogDamagedError
 */
export async function importApacheData(layout: StorageLayout, isMember: boolean, logger: Logger): Promise<void> {
  const apache = new ApacheFiles(layout.apacheSnapshotDirectory, layout.apacheLogDirectory);
  const seenFile = join(layout.homeDirectory, SEEN_FILE);
  const seen = readSeen(seenFile);
  const lastZxid = apache.signature === seen?.signature ? seen.lastZxid : apache.lastZxid();
  const hasContinued = lastZxid > (seen?.lastZxid ?? 0);
  if (existsSync(layout.treeFile)) {
    if (hasContinued && (await supersedes(apache, layout, { isMember, lastZxid, seen }))) {
      logger('warn', 'found newer data of Apache ZooKeeper; moved the previous tree and log aside', {
        apacheZxid: formatZxid(lastZxid),
        movedTo: moveAside(layout),
      });
    }
  } else if (isMember && seen !== undefined && !hasContinued) {
    // The tree was lost after the import. The member must resynchronize, and not vote with stale data.
    return;
  }
  await importFromApache({
    snapshotDirectory: layout.apacheSnapshotDirectory,
    logDirectory: apache.logDirectory,
    treeFile: layout.treeFile,
    uncommittedDirectory: isMember ? layout.logDirectory : undefined,
    logger,
  });
  const now: SeenFiles = { signature: apache.signature, lastZxid };
  if (now.signature !== seen?.signature) replaceFile(seenFile, Buffer.from(JSON.stringify(now)), 0o600);
}

interface Comparison {
  readonly isMember: boolean;
  /** Of Apache's files. */
  readonly lastZxid: Zxid;
  /** Unknown in directories of earlier releases. */
  readonly seen: SeenFiles | undefined;
}

/** Whether Apache's files replace Corral's. @throws StartFailedError if their histories may have diverged */
async function supersedes(apache: ApacheFiles, layout: StorageLayout, comparison: Comparison): Promise<boolean> {
  const { isMember, lastZxid, seen } = comparison;
  const own = await newestTransactionOf(layout.treeFile, layout.logDirectory);
  // An ensemble has one history, in which the higher zxid is the later state.
  if (isMember) return lastZxid > own.zxid;
  if (seen === undefined && lastZxid <= own.zxid) return false;
  const hasNoOwnWrites = own.zxid <= (seen?.lastZxid ?? 0);
  if (hasNoOwnWrites || apache.continues(own)) return lastZxid > own.zxid;
  const corralDirectories = [...new Set([layout.homeDirectory, dirname(layout.logDirectory)])];
  const apacheDirectories = [...new Set([layout.apacheSnapshotDirectory, apache.logDirectory])];
  throw new StartFailedError(
    `found two histories, and each may have writes that the other lacks: ZooKeeper's files in ${apacheDirectories.join(' and ')} ` +
      `end at ${formatZxid(lastZxid)}, Corral's in ${corralDirectories.join(' and ')} at ${formatZxid(own.zxid)}. ` +
      'Compare them with "corral inspect log", and rename the directories of the one that you do not want to serve',
  );
}

/** The tree moves last, so a start after a crash in between comes here again. @returns where it is now */
function moveAside({ homeDirectory, logDirectory, treeFile }: StorageLayout): string {
  const name = `${SUPERSEDED}${new Date().toISOString().replace(/[-:.]/g, '')}`;
  const move = (directory: string, entries: readonly string[]): void => {
    mkdirSync(join(directory, name), { recursive: true, mode: 0o700 });
    for (const entry of entries) renameDurably(join(directory, entry), join(directory, name, entry));
    syncDirectory(directory);
  };
  const movable = (directory: string): string[] =>
    readdirSync(directory).filter((entry) => !KEPT.has(entry) && !entry.startsWith(SUPERSEDED));
  for (const directory of new Set([dirname(logDirectory), homeDirectory])) {
    move(
      directory,
      movable(directory).filter((entry) => join(directory, entry) !== treeFile),
    );
  }
  move(homeDirectory, movable(homeDirectory));
  mkdirSync(logDirectory, { mode: 0o700 });
  return join(homeDirectory, name);
}

/** A damaged file counts as missing. */
function readSeen(file: string): SeenFiles | undefined {
  try {
    const seen = JSON.parse(readFileSync(file, 'utf8')) as Partial<SeenFiles> | null;
    return typeof seen?.signature === 'string' && typeof seen.lastZxid === 'number' ? (seen as SeenFiles) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || errorCodeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}
