import { formatZxid, type LastTransaction, type Zxid } from '@corral/primitives';
import { isNextTransaction, readTransaction, RecordReader } from '@corral/wire';
import type { TransactionLog } from '@corral/zab';

/** Transactions between the tree and the log are missing, so a start would lose writes. */
export class HistoryGapError extends Error {
  override readonly name = 'HistoryGapError';

  constructor(
    /** The newest transaction that the tree holds. */
    readonly treeZxid: Zxid,
    /** The oldest transaction after `treeZxid` that the log holds. */
    readonly logZxid: Zxid,
  ) {
    super(
      `the tree ends at ${formatZxid(treeZxid)} and the log goes on at ${formatZxid(logZxid)}: transactions between them are missing; ` +
        'put the missing files of the tree or the log back, from a backup if need be',
    );
  }
}

/**
 * The first transaction after the tree must have the next zxid, begin a later epoch, or record a skip.
 * @throws HistoryGapError when it does not.
 */
export function checkHistory(appliedZxid: Zxid, log: TransactionLog): void {
  for (const entry of log.read(appliedZxid)) {
    if (!isNextTransaction(appliedZxid, entry)) throw new HistoryGapError(appliedZxid, entry.zxid);
    return;
  }
}

/** Returns the newest transaction of the tree and the log. */
export function findLastTransaction(appliedZxid: Zxid, log: TransactionLog): LastTransaction {
  const zxid = Math.max(appliedZxid, log.lastZxid) as Zxid;
  for (const { bytes } of log.read(Math.max(0, zxid - 1) as Zxid)) {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    return { zxid, timeMs: readTransaction(new RecordReader().reset(buffer, 0, buffer.length)).header.timeMs };
  }
  return { zxid, timeMs: undefined };
}
