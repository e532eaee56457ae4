import { pathFault } from '@corral/model';
import { isEncrypted } from '../encryption/encrypted-value.js';
import { limits } from '../limits.js';
import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import { escapePropertyKey, escapePropertyValue } from './properties.js';

/** Property names as Spring knows them, `servers[0].port`, and their text. */
export type Properties = ReadonlyMap<string, string>;

/** A tree as properties, and what Spring Cloud Zookeeper's layout cannot hold. */
export interface PropertiesView {
  readonly properties: Properties;
  /** Names that were left out, and why. */
  readonly skipped: ReadonlyMap<string, string>;
}

/** Lays a tree of texts out as properties, by the names that Spring gives them. */
export function toProperties(tree: ConfigTree): PropertiesView {
  const properties = new Map<string, string>();
  const skipped = new Map<string, string>();
  for (const [name, text] of propertiesOf(tree)) {
    const fault = faultOf(name, text);
    if (fault === undefined) properties.set(name, text);
    else skipped.set(name, fault);
  }
  for (const ancestor of new Set([...properties.keys()].flatMap(ancestorsOf))) {
    if (properties.get(ancestor) !== '') continue;
    properties.delete(ancestor);
    skipped.set(ancestor, 'an empty text with others below it cannot be told from a folder');
  }
  return { properties, skipped };
}

/** Where a property lies below its context: Spring puts a slash for every dot. */
export function propertyPath(name: string): string {
  return name.replaceAll('.', '/');
}

/** The names above a name. */
export function ancestorsOf(name: string): string[] {
  const parts = name.split('.');
  return parts.slice(1).map((_, i) => parts.slice(0, i + 1).join('.'));
}

/** Properties as the text of a `.properties` document, in the order of their names. */
export function propertiesText(properties: Properties): string {
  return [...properties.entries()]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${escapePropertyKey(name)}=${escapePropertyValue(value)}\n`)
    .join('');
}

/** Every value of a tree, by the name that Spring gives it. */
export function* propertiesOf(value: ConfigValue, name?: string): Generator<readonly [name: string, text: string]> {
  if (Array.isArray(value) && value.length > 0) {
    for (const [i, item] of (value as readonly ConfigValue[]).entries()) yield* propertiesOf(item, `${name}[${i}]`);
  } else if (isTree(value)) {
    for (const [key, item] of Object.entries(value)) yield* propertiesOf(item, propertyName(name, key));
  } else if (name !== undefined) yield [name, typeof value === 'object' ? '' : String(value)];
}

/** Spring takes `"[a.b]"` for a key that is one step though it has dots, and puts no dot before it. */
export function propertyName(above: string | undefined, key: string): string {
  if (above === undefined) return key;
  return key.startsWith('[') ? above + key : `${above}.${key}`;
}

function faultOf(name: string, text: string): string | undefined {
  if (Buffer.byteLength(text) > limits.znodeBytesMax) return `is over ${limits.znodeBytesMax} bytes`;
  if (isEncrypted(text)) return 'is encrypted';
  if (name.includes('/')) return 'a slash in a name would read as a dot';
  return pathFault(`/${propertyPath(name)}`);
}
