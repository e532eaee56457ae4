/** docs/reference/http.md, from the platform's OpenAPI document. */
import { linkTo, paragraphs, table } from './markdown.js';
import { withServer } from './with-server.js';

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly description?: string;
  readonly enum?: readonly unknown[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly required?: readonly string[];
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxItems?: number;
  readonly nullable?: boolean;
}

interface Message {
  readonly description?: string;
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly operationId: string;
  readonly summary?: string;
  readonly description?: string;
  readonly parameters?: readonly {
    name: string;
    in: string;
    required?: boolean;
    description?: string;
    schema?: Schema;
  }[];
  readonly requestBody?: Message;
  readonly responses: Readonly<Record<string, Message>>;
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const INTRODUCTION =
  'A platform serves these routes on port 8181. See [The protocol](../integrations/protocol.md) for tokens, watches and errors. Required fields are bold.';

export async function httpReference(): Promise<string> {
  const { components, paths } = await withServer(
    async (_member, platform) => (await (await fetch(`${platform}/openapi.json`)).json()) as Document,
  );
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      group: `${/^\/v1\/(\w+)/.exec(path)?.[1] ?? 'server'} routes`,
      text: operationText(`${method.toUpperCase()} ${path}`, operation),
    })),
  );
  const groups = [...new Set(operations.map(({ group }) => group))].sort();
  return paragraphs([
    INTRODUCTION,
    [...groups, 'Schemas'].map(linkTo).join(' · '),
    ...groups.flatMap((name) => [
      `## ${name}`,
      ...operations.filter(({ group }) => group === name).map(({ text }) => text),
    ]),
    '## Schemas',
    ...Object.keys(components.schemas)
      .sort()
      .map((name) => schemaText(name, components.schemas[name]!)),
  ]);
}

function operationText(route: string, operation: Operation): string {
  const { description, operationId, parameters = [], requestBody, responses, summary } = operation;
  const rows = (place: string, { content = {}, description: text = '' }: Message): string[][] => {
    const schemas = Object.values(content).flatMap(({ schema }) => schema ?? []);
    return [
      [place, '', schemas.map(typeOf).join(' or '), text],
      ...schemas.flatMap((each) => fieldsOf(each)).map((row) => ['', ...row]),
    ];
  };
  return paragraphs([
    `### ${operationId}`,
    `\`${route}\``,
    summary,
    description,
    table(
      ['Part', 'Field', 'Type', 'Description'],
      [
        ...parameters
          .filter((each) => each.in !== 'path')
          .map(({ schema = {}, ...each }) => [
            each.in,
            nameOf(each.name, each.required),
            typeOf(schema),
            each.description ?? '',
          ]),
        ...(requestBody === undefined ? [] : rows('body', requestBody)),
        ...Object.entries(responses).flatMap(([status, response]) =>
          status === 'default' ? [] : rows(status, response),
        ),
      ],
    ),
  ]);
}

function schemaText(name: string, schema: Schema): string {
  const type = schema.properties === undefined ? `Type: ${typeOf(schema)}` : undefined;
  return paragraphs([
    `### ${name}`,
    schema.description,
    type,
    table(['Field', 'Type', 'Description'], fieldsOf(schema)),
  ]);
}

/** The fields of objects without a name follow their parent, as `parent.field`. */
function fieldsOf(schema: Schema, prefix = ''): string[][] {
  const { additionalProperties: values, items, properties = {}, required } = schema;
  return [
    ...Object.entries(properties).flatMap(([name, field]) => [
      [nameOf(prefix + name, required?.includes(name)), typeOf(field), field.description ?? ''],
      ...fieldsOf(field, `${prefix}${name}.`),
    ]),
    ...(items === undefined ? [] : fieldsOf(items, `${prefix.slice(0, -1)}[].`)),
    ...(typeof values === 'object' ? fieldsOf(values, `${prefix}*.`) : []),
    ...(schema.allOf ?? schema.oneOf ?? schema.anyOf ?? []).flatMap((part) => fieldsOf(part, prefix)),
  ];
}

const nameOf = (name: string, isRequired = false): string => (isRequired ? `**\`${name}\`**` : `\`${name}\``);

function typeOf(schema: Schema): string {
  const { $ref, additionalProperties: values, allOf, items, maximum, maxItems, minimum = 0, type = 'any' } = schema;
  const parts = allOf ?? schema.oneOf ?? schema.anyOf;
  if (schema.nullable === true) return `${typeOf({ ...schema, nullable: false })} or null`;
  if ($ref !== undefined) return linkTo($ref.split('/').at(-1)!);
  if (parts !== undefined) return [...new Set(parts.map(typeOf))].join(allOf ? ' and ' : ' or ');
  if (schema.enum !== undefined) return schema.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (items !== undefined) return `list of ${typeOf(items)}${maxItems === undefined ? '' : `, at most ${maxItems}`}`;
  if (typeof values === 'object') return `map of ${typeOf(values)}`;
  return maximum === undefined ? type : `${type}, ${minimum} to ${maximum}`;
}
