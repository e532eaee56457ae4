import { nodeName, parentPath } from '@corral/model';
import { type Allocate, dataLengthOf, dataOf, withData } from './record.js';
import { subtree } from './subtree.js';
import type { TreeStore } from './tree-store.js';

/*
 * Quotas in ZooKeeper's format: for a path /a/b, the znode /zookeeper/quota/a/b/zookeeper_limits holds the limits and
 * .../zookeeper_stats the usage. Both are text: `count=5,bytes=-1`, and with hard limits
 * `count=5,bytes=-1=;byteHardLimit=-1;countHardLimit=7`. -1 means no limit.
 */

export const QUOTA_ROOT = '/zookeeper/quota';
const LIMITS_NODE = 'zookeeper_limits';
export const STATS_NODE = 'zookeeper_stats';

export const limitsPath = (path: string): string => `${QUOTA_ROOT}${path}/${LIMITS_NODE}`;
export const statsPath = (path: string): string => `${QUOTA_ROOT}${path}/${STATS_NODE}`;

/** The content of a limits or stats znode. */
export class QuotaValues {
  readonly #values: Map<string, number>;

  private constructor(values: Map<string, number>) {
    this.#values = values;
  }

  /** Undefined if the text is invalid. An empty text has no limits. */
  static parse(data: Uint8Array | null): QuotaValues | undefined {
    if (data === null) return undefined;
    const values = new Map<string, number>();
    const text = asciiOf(data);
    for (const pair of text === '' ? [] : text.split(/[,;]+/u)) {
      const match = /^([^=]+)=([+-]?\d{1,15})=?$/u.exec(pair);
      if (match === null) return undefined;
      values.set(match[1]!, Number(match[2]));
    }
    return new QuotaValues(values);
  }

  static of(count: number, bytes: number): QuotaValues {
    return new QuotaValues(new Map([['count', count], ['bytes', bytes]])); // prettier-ignore
  }

  get count(): number {
    return this.#value('count');
  }

  get bytes(): number {
    return this.#value('bytes');
  }

  get countHardLimit(): number {
    return this.#value('countHardLimit');
  }

  get bytesHardLimit(): number {
    return this.#value('byteHardLimit');
  }

  #value(key: string): number {
    return this.#values.get(key) ?? -1;
  }

  /** The sum of both. */
  plus(count: number, bytes: number): QuotaValues {
    const values = new Map(this.#values);
    values.set('count', this.count + count);
    values.set('bytes', this.bytes + bytes);
    return new QuotaValues(values);
  }

  encode(): Uint8Array {
    const others = [...this.#values.keys()].filter((key) => key !== 'count' && key !== 'bytes').sort();
    const tail = others.length === 0 ? '' : `=${others.map((key) => `;${key}=${String(this.#value(key))}`).join('')}`;
    return bytesOf(`count=${String(this.count)},bytes=${String(this.bytes)}${tail}`);
  }
}

/** The paths that have a quota. Usually empty; then a request costs one comparison. */
export class QuotaPaths {
  readonly #paths = new Set<string>();

  add(path: string): void {
    this.#paths.add(path);
  }

  delete(path: string): void {
    this.#paths.delete(path);
  }

  /** The nearest path with a quota, at or above this one. */
  covering(path: string): string | undefined {
    if (this.#paths.size === 0) return undefined;
    for (let at = path; at !== '' && at !== '/'; at = parentPath(at)) {
      if (this.#paths.has(at)) return at;
    }
    return undefined;
  }
}

function asciiOf(data: Uint8Array): string {
  return String.fromCharCode(...data.subarray(0, 4096));
}

function bytesOf(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/** Updates the stats znodes of all paths that have a quota. */
export class QuotaTracker {
  readonly #store: TreeStore;
  readonly #allocate: Allocate;
  readonly #paths = new QuotaPaths();

  /** Reads the quotas from the store. */
  constructor(store: TreeStore, allocate: Allocate) {
    this.#store = store;
    this.#allocate = allocate;
    for (const path of subtree(store, QUOTA_ROOT)) {
      if (nodeName(path) === LIMITS_NODE) this.#paths.add(subjectOf(parentPath(path)));
    }
  }

  /** The nearest path with a quota, at or above this one. */
  covering(path: string): string | undefined {
    return this.#paths.covering(path);
  }

  /** A znode with `bytes` of data was created. */
  created(path: string, bytes: number): void {
    if (path.startsWith(QUOTA_ROOT)) this.#quotaNodeCreated(parentPath(path), nodeName(path));
    this.count(path, 1, bytes);
  }

  deleted(path: string, bytes: number): void {
    if (path.startsWith(QUOTA_ROOT) && nodeName(path) === LIMITS_NODE) this.#paths.delete(subjectOf(parentPath(path)));
    this.count(path, -1, -bytes);
  }

  #quotaNodeCreated(parent: string, name: string): void {
    const subject = subjectOf(parent);
    if (name === LIMITS_NODE) this.#paths.add(subject);
    if (name === STATS_NODE) this.#writeStats(parent, this.#usageOf(subject));
  }

  /** The number of znodes in a subtree and the size of their data. */
  #usageOf(path: string): QuotaValues {
    const record = this.#store.get(path);
    if (record === undefined) return QuotaValues.of(0, 0);
    return QuotaValues.of(this.#store.countBelow(path) + 1, this.#store.dataBytesBelow(path) + dataLengthOf(record));
  }

  /** Adds to the usage of the quota that covers the path. */
  count(path: string, count: number, bytes: number): void {
    const subject = this.#paths.covering(path);
    if (subject === undefined) return;
    const record = this.#store.get(statsPath(subject));
    if (record === undefined) return;
    const figures = QuotaValues.parse(dataOf(record)) ?? QuotaValues.of(0, 0);
    this.#writeStats(QUOTA_ROOT + subject, figures.plus(count, bytes));
  }

  /** Changes the data without version, zxid or watch event, as ZooKeeper does. */
  #writeStats(quotaPath: string, figures: QuotaValues): void {
    const path = `${quotaPath}/${STATS_NODE}`;
    const record = this.#store.get(path);
    if (record === undefined) return;
    const lengthBefore = dataLengthOf(record);
    const written = withData(record, figures.encode(), this.#allocate);
    this.#store.put(path, written);
    this.#store.state.dataSizeBytes += dataLengthOf(written) - lengthBefore;
  }
}

/** `/zookeeper/quota/a/b` is the quota of `/a/b`. */
function subjectOf(quotaPath: string): string {
  return quotaPath.slice(QUOTA_ROOT.length);
}
