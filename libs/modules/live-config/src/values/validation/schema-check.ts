import { type LevelDocument, mergeLevels } from '../effective.js';
import type { ValidationIssue } from '../errors.js';
import { limits } from '../limits.js';
import { valueAt } from '../look-up.js';
import { type CompiledSchema, compileSchema } from './json-schema.js';
import { viewFor } from './schema-view.js';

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
