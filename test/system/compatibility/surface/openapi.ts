/** The routes of an OpenAPI document, with their parameters and the fields of their bodies. */
import { Surface } from './surface.js';

interface Schema {
  readonly $ref?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly allOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly 'x-const'?: boolean;
}

interface Body {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly in: string }[];
  readonly requestBody?: Body;
  readonly responses?: Readonly<Record<string, Body>>;
}

export interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

export function readOpenApi({ paths, components }: OpenApiDocument): Surface {
  const surface = new Surface();
  const visit = (owner: string, schema: Schema | undefined, open: readonly string[]): void => {
    if (schema === undefined) return;
    const { $ref, properties = {}, items, additionalProperties, allOf = [], oneOf = [], anyOf = [] } = schema;
    if ($ref !== undefined && !open.includes($ref)) {
      visit(owner, components?.schemas?.[$ref.slice($ref.lastIndexOf('/') + 1)], [...open, $ref]);
    }
    const values = typeof additionalProperties === 'object' ? additionalProperties : undefined;
    for (const part of [items, values, ...allOf, ...oneOf, ...anyOf]) visit(owner, part, open);
    const literals = schema['x-const'] === undefined ? (schema.enum ?? []) : [schema['x-const']];
    surface.add(owner, [...Object.keys(properties), ...literals.map((value) => `'${String(value)}'`)]);
    for (const [name, property] of Object.entries(properties)) visit(`${owner} ${name}`, property, open);
  };
  const visitBody = (owner: string, body: Body | undefined): void => {
    for (const { schema } of Object.values(body?.content ?? {})) visit(owner, schema, []);
  };
  for (const [path, operations] of Object.entries(paths)) {
    for (const [method, { parameters = [], requestBody, responses = {} }] of Object.entries(operations)) {
      // The names of path parameters are not on the wire.
      const route = `${method.toUpperCase()} ${path.replaceAll(/\{\w+\}/g, '{}')}`;
      const successes = Object.keys(responses).filter((status) => Number(status) < 400);
      const named = parameters
        .filter((each) => each.in !== 'path')
        .map((each) => `${each.in}=${each.name.toLowerCase()}`);
      surface.add(route, [...successes, ...named]);
      visitBody(`${route} body`, requestBody);
      for (const status of successes) visitBody(`${route} ${status}`, responses[status]);
    }
  }
  return surface;
}
