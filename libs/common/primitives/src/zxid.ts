/**
 * A transaction id: the leader's epoch in the upper 32 bits, a counter within the epoch in the lower 32.
 *
 * It is a number, because a BigInt per request would be slow. A double is exact up to 2^53, which leaves 21 bits for the epoch:
 * enough for 24 days with one election per second, or for 239 years with one per hour.
 * `zxidOf` enforces this limit.
 */
export type Zxid = number & { readonly __brand: 'Zxid' };

/** The distance between two epochs. */
const EPOCH_UNIT = 0x1_0000_0000;

/** The highest epoch that a Zxid can carry (2^21 - 1). */
export const EPOCH_MAX = 0x1f_ffff;

/**
 * The most elections that a lost ensemble is assumed to have held after its newest known epoch. A restore skips at least this many epochs,
 * so such a jump reveals a restore.
 */
export const ELECTIONS_UNSEEN_MAX = 1000;

/** The highest counter of an epoch. After it there must be a new election. */
export const COUNTER_MAX = 0xffff_ffff;

/** The zxid before any transaction. */
export const ZXID_ZERO = 0 as Zxid;

/** @throws RangeError if epoch or counter is out of range. */
export function zxidOf(epoch: number, counter: number): Zxid {
  if (!Number.isInteger(epoch) || epoch < 0 || epoch > EPOCH_MAX) {
    throw new RangeError(`epoch ${String(epoch)} is outside 0..${String(EPOCH_MAX)}`);
  }
  if (!Number.isInteger(counter) || counter < 0 || counter > COUNTER_MAX) {
    throw new RangeError(`zxid counter ${String(counter)} is outside 0..${String(COUNTER_MAX)}`);
  }
  return (epoch * EPOCH_UNIT + counter) as Zxid;
}

/** The epoch in which the transaction was proposed. */
export function epochOf(zxid: Zxid): number {
  return Math.floor(zxid / EPOCH_UNIT);
}

/** The position of the transaction within its epoch. */
export function counterOf(zxid: Zxid): number {
  return zxid >>> 0;
}

/** Formats a zxid as ZooKeeper does, such as `0x100000003`. */
export function formatZxid(zxid: Zxid): string {
  return `0x${zxid.toString(16)}`;
}
