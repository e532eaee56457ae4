import {
  type DatabaseRoot,
  type FileHeader,
  PAGE_HEADER_BYTES,
  PageAt,
  type PageFile,
  PageFlags,
  readUint64,
} from './page-file.js';
import { crc32Of, isIntact } from './record-checksum.js';

const NODE_HEADER_BYTES = 8;
const NodeFlags = { overflow: 0x01, database: 0x02 } as const;
/** What a node holds instead of a value on overflow pages: first page, transaction, number of pages. */
const OVERFLOW_REFERENCE_BYTES = 24;
const FIRST_DATA_PAGE = 2;

/** The keys that the parents of a page route to it: from `low` to `high` (exclusive). Undefined is unbounded. */
interface KeyBounds {
  readonly low: Buffer | undefined;
  readonly high: Buffer | undefined;
}

/** A branch or leaf page that LMDB can read safely. The constructor reports any other as damage. */
class Page {
  readonly bytes: Buffer;
  /** The number of nodes. */
  readonly count: number;
  readonly #file: PageFile;
  readonly #header: FileHeader;
  readonly #number: number;
  readonly #isLeaf: boolean;

  constructor(file: PageFile, header: FileHeader, number: number, isLeaf: boolean) {
    this.#file = file;
    this.#header = header;
    this.#number = number;
    this.#isLeaf = isLeaf;
    this.bytes = this.#read(number, file.pageBytes, isLeaf ? PageFlags.leaf : PageFlags.branch);
    this.count = this.bytes.readUInt16LE(PageAt.lower) >> 1;
    this.#checkNodes();
  }

  #read(number: number, sizeBytes: number, kind: number): Buffer {
    const { damaged, pageBytes } = this.#file;
    const { lastPage, transaction } = this.#header;
    if (number < FIRST_DATA_PAGE || number * pageBytes + sizeBytes > (lastPage + 1) * pageBytes)
      damaged(`refers to page ${String(number)}, which does not exist`);
    const bytes = this.#file.read(Buffer.allocUnsafe(sizeBytes), number * pageBytes);
    const isValid =
      readUint64(bytes, PageAt.number) === number &&
      readUint64(bytes, PageAt.transaction) <= transaction &&
      (bytes.readUInt16LE(PageAt.flags) & PageFlags.kinds) === kind;
    if (!isValid) damaged(`has an invalid page at byte ${String(number * pageBytes)}`);
    return bytes;
  }

  /** LMDB leaves no gaps between nodes, so their sizes add up only if the page lists all of them. */
  #checkNodes(): void {
    const { bytes, count } = this;
    const nodesStart = PAGE_HEADER_BYTES + bytes.readUInt16LE(PageAt.upper);
    if (count === 0 || PAGE_HEADER_BYTES + 2 * count > nodesStart || nodesStart > bytes.length)
      this.damaged('an invalid page');
    let usedBytes = 0;
    for (let index = 0; index < count; index += 1) {
      const node = this.#node(index);
      if (node < nodesStart || node + NODE_HEADER_BYTES > bytes.length) this.damaged('an invalid page');
      const end = this.#isLeaf ? this.keyEnd(index) + this.#inlineBytes(index) : this.keyEnd(index);
      if (end > bytes.length) this.damaged('an invalid page');
      usedBytes += (end - node + 1) & ~1;
    }
    if (usedBytes !== bytes.length - nodesStart) this.damaged('a page with missing or damaged records');
  }

  /** A lookup finds a key only if the keys lie within the bounds, and ascend (`checkOrder`). The first node of a branch has no key. */
  checkBounds({ low, high }: KeyBounds): void {
    const first = this.#isLeaf ? 0 : 1;
    if (first >= this.count) return;
    const isWithin = (low === undefined || this.compareKey(first, low) >= 0) && this.#isBelow(this.count - 1, high);
    if (!isWithin) this.damaged('a page with keys out of order');
  }

  checkOrder(): void {
    const { bytes, count } = this;
    const first = this.#isLeaf ? 0 : 1;
    let isOrdered = true;
    for (let index = first + 1; isOrdered && index < count; index += 1) {
      let left = this.keyStart(index - 1);
      let right = this.keyStart(index);
      const leftEnd = this.keyEnd(index - 1);
      const rightEnd = this.keyEnd(index);
      for (; left < leftEnd && right < rightEnd && bytes[left] === bytes[right]; right += 1) left += 1;
      isOrdered = right < rightEnd && (left === leftEnd || bytes[left]! < bytes[right]!);
    }
    if (!isOrdered) this.damaged('a page with keys out of order');
  }

  #isBelow(index: number, high: Buffer | undefined): boolean {
    return high === undefined || this.compareKey(index, high) < 0;
  }

  damaged(what: string): never {
    return this.#file.damaged(`has ${what} at byte ${String(this.#number * this.#file.pageBytes)}`);
  }

  keyStart(index: number): number {
    return this.#node(index) + NODE_HEADER_BYTES;
  }

  keyEnd(index: number): number {
    const node = this.#node(index);
    return node + NODE_HEADER_BYTES + this.#uint16(node + 6);
  }

  key(index: number): Buffer {
    return this.bytes.subarray(this.keyStart(index), this.keyEnd(index));
  }

  compareKey(index: number, other: Buffer): number {
    return this.bytes.compare(other, 0, other.length, this.keyStart(index), this.keyEnd(index));
  }

  /** The page that a node of a branch points to. */
  child(index: number): number {
    return this.valueBytes(index) + this.#flags(index) * 2 ** 32;
  }

  valueBytes(index: number): number {
    const node = this.#node(index);
    return this.#uint16(node) + this.#uint16(node + 2) * 0x10000;
  }

  /** Whether the value follows its key in this page, and is neither a database nor a list of duplicates. */
  isPlain(index: number): boolean {
    return this.#flags(index) === 0;
  }

  isDatabase(index: number): boolean {
    return this.#flags(index) === NodeFlags.database;
  }

  /** The value of a record, read from its overflow pages if it has any. */
  value(index: number): Buffer {
    const start = this.keyEnd(index);
    const sizeBytes = this.valueBytes(index);
    if (this.isPlain(index)) return this.bytes.subarray(start, start + sizeBytes);
    if (this.#flags(index) !== NodeFlags.overflow) this.damaged('an invalid record');
    const first = readUint64(this.bytes, start);
    return this.#read(first, PAGE_HEADER_BYTES + sizeBytes, PageFlags.overflow).subarray(PAGE_HEADER_BYTES);
  }

  #inlineBytes(index: number): number {
    return (this.#flags(index) & NodeFlags.overflow) === 0 ? this.valueBytes(index) : OVERFLOW_REFERENCE_BYTES;
  }

  #node(index: number): number {
    return PAGE_HEADER_BYTES + this.#uint16(PAGE_HEADER_BYTES + 2 * index);
  }

  #flags(index: number): number {
    return this.#uint16(this.#node(index) + 4);
  }

  #uint16(at: number): number {
    return this.bytes[at]! | (this.bytes[at + 1]! << 8);
  }
}

