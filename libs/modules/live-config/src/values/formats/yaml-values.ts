import type { Pair, ParsedNode, Scalar, YAMLMap } from 'yaml';
import { TooLargeError } from '../errors.js';
import { limits } from '../limits.js';
import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import type { ScalarReading } from './scalars.js';
import { yamlPackage } from './yaml-package.js';

/** Its value is merged into the map where it stands, unless it is in quotes. */
export const MERGE_KEY = '<<';

type Node = ParsedNode | null;

/** Makes values of YAML nodes. What aliases refer to is shared, so that references to references do not grow. */
export class YamlValues {
  readonly #document: string;
  readonly #readScalar: ScalarReading;
  readonly #fail: (offset: number, reason: string) => never;
  readonly #anchors = new Map<string, ConfigValue>();
  #mergedKeys = 0;

  constructor(document: string, readScalar: ScalarReading, fail: (offset: number, reason: string) => never) {
    this.#document = document;
    this.#readScalar = readScalar;
    this.#fail = fail;
  }

  /** @throws ParseError for an alias without an anchor before it; TooLargeError */
  of(node: Node): ConfigValue {
    if (node === null) return this.#readScalar('', null);
    if (yamlPackage().isAlias(node)) {
      const value = this.#anchors.get(node.source);
      if (value !== undefined) return value;
      return this.#fail(node.range[0], `there is no anchor ${JSON.stringify(node.source)} before this alias`);
    }
    const value = this.#valueOf(node);
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, value);
    return value;
  }

  #valueOf(node: Exclude<ParsedNode, { source: string; anchor?: never }>): ConfigValue {
    const { isMap, isPair, isSeq } = yamlPackage();
    if (isMap(node)) return this.#tree(node as YAMLMap<Scalar, Node>);
    if (isSeq(node)) {
      // The items of !!omap and !!pairs are pairs. They are read as written: maps with one key each.
      return node.items.map((item) =>
        isPair(item) ? this.#tree({ items: [item as Pair<Scalar, Node>] }) : this.of(item as Node),
      );
    }
    const { value, source = '', type, tag } = node as Scalar;
    if (typeof value === 'string' && (type !== 'PLAIN' || tag !== undefined)) return value;
    // An explicit tag may give more than JSON knows: !!binary, !!timestamp.
    if (typeof value === 'object' && value !== null) return source;
    return this.#readScalar(source, value as string | number | boolean | null);
  }

  #tree({ items }: Pick<YAMLMap<Scalar, Node>, 'items'>): ConfigTree {
    const own = new Map<string, ConfigValue>();
    const merged = new Map<string, ConfigValue>();
    for (const { key, value } of items) {
      const name = String(key.value);
      if (key.anchor !== undefined) this.#anchors.set(key.anchor, name);
      const read = this.of(value);
      const sources = name === MERGE_KEY && key.type === 'PLAIN' ? treesIn(read) : undefined;
      if (sources === undefined) own.set(name, read);
      else for (const source of sources) this.#merge(merged, source);
    }
    if (merged.size === 0) return Object.fromEntries(own);
    return Object.fromEntries([...merged, ...own]);
  }

  /** The first map that has a key wins. */
  #merge(merged: Map<string, ConfigValue>, source: ConfigTree): void {
    for (const [key, value] of Object.entries(source)) {
      this.#mergedKeys += 1;
      if (!merged.has(key)) merged.set(key, value);
    }
    if (this.#mergedKeys > limits.treeValuesMax) {
      throw new TooLargeError(`number of merged keys in ${this.#document}`, this.#mergedKeys, limits.treeValuesMax);
    }
  }
}

/** What can be merged: a map, or a list of maps. */
function treesIn(value: ConfigValue): readonly ConfigTree[] | undefined {
  const all = Array.isArray(value) ? (value as readonly ConfigValue[]) : [value];
  return all.every(isTree) ? all : undefined;
}
