import { OpCode, parentPath, ROOT_PATH, sequentialPathFault } from '@corral/model';
import {
  type HotPath,
  MalformedRecordError,
  type ReadHotPathsResponse,
  readMultiReadRequest,
  readMultiRequest,
  type RecordReader,
} from '@corral/wire';

/** A report covers the last whole period and the one under way. */
const PERIOD_MS = 5_000;
/** Enough to tell a path with 1 % of the requests. */
const SAMPLES_PER_PERIOD = 2_000;
const PATH_LENGTH_MAX = 1_000;
/** Deeper znodes count for their ancestor at this depth: a report takes time for each level. */
const DEPTH_MAX = 16;
/** A multi can have thousands. Those that come later are rare. */
const PATHS_MAX = 10_000;
/** Sequential znodes count under their name without the number. */
const SEQUENCE_NUMBER = /\d{10}$/;

/**
 * Estimates how often clients ask for each path. While there are few requests, each is a sample. Under load one in many is, and stands for those that were passed
 * over, which cost a subtraction each.
 */
export class RequestSamples {
  /** Requests up to the next sample. */
  #left = 1;
  /** One request in so many is a sample, on average. */
  #interval = 1;
  #taken = 0;
  #period = 0;
  #current: CountsByPath = new Map();
  #last: CountsByPath = new Map();
  #random = 1;

  /** Counts a request, and answers whether it is a sample. */
  take(): boolean {
    this.#left -= 1;
    return this.#left === 0;
  }

  /** Adds the paths of a sample. `nowMs` is monotonic. */
  add(paths: Iterable<string>, kind: 'reads' | 'writes', nowMs: number): void {
    this.#enterPeriod(nowMs);
    const requests = { reads: 0, writes: 0, [kind]: this.#interval };
    for (const path of paths) {
      if (path.length > PATH_LENGTH_MAX || sequentialPathFault(path) !== undefined) continue;
      const name = ancestorOf(path).replace(SEQUENCE_NUMBER, '');
      if (this.#current.size < PATHS_MAX || this.#current.has(name)) addCounts(this.#current, name, requests);
    }
    this.#taken += 1;
    if (this.#taken % SAMPLES_PER_PERIOD === 0) this.#interval *= 2;
    this.#left = this.#nextDistance();
  }

  #enterPeriod(nowMs: number): void {
    const period = Math.floor(nowMs / PERIOD_MS);
    if (period === this.#period) return;
    this.#last = period === this.#period + 1 ? this.#current : new Map<string, RequestCounts>();
    this.#current = new Map();
    this.#period = period;
    this.#interval = Math.max(1, Math.floor((this.#interval * this.#taken) / SAMPLES_PER_PERIOD));
    this.#taken = 0;
  }

  /** Random, with the interval as its mean: of a client that reads and writes in turns, even distances would show only one of both. */
  #nextDistance(): number {
    let next = this.#random;
    next ^= next << 13;
    next ^= next >>> 17;
    next ^= next << 5;
    this.#random = next;
    return 1 + ((next >>> 0) % (2 * this.#interval - 1));
  }

  /** The paths with the most requests. `nowMs` is monotonic. */
  report(limit: number, nowMs: number): ReadHotPathsResponse {
    this.#enterPeriod(nowMs);
    const counts = new Map<string, RequestCounts>(this.#last);
    for (const [path, requests] of this.#current) addCounts(counts, path, requests);
    return { periodMs: PERIOD_MS + Math.floor(nowMs % PERIOD_MS), paths: hottest(counts, limit) };
  }
}

const ancestorOf = (path: string): string => path.split('/', DEPTH_MAX + 1).join('/');

/** Requests for one path. */
interface RequestCounts {
  readonly reads: number;
  readonly writes: number;
}

/** Requests by path. */
type CountsByPath = Map<string, RequestCounts>;

/** Adds requests to those of a path. */
function addCounts(counts: CountsByPath, path: string, { reads, writes }: RequestCounts): void {
  const before = counts.get(path);
  counts.set(path, { reads: reads + (before?.reads ?? 0), writes: writes + (before?.writes ?? 0) });
}

/**
 * No more than `limit` paths, the hottest first. A path with too few requests to be named counts for the subtree that it is in: ten thousand instances with a
 * request each show as requests below their service.
 */
function hottest(counts: CountsByPath, limit: number): HotPath[] {
  const total = Array.from(counts.values(), sumOf).reduce((sum, count) => sum + count, 0);
  const isNamed = (requests: RequestCounts): boolean => counts.size <= limit || sumOf(requests) * limit >= total;
  const found: HotPath[] = [];
  /** What is left of each subtree, by the depth of its root. */
  const levels: CountsByPath[] = [];
  const leave = (path: string, requests: RequestCounts): void => {
    addCounts((levels[depthOf(path)] ??= new Map()), path, requests);
  };
  for (const [path, requests] of counts) {
    if (path === ROOT_PATH || isNamed(requests)) found.push({ path, isSubtree: false, ...requests });
    else leave(parentPath(path), requests);
  }
  for (let depth = levels.length - 1; depth >= 0; depth -= 1) {
    for (const [path, requests] of levels[depth] ?? []) {
      if (depth === 0 || isNamed(requests)) found.push({ path, isSubtree: true, ...requests });
      else leave(parentPath(path), requests);
    }
  }
  return found.sort((a, b) => sumOf(b) - sumOf(a)).slice(0, Math.max(0, limit));
}

const sumOf = ({ reads, writes }: RequestCounts): number => reads + writes;

const depthOf = (path: string): number => (path === ROOT_PATH ? 0 : path.split('/').length - 1);

/** Requests for one znode. They begin with its path. */
const KINDS: Readonly<Record<number, 'reads' | 'writes'>> = {
  [OpCode.exists]: 'reads',
  [OpCode.getData]: 'reads',
  [OpCode.getAcl]: 'reads',
  [OpCode.getChildren]: 'reads',
  [OpCode.getChildren2]: 'reads',
  [OpCode.getAllChildrenNumber]: 'reads',
  [OpCode.create]: 'writes',
  [OpCode.create2]: 'writes',
  [OpCode.createContainer]: 'writes',
  [OpCode.createTtl]: 'writes',
  [OpCode.delete]: 'writes',
  [OpCode.setData]: 'writes',
  [OpCode.setAcl]: 'writes',
  [OpCode.multi]: 'writes',
};

/** Adds the request whose body the reader stands at. The reader stays where it is. */
export function addSample(samples: RequestSamples, type: number, reader: RecordReader, nowMs: number): void {
  const at = reader.offset;
  samples.add(pathsOf(type, reader), KINDS[type] ?? 'reads', nowMs);
  reader.offset = at;
}

function pathsOf(type: number, reader: RecordReader): string[] {
  try {
    if (type === OpCode.multi) return readMultiRequest(reader).map(({ path }) => path ?? '');
    if (type === OpCode.multiRead) return readMultiReadRequest(reader).map(({ path }) => path ?? '');
    return KINDS[type] === undefined ? [] : [reader.readString() ?? ''];
  } catch (error) {
    if (error instanceof MalformedRecordError) return [];
    throw error;
  }
}