/** LMDB's own limit. */
const DEPTH_MAX = 32;
const INTEGER_KEYS = 0x08;
const UNBOUNDED: KeyBounds = { low: undefined, high: undefined };

export interface Leaf extends KeyBounds {
  readonly page: Page;
}

/** One commit of the file. A read transaction of LMDB must keep its pages from being reused. */
export interface Commit {
  readonly file: PageFile;
  readonly header: FileHeader;
  /** By number: the branch pages of this commit that were validated. Without it, each walk reads them again. */
  readonly branches?: Map<number, Page>;
}

/**
 * The leaves of a database in key order, from the one that `from` belongs to. Each leaf and the branches above it are validated before it is
 * yielded. So is the sibling before the first leaf: a damaged separator could hide a key there.
 */
export function* walkLeaves({ branches, file, header }: Commit, root: DatabaseRoot, from?: Buffer): Iterable<Leaf> {
  if (root.depth > DEPTH_MAX || (root.depth === 0) !== (root.entries === 0))
    file.damaged('has an invalid database root');
  if (root.depth === 0) return;
  const isOrdered = (root.flags & INTEGER_KEYS) === 0;
  const open = (number: number, depth: number, bounds: KeyBounds): Page => {
    const known = depth === 1 ? undefined : branches?.get(number);
    const page = known ?? new Page(file, header, number, depth === 1);
    // A damaged parent may point to the branch of another.
    if (isOrdered) page.checkBounds(bounds);
    if (known !== undefined) return page;
    if (isOrdered) page.checkOrder();
    if (depth > 1) branches?.set(number, page);
    return page;
  };
  function* descend(number: number, depth: number, bounds: KeyBounds, start: Buffer | undefined): Iterable<Leaf> {
    const page = open(number, depth, bounds);
    if (depth === 1) {
      yield { page, low: bounds.low, high: bounds.high };
      return;
    }
    const first = start === undefined ? 0 : childIndexOf(page, start);
    if (depth === 2 && first > 0) open(page.child(first - 1), 1, boundsOf(page, first - 1, bounds));
    for (let index = first; index < page.count; index += 1)
      yield* descend(page.child(index), depth - 1, boundsOf(page, index, bounds), index === first ? start : undefined);
  }
  yield* descend(root.page, root.depth, UNBOUNDED, from);
}

/** Reads all values of a leaf, and verifies their checksums if they have any. Returns the number of bytes that it read. */
export function verifyRecords(page: Page, hasChecksums: boolean): number {
  const { bytes, count } = page;
  let readBytes = bytes.length;
  for (let index = 0; index < count; index += 1) {
    const keyEnd = page.keyEnd(index);
    const value = page.isPlain(index) ? bytes : page.value(index);
    const start = value === bytes ? keyEnd : 0;
    if (value !== bytes) readBytes += value.length;
    if (!hasChecksums) continue;
    if (!isIntact(crc32Of(bytes, page.keyStart(index), keyEnd), value, start, start + page.valueBytes(index)))
      page.damaged('a record with a wrong checksum in the page');
  }
  return readBytes;
}

/** Visits all leaves of a database, and checks that no record is missing. */
export function walkDatabase(commit: Commit, root: DatabaseRoot, visit: (page: Page) => void): void {
  let entries = 0;
  for (const { page } of walkLeaves(commit, root)) {
    visit(page);
    entries += page.count;
  }
  if (entries !== root.entries)
    commit.file.damaged(`has ${String(entries)} records in a database that counts ${String(root.entries)}`);
}

function childIndexOf(branch: Page, key: Buffer): number {
  let low = 0;
  let high = branch.count - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (branch.compareKey(middle, key) <= 0) low = middle;
    else high = middle - 1;
  }
  return low;
}

function boundsOf(branch: Page, index: number, { low, high }: KeyBounds): KeyBounds {
  return {
    low: index === 0 ? low : branch.key(index),
    high: index + 1 < branch.count ? branch.key(index + 1) : high,
  };
}
