/** Makes edits in the syntax tree of a YAML or JSON document, and prints it again. Comments and order stay, but the layout may change. */
import type { Document, Scalar } from 'yaml';
import { yamlPackage } from '../formats/yaml-package.js';
import type { Path } from './key-path.js';
import { type PathEdit, valueOfJson } from './tree-edits.js';
import { type Collection, nodesOf, outermostOf, type Place, placesIn } from './yaml-nodes.js';

/** Returns `undefined` if there is no such text, as when a removed value had an anchor. The caller checks the meaning of any other. */
export function reprint(content: string, edits: readonly PathEdit[], format: 'json' | 'yaml'): string | undefined {
  const { isCollection, isMap, isPair, isScalar } = yamlPackage();
  const parsed = nodesOf(content);
  const places = new Map([...placesIn(parsed.contents)].map((place) => [place.name, place]));
  const document: Document = parsed;
  if (!isMap(document.contents)) document.contents = document.createNode({});
  const nodeAt = (place: Place | undefined): unknown => (isPair(place?.item) ? place.item.value : place?.item);

  const put = (path: Path, node: unknown): Place => {
    const name = path.join('.');
    const old = places.get(name);
    if (isPair(old?.item)) return ((old.item.value = node as never), old);
    const above = path.slice(0, -1);
    let parent = old === undefined ? places.get(above.join('.')) : old.parent;
    const step = path.at(-1)!;
    if (above.length > 0 && !isCollection(nodeAt(parent)))
      parent = put(above, document.createNode(typeof step === 'number' ? [] : {}));
    const collection = (above.length === 0 ? document.contents : nodeAt(parent)) as Collection;
    const item = (isMap(collection) ? document.createPair(step, node) : node) as Place['item'];
    (collection.items as unknown[])[isMap(collection) ? collection.items.length : Number(step)] = item;
    return places.set(name, { name, collection, item, parent }).get(name)!;
  };

  for (const { json, path } of edits) {
    const old = places.get(path.join('.'));
    if (json !== undefined) {
      const node = document.createNode(valueOfJson(json));
      const replaced = nodeAt(old);
      put(path, Object.assign(node, isScalar(replaced) && { comment: replaced.comment }));
    } else if (old !== undefined) {
      const gone = outermostOf(old);
      const items: unknown[] = gone.collection.items;
      items.splice(items.indexOf(gone.item), 1);
      for (let place = old; places.delete(place.name) && place !== gone;) place = place.parent!;
    }
  }
  try {
    const text = format === 'json' ? `${printJson(document.contents, '')}\n` : document.toString({ lineWidth: 0 });
    return content.includes('\r\n') ? text.replace(/\r?\n/gu, '\r\n') : text;
  } catch {
    return undefined;
  }
}

/** `JSON.stringify` would round long numbers, and drop the zero of 1.10. */
function printJson(node: unknown, indent: string): string {
  const { isCollection, isMap, isPair } = yamlPackage();
  if (isPair(node)) return `${printJson(node.key, indent)}: ${printJson(node.value, indent)}`;
  if (!isCollection(node)) {
    const { source, value } = node as Scalar;
    return (typeof value === 'number' ? source : undefined) ?? JSON.stringify(value);
  }
  const lines = node.items.map((item) => `\n${indent}  ${printJson(item, `${indent}  `)}`).join();
  const body = lines === '' ? '' : `${lines}\n${indent}`;
  return isMap(node) ? `{${body}}` : `[${body}]`;
}
