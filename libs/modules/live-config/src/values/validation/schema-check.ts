import { beginningsOf } from '../dotted-keys.js';
import { type LevelDocument, mergeLevels } from '../effective.js';
import type { ValidationIssue } from '../errors.js';
import { asValues } from '../formats/scalars.js';
import { limits } from '../limits.js';
import { valueAt } from '../look-up.js';
import { type ConfigTree, type ConfigValue, isTree } from '../tree.js';
import { type CompiledSchema, compileSchema } from './json-schema.js';

/** The schema of the merged tree; any other name is a document's. */
export const APPLICATION_SCHEMA = '*';

/** Documents and their schemas: plain values, which can be sent to a worker thread. */
export interface SchemaCheck {
  /** From the weakest scope to the strongest, in the clear. */
  readonly scopes: readonly (readonly LevelDocument[])[];
  readonly schemas: readonly (readonly [name: string, schema: unknown])[];
  /** The combinations of profiles that subscribers use or could use. */
  readonly profileSets: readonly (readonly string[])[];
  /** If true, a dotted key does not nest its value, which is how schemas saw it up to 0.3.0. */
  readonly isLiteral?: boolean;
}

/** Schemas ready for use, with their names. */
export type CompiledSchemas = readonly (readonly [name: string, check: CompiledSchema, schema: unknown])[];

/** @throws InvalidInputError */
export function compileSchemas(schemas: SchemaCheck['schemas']): CompiledSchemas {
  return schemas.map(([name, schema]) => [name, compileSchema(schema, `schema ${name}`), schema]);
}

/** What the schemas reject in any of the combinations, up to a bound. `onSchema` is called before each use of a schema. */
export function schemaIssues(
  { isLiteral = false, scopes, profileSets }: Omit<SchemaCheck, 'schemas'>,
  compiled: CompiledSchemas,
  onSchema?: (name: string) => void,
): ValidationIssue[] {
  const issues: ValidationIssue[] = [];
  const untyped = scopes.flat().filter(({ format }) => format === 'properties');
  const isUntyped = (name: string, text: string): boolean => untyped.some(({ value }) => valueAt(value, name) === text);
  for (const profiles of profileSets) {
    const { documents, values } = mergeLevels(scopes, profiles);
    for (const [name, check, root] of compiled) {
      const value = name === APPLICATION_SCHEMA ? values : documents.get(name)?.value;
      if (value === undefined) continue;
      onSchema?.(name);
      issues.push(
        ...check(isLiteral ? value : viewFor(value, { root, isUntyped })).map(({ path, message }) => ({
          document: name,
          path,
          message,
          profiles,
        })),
      );
    }
    if (issues.length >= limits.issuesMax) break;
  }
  return issues;
}

// Shows a value to its schema as a program reads it: `server.port` and `server: { port }` are one key, and the texts of a properties file
// have no type. The schema guides that, so a key that merely contains dots, such as a host name, stays whole.

type Schema = Readonly<Record<string, unknown>>;

interface SchemaViewInputs {
  readonly root: unknown;
  /** Tells whether the text with this dotted name comes from a format that has only texts. */
  readonly isUntyped: (name: string, text: string) => boolean;
}

const objectOf = (value: unknown): Schema => (typeof value === 'object' && value !== null ? (value as Schema) : {});

function viewFor(
  value: ConfigValue,
  inputs: SchemaViewInputs,
  given: readonly unknown[] = [inputs.root],
  name = '',
): ConfigValue {
  const schemas = branchesOf(given, inputs.root);
  if (schemas.length === 0) return value;
  const below = (key: number | string, item: ConfigValue, its: readonly unknown[]): ConfigValue =>
    viewFor(item, inputs, its, name === '' ? `${key}` : `${name}.${key}`);
  if (Array.isArray(value))
    return (value as readonly ConfigValue[]).map((item, i) =>
      below(
        i,
        item,
        schemas.map((each) => itemSchemaOf(each, i)),
      ),
    );
  if (isTree(value)) {
    const entries = [...respelled(value, schemas, inputs.root)];
    return Object.fromEntries(entries.map(([key, item]) => [key, below(key, item, schemasOfKey(schemas, key))]));
  }
  return typeof value === 'string' && inputs.isUntyped(name, value) ? typed(value, schemas) : value;
}

