/** One release of an application as keys and values. Pure. */
import type { ConfigTree, ConfigValue } from '@corral/live-config';
import {
  isTree,
  type LevelDocument,
  mergeLevels,
  propertiesOf,
  propertiesText,
  propertyName,
  propertyPath,
} from '@corral/live-config/internal';

export type DataFormat = 'none' | 'properties' | 'yaml';
export type Pair = readonly [key: string, value: string];

/**
 * The keys of `NAMESPACE/APPLICATION/` are its effective values, with the namespace's defaults. Those of `NAMESPACE/APPLICATION,PROFILE/`
 * are only what the profile sets, because Spring lays the contexts of several profiles over each other.
 */
export class ReleaseKeys {
  /** What lists show. */
  readonly #listed = new Map<string, string>();
  /** Whole documents, which would repeat every value in a list. They are found by their full key. */
  readonly #unlisted = new Map<string, () => string>();

  /** `home` is `NAMESPACE/APPLICATION`; `scopes` are the documents of the defaults and of the application. */
  constructor(
    readonly revision: string,
    home: string,
    scopes: readonly (readonly LevelDocument[])[],
    dataFormat: DataFormat,
  ) {
    for (const profile of new Set(scopes.flat().map((document) => document.profile))) {
      const profiles = profile === undefined ? [] : [profile];
      const context = [home, ...profiles].join(',');
      const effective = mergeLevels(scopes, profiles);
      const own = scopes.map((documents) => documents.filter((document) => document.profile === profile));
      const layer = profile === undefined ? effective : mergeLevels(own, profiles);
      for (const name of layer.documents.keys()) {
        const { content, format } = effective.documents.get(name)!;
        if (format === 'text') this.#listed.set(`${context}/${name}`, content);
        else this.#unlisted.set(`${context}/${name}`, () => content);
      }
      const values = layer === effective ? effective.values : restricted(effective.values, layer.values);
      this.#addValues(context, values, dataFormat);
    }
  }

  get(key: string): Pair[] {
    const value = this.#listed.get(key) ?? this.#unlisted.get(key)?.() ?? this.#listed.get(nested(key));
    return value === undefined ? [] : [[key, value]];
  }

  list(prefix: string): Pair[] {
    const pairs = [...this.#listed].filter(([key]) => key.startsWith(prefix));
    // Spring watches a file as a prefix.
    return pairs.length === 0 ? this.get(prefix) : pairs;
  }

  #addValues(context: string, values: ConfigTree, dataFormat: DataFormat): void {
    const properties = new Map(propertiesOf(values));
    for (const [name, text] of properties) this.#listed.set(`${context}/${propertyPath(name)}`, text);
    // JSON is YAML.
    const files = { yaml: () => JSON.stringify(values, undefined, 2), properties: () => propertiesText(properties) };
    this.#unlisted.set(`${context}.yml`, files.yaml).set(`${context}.yaml`, files.yaml);
    this.#unlisted.set(`${context}.properties`, files.properties);
    if (dataFormat !== 'none') this.#listed.set(`${context}/data`, files[dataFormat]());
  }
}

/** A dot in a key nests, so a key that was `log.level` in Consul is listed as `log/level`. */
const nested = (key: string): string =>
  key
    .split('/')
    .map((part, index) => (index < 2 ? part : part.replaceAll('.', '/')))
    .join('/');

/** A property without its list indexes: a list is replaced whole. */
const stemOf = (name: string): string => name.replace(/\[\d+\].*/s, '');

/** The part of `values` that `layer` sets. It compares properties, because `a.b: 1` and `a: {b: 1}` are the same one. */
function restricted(values: ConfigTree, layer: ConfigTree): ConfigTree {
  const stems = new Set([...propertiesOf(layer)].map(([name]) => stemOf(name)));
  const keep = (tree: ConfigTree, above?: string): [string, ConfigValue][] =>
    Object.entries(tree).flatMap(([key, value]): [string, ConfigValue][] => {
      const name = propertyName(above, key);
      if (!isTree(value)) return stems.has(stemOf(name)) ? [[key, value]] : [];
      const kept = keep(value, name);
      return kept.length === 0 ? [] : [[key, Object.fromEntries(kept)]];
    });
  return Object.fromEntries(keep(values));
}
