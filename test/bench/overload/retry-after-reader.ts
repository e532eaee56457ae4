/** In HPACK's static table, which has 61 entries. */
const RETRY_AFTER_INDEX = 53;
const DYNAMIC_INDEX_MIN = 62;
/** A table of 4,096 bytes holds no more. */
const DYNAMIC_ENTRIES_MAX = 128;

/**
 * Finds `retry-after` in the header blocks (RFC 7541) of one HTTP/2 connection, and skips everything else. Huffman coding does not shorten
 * one or two digits, so servers send them as text.
 */
export class RetryAfterReader {
  /** The dynamic table, newest first: seconds, or 0 for another header. */
  readonly #table: number[] = [];
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  /** Seconds, or 0 without the header. Requires every block of the connection, in order. */
  read(block: Buffer): number {
    this.#block = block;
    this.#at = 0;
    let seconds = 0;
    while (this.#at < block.length) seconds = this.#field() || seconds;
    return seconds;
  }

  #field(): number {
    const first = this.#block[this.#at]!;
    if (first >= 0x80) return this.#table[this.#integer(0x7f) - DYNAMIC_INDEX_MIN] ?? 0;
    const isAdded = first >= 0x40;
    const isTableSize = !isAdded && first >= 0x20;
    const name = this.#integer(isAdded ? 0x3f : isTableSize ? 0x1f : 0x0f);
    if (isTableSize) return 0;
    if (name === 0) this.#skipText();
    const start = this.#skipText();
    const seconds = name === RETRY_AFTER_INDEX ? Number(this.#block.toString('latin1', start, this.#at)) : 0;
    if (isAdded && this.#table.unshift(seconds) > DYNAMIC_ENTRIES_MAX) this.#table.pop();
    return seconds;
  }

  /** Returns where it began. */
  #skipText(): number {
    const length = this.#integer(0x7f);
    this.#at += length;
    return this.#at - length;
  }

  #integer(mask: number): number {
    let value = this.#block[this.#at++]! & mask;
    for (let shift = 0, hasMore = value === mask; hasMore; shift += 7) {
      const byte = this.#block[this.#at++]!;
      value += (byte & 0x7f) << shift;
      hasMore = byte >= 0x80;
    }
    return value;
  }
}
