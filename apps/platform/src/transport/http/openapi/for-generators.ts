/** These rules make every schema of the document safe for openapi-generator with its default options, so no route has to know them. */
import type { OpenAPIObject } from '@nestjs/swagger';

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly nullable?: boolean;
  readonly format?: string;
  readonly enum?: readonly unknown[] | undefined;
  /** The only value of a flag that is absent unless it is set. */
  readonly 'x-const'?: unknown;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
}

type Schemas = Readonly<Record<string, Schema>>;

/** Returns the document as it is served. `responseNames` are the named schemas that describe answers. */
export function forGenerators(document: OpenAPIObject, responseNames: readonly string[]): OpenAPIObject {
  const named = document.components?.schemas as Schemas;
  const visit = (node: unknown, isResponse: boolean): unknown => {
    if (Array.isArray(node)) return node.map((item) => visit(item, isResponse));
    if (typeof node !== 'object' || node === null) return node;
    const schema = withSafeScalar(isResponse ? opened(mergedUnion(node, named)) : withUnsetCollections(node));
    return Object.fromEntries(
      Object.entries(schema).map(([key, value]): [string, unknown] => {
        const beginsResponse = node === named ? responseNames.includes(key) : key === 'responses';
        // Generated clients cannot read a stream of events, so its schema stays exact for the people who do.
        return [
          key,
          key === 'example' ? value : visit(value, (isResponse || beginsResponse) && key !== 'text/event-stream'),
        ];
      }),
    );
  };
  return visit(document, false) as OpenAPIObject;
}

/** A number without a format gets 32 bits, which hold no timestamp or fencing token. Python compares a boolean with its `enum` as text. */
function withSafeScalar(schema: Schema): Schema {
  if (schema.type === 'integer') return { ...schema, format: 'int64' };
  if (schema.type === 'number') return { ...schema, format: 'double' };
  if (schema.type !== 'boolean') return schema;
  return { ...schema, enum: undefined, ...(schema.enum?.length === 1 && { 'x-const': schema.enum[0] }) };
}

/** Java sends an unset list or map as an empty one unless it may be null, so a change of an instance's weight would remove its tags. */
function withUnsetCollections(schema: Schema): Schema {
  if (schema.properties === undefined) return schema;
  const fields = Object.entries(schema.properties).map(([name, field]): [string, Schema] => {
    const isCollection = field.type === 'array' || field.type === 'object';
    return [name, isCollection && schema.required?.includes(name) !== true ? { ...field, nullable: true } : field];
  });
  return { ...schema, properties: Object.fromEntries(fields) };
}

/** Go and Java reject a field that they do not know unless the schema allows it, so a client would fail at the next upgrade. */
function opened(schema: Schema): Schema {
  return schema.type === 'object' ? { additionalProperties: true, ...schema } : schema;
}

/** Go ignores the values of `kind`, and fails if an object fits several members of a union. One object with all their fields has no such doubt. */
function mergedUnion(schema: Schema, named: Schemas): Schema {
  const { anyOf, oneOf = anyOf, ...rest } = schema;
  const members = oneOf?.map((each) => (each.$ref === undefined ? each : named[each.$ref.split('/').at(-1)!]!));
  if (members?.every((each) => each.properties !== undefined) !== true) return schema;
  const properties: Record<string, Schema> = {};
  for (const [name, field] of members.flatMap((each) => Object.entries(each.properties!))) {
    const known = properties[name] ?? field;
    properties[name] = { ...known, enum: known.enum && field.enum && [...new Set([...known.enum, ...field.enum])] };
  }
  const required = Object.keys(properties).filter((name) => members.every((each) => each.required?.includes(name)));
  return { ...rest, type: 'object', properties, ...(required.length > 0 && { required }) };
}