/** Returns these schemas with all that they refer to or combine. */
function branchesOf(given: readonly unknown[], root: unknown): Schema[] {
  const all = new Set(given);
  for (const each of all) {
    const { $ref, allOf, anyOf, oneOf, then, else: otherwise } = objectOf(each);
    for (const branch of [allOf, anyOf, oneOf, then, otherwise].flat()) all.add(branch);
    if (typeof $ref !== 'string' || !/^#(?:\/|$)/u.test($ref)) continue;
    all.add(
      $ref
        .split('/')
        .slice(1)
        .reduce((at, step) => objectOf(at)[step.replaceAll('~1', '/').replaceAll('~0', '~')], root),
    );
  }
  return [...all].filter((each): each is Schema => typeof each === 'object' && each !== null);
}

const itemSchemaOf = ({ items, prefixItems }: Schema, index: number): unknown =>
  objectOf(prefixItems)[index] ?? (Array.isArray(items) ? items[index] : items);

function schemasOfKey(schemas: readonly Schema[], key: string): unknown[] {
  return schemas.flatMap(({ additionalProperties, patternProperties, properties }) => {
    const matching = Object.entries(objectOf(patternProperties)).flatMap(([pattern, each]) =>
      new RegExp(pattern, 'u').test(key) ? [each] : [],
    );
    if (Object.hasOwn(objectOf(properties), key)) matching.push(objectOf(properties)[key]);
    return matching.length > 0 ? matching : [additionalProperties];
  });
}

const isSection = (schema: Schema): boolean =>
  [schema['type']].flat().includes('object') ||
  ['properties', 'patternProperties', 'additionalProperties', 'required'].some((keyword) => keyword in schema);

/** Spells the keys of one object as its schemas do. */
function respelled(tree: ConfigTree, schemas: readonly Schema[], root: unknown): Map<string, ConfigValue> {
  const declared = new Set(
    schemas.flatMap(({ properties, required }) => [
      ...Object.keys(objectOf(properties)),
      ...(Array.isArray(required) ? (required as string[]) : []),
    ]),
  );
  const beginnings = new Set([...declared].flatMap(beginningsOf));
  const flatten = ([key, value]: readonly [string, ConfigValue]): (readonly [string, ConfigValue])[] =>
    isTree(value) && beginnings.has(key) && !declared.has(key)
      ? Object.entries(value).flatMap(([step, item]) => flatten([`${key}.${step}`, item]))
      : [[key, value]];
  const entries = new Map(Object.entries(tree).flatMap(flatten));
  const sections = new Map<string, [string, ConfigValue][]>();
  for (const [key, value] of entries) {
    // A name may have both a value and names below it, and then they cannot nest.
    const canHold = (name: string): boolean =>
      (!entries.has(name) || isTree(entries.get(name))) &&
      (declared.has(name) || !isTree(value)) &&
      holdsSections(name);
    const section = declared.has(key) ? undefined : beginningsOf(key).find(canHold);
    if (section === undefined) continue;
    if (!sections.has(section)) sections.set(section, []);
    sections.get(section)!.push([key.slice(section.length + 1), value]);
    entries.delete(key);
  }
  for (const [name, moved] of sections)
    entries.set(name, { ...(entries.get(name) as ConfigTree | undefined), ...Object.fromEntries(moved) });
  return entries;

  /** The entries of a map are split only if they must be objects, because otherwise the whole key may be an entry. */
  function holdsSections(name: string): boolean {
    const branches = branchesOf(schemasOfKey(schemas, name), root);
    return (
      branches.some(isSection) && (declared.has(name) || branches.every(({ type = 'object' }) => type === 'object'))
    );
  }
}

/** Reads a text as the number or boolean that its schemas ask for, unless one of them allows a text. */
function typed(text: string, schemas: readonly Schema[]): ConfigValue {
  const types = schemas.flatMap((each) =>
    [each['type'], [each['enum'], each['const']].flat().map((one) => typeof one)].flat(),
  );
  if (types.includes('string')) return text;
  if (types.includes('boolean') && (text === 'true' || text === 'false')) return text === 'true';
  const isNumber =
    (types.includes('integer') || types.includes('number')) && /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/iu.test(text);
  return isNumber ? asValues(text, Number(text)) : text;
}
