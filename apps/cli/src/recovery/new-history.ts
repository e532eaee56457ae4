import { releaseCounterPaths, withLastRelease } from '@corral/live-config/internal';
import {
  ELECTIONS_UNSEEN_MAX,
  EPOCH_MAX,
  epochAt,
  epochOf,
  EPOCHS_RESERVED,
  formatZxid,
  type Zxid,
  zxidOf,
} from '@corral/primitives';
import type { BackupTree, NewHistory, ZnodeRewrite } from '@corral/storage';
import { CommandFailedError, UsageError } from '../command.js';
import { DECISIONS, undoneLines } from './decisions.js';

/** Release numbers follow the epoch, so they too are higher after every restore. */
const RELEASES_PER_EPOCH = 100;

/** What an ensemble does first when it continues from this tree in a new epoch. */
export function newHistoryOf(tree: BackupTree, epoch: number, timeMs: number): NewHistory {
  const rewrites: ZnodeRewrite[] = [];
  for (const path of releaseCounterPaths(tree.znodes('/'))) {
    const { data, version } = tree.get(path)!;
    const raised = withLastRelease(data, epoch * RELEASES_PER_EPOCH);
    if (raised !== data) rewrites.push({ path, data: raised, version });
  }
  return { epoch, timeMs, sessionIds: tree.sessionIds, rewrites };
}

/** What continues safely in the new epoch, and what cannot. */
export function newHistoryLines(epoch: number): string[] {
  const first = zxidOf(epoch, 0);
  return [
    `Continues in epoch ${epoch}:`,
    `  Zxids and fencing tokens are above ${formatZxid(first)} (${first}). If you know of a higher one, repeat with --after.`,
    `  Configuration releases are numbered from ${epoch * RELEASES_PER_EPOCH + 1}.`,
    '  All sessions are closed. Running clients reconnect, learn that their session expired, and begin a new one.',
    'Cannot be kept:',
    '  Counters, id blocks, sequence numbers and znode versions go back, and their later values will be issued again.',
    '    Raise counters and id blocks before their users continue.',
    '  Queue messages that were acknowledged later are delivered again.',
    '  Leases that were granted later are gone. Leases that were released later are back until their TTL ends.',
    ...undoneLines(DECISIONS),
  ];
}

/**
 * The epoch in which an ensemble continues after it has lost its newest history. Fencing tokens are zxids, so it has to exceed every epoch
 * of that history, which cannot be looked up. The margin covers a recent backup. The clock covers an old one, and earlier restores that
 * left no record.
 * @throws CommandFailedError if too few epochs would remain
 */
export function nextEpoch(knownEpoch: number, nowMs: number): number {
  const byClock = epochAt(nowMs);
  const epoch = Math.max(knownEpoch, byClock) + ELECTIONS_UNSEEN_MAX;
  if (epoch <= EPOCH_MAX - EPOCHS_RESERVED) return epoch;
  const cause =
    byClock > knownEpoch
      ? `the clock says ${new Date(nowMs).toISOString()}; correct it`
      : `the highest known epoch is ${knownEpoch}; check --after and the restored-epoch file of the backup`;
  throw new CommandFailedError(`epoch ${epoch} is too close to the limit of ${EPOCH_MAX}: ${cause}`);
}

/** The epoch of `--after`, a zxid or a fencing token; 0 without the option. @throws UsageError */
export function epochOfAfter(text: string | undefined): number {
  if (text === undefined) return 0;
  const zxid = /^(?:0x[0-9a-f]+|\d+)$/i.test(text) ? Number(text) : NaN;
  if (Number.isSafeInteger(zxid)) return epochOf(zxid as Zxid);
  throw new UsageError(
    `--after takes a zxid such as 0x100000003 or a fencing token such as 4294967299, not ${JSON.stringify(text)}`,
  );
}
