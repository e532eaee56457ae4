/**
 * `X-Consul-Index`: the newest zxid that the platform knew when it first saw a result, followed by one byte of the result's hash.
 *
 * A zxid alone would not do. Self-preservation changes results without a transaction, and platforms see the same result at different
 * zxids. The hash tells a platform whether a higher index from another one stands for the result that it has itself. The sum stays
 * below 2^63, and is exact in a double for the first 8,191 elections.
 */
const HASH_BITS = 8n;
/** How far changes without a transaction may have carried another platform's index beyond the ensemble's zxid. */
const LEAD_MAX = 4096n;

export const hashOf = (index: bigint): number => Number(BigInt.asUintN(Number(HASH_BITS), index));

/** The index of a new result, which is above `previous`. */
export function nextIndex(previous: bigint, zxid: number, hash: number): bigint {
  const next = (previous >> HASH_BITS) + 1n;
  return ((next > zxid ? next : BigInt(zxid)) << HASH_BITS) | BigInt(hash);
}

/**
 * The index of a result after a client has shown `seen`. The platform must have caught up with the ensemble, so that a client with
 * another result has an older one. An index that no platform can have given changes nothing.
 */
export function mergedIndex(own: bigint, seen: bigint, zxid: number): bigint {
  if (seen <= own || seen >> HASH_BITS > BigInt(zxid) + LEAD_MAX) return own;
  return hashOf(seen) === hashOf(own) ? seen : nextIndex(seen, zxid, hashOf(own));
}
