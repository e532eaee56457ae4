import { APPLICATION_SCHEMA, isTree } from '@corral/live-config/internal';
import type { KeyDocument } from './key-documents.js';
import { FILE_DOCUMENT, PROPERTIES_DOCUMENT } from './key-table.js';
import { isJsonNumber } from './native-keys.js';
import type { ScopeKeys } from './scope-keys.js';

type SchemaNode = Readonly<Record<string, unknown>>;

/** This is what a schema says about one property. It only guides a write, because the release is validated as any other. */
interface Declaration {
  /** The schema names this many steps of the property, so `db.host` has 1 if the schema names only `db`. */
  readonly depth: number;
  readonly isComplete: boolean;
  readonly types: readonly string[];
}

/**
 * This class decides in which document a value is stored, and with which type. A schema checks only its own document, so a value in
 * another one could override a checked value without being checked itself.
 */
export class KeySchemas {
  readonly #documents: readonly KeyDocument[];

  /** `schemas` are those of the scope, by their names. */
  constructor(
    keys: ScopeKeys,
    private readonly schemas: ReadonlyMap<string, unknown>,
  ) {
    this.#documents = [...(keys.defaults?.documents.values() ?? []), ...keys.own.documents.values()];
  }

  /** Returns the names of the documents that have a schema and add to the merged values. */
  checkedDocuments(): string[] {
    return [...this.schemas.keys()]
      .filter((name) => this.#documents.some((each) => each.name === name && isTree(each.value)))
      .sort();
  }

  /** Returns the document whose schema names the property. `usual` is where the value would go without schemas. */
  declaringDocument(property: string, usual: string): string | undefined {
    const names = [...this.schemas.keys()].filter((name) => name !== APPLICATION_SCHEMA).sort();
    const declaring = names.filter((name) => this.#declaration(name, property).isComplete);
    return declaring.includes(usual) ? usual : declaring.at(-1);
  }

  /** Returns the document for a value that the scope does not have yet. */
  documentFor(property: string, usual: string): string {
    const declaring = this.declaringDocument(property, usual);
    if (declaring !== undefined) return declaring;
    const depthIn = (name: string): number => this.#declaration(name, property).depth;
    const checked = this.checkedDocuments();
    const depth = Math.max(...checked.map(depthIn));
    const closest = checked.filter((name) => depthIn(name) === depth);
    // A properties document has only strings, so a value that must have another type needs a different one.
    const unchecked = usual === PROPERTIES_DOCUMENT && this.typesOf(property, usual).length > 0 ? FILE_DOCUMENT : usual;
    return [usual, FILE_DOCUMENT].find((name) => closest.includes(name)) ?? closest.at(-1) ?? unchecked;
  }

  /** Returns the types that the schemas require of a property in a document. The list is empty if a string is accepted. */
  typesOf(property: string, document: string): readonly string[] {
    return [document, APPLICATION_SCHEMA]
      .map((name) => this.#declaration(name, property).types)
      .flatMap((types) => (types.includes('string') ? [] : types));
  }

  #declaration(schema: string, property: string): Declaration {
    return declarationOf(this.schemas.get(schema), property);
  }
}

/** Returns the text as a JSON literal if it is a value of one of the types. A final line break, such as `echo` adds, is ignored. */
export function literalOf(text: string, types: readonly string[]): string | undefined {
  const literal = text.replace(/\r?\n$/u, '');
  const isNumber = (types.includes('number') || types.includes('integer')) && isJsonNumber(literal);
  return isNumber || (types.includes('boolean') && (literal === 'true' || literal === 'false')) ? literal : undefined;
}

function declarationOf(schema: unknown, property: string): Declaration {
  const steps = property.split(/\.|(?=\[\d+\])/u);
  let nodes = alternativesOf([schema], schema);
  let depth = 0;
  for (const step of steps) {
    const isItem = /^\[\d+\]$/u.test(step);
    const named = nodes.flatMap((node) => (isItem ? node['items'] : childOf(node['properties'], step)) ?? []);
    if (named.length > 0) depth += 1;
    nodes = alternativesOf(named.length > 0 ? named : nodes.map((node) => node['additionalProperties']), schema);
  }
  const types = nodes.flatMap((node) => {
    const values = [node['enum'] ?? node['const'] ?? []].flat();
    return [node['type'] ?? values.map((value) => typeof value)].flat().map(String);
  });
  return { depth, isComplete: depth > 0 && nodes.length > 0, types };
}

const childOf = (parent: unknown, name: string): unknown =>
  typeof parent === 'object' && parent !== null && Object.hasOwn(parent, name)
    ? (parent as SchemaNode)[name]
    : undefined;

/** Returns the schemas together with all that they combine or refer to. Each is visited once, because references may form a cycle. */
function alternativesOf(schemas: readonly unknown[], root: unknown): SchemaNode[] {
  const found = new Set(schemas);
  for (const node of found) {
    const reference = childOf(node, '$ref');
    if (typeof reference === 'string' && /^#(?:\/|$)/u.test(reference))
      found.add(reference.split('/').slice(1).reduce(childOf, root));
    for (const keyword of ['allOf', 'anyOf', 'oneOf'])
      for (const part of [childOf(node, keyword)].flat()) found.add(part);
  }
  return [...found].filter((node): node is SchemaNode => typeof node === 'object' && node !== null);
}
