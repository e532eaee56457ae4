/** Writes the response schemas of the OpenAPI document from the TypeScript types. With `--check`, fails if they are outdated. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import generator from 'ts-json-schema-generator';
import ts from 'typescript';

const PLATFORM = join(import.meta.dirname, '../../apps/platform/src');
const NAMES_FILE = join(PLATFORM, 'response-types.ts');
const CONTRACT = join(import.meta.dirname, '../../libs/api/api/src/contract');
const FILE = join(PLATFORM, 'transport/http/openapi/response-schemas.generated.ts');
const HEAD = '// Generated from the types of the responses by "npm run generate -- client-types". Do not edit.\n\n';

/** The recursive types of JSON values, which generated clients should decode as any value. */
const ANY_JSON = new Set(['ConfigValue']);
const TIMESTAMP = /(?:^at|^since|At|Since|Until|From)Ms$/;

// This configuration resolves packages to their sources, so nothing has to be built first.
const { options } = ts.getParsedCommandLineOfConfigFile(join(import.meta.dirname, 'tsconfig.lint.json'), {}, ts.sys);
const tableFiles = [CONTRACT, PLATFORM]
  .flatMap((root) => readdirSync(root, { recursive: true }).map((file) => join(root, file)))
  .filter(
    (file) => /(?<!\.spec)\.ts$/.test(file) && /: Feature<\w+Operations> (= )?\{/.test(readFileSync(file, 'utf8')),
  )
  .sort();
const program = ts.createProgram([NAMES_FILE, ...tableFiles], options);
const config = { ...generator.DEFAULT_CONFIG, expose: 'none', topRef: false, extraTags: ['fractional', 'overlapping'] };

const parser = generator.createParser(program, config, (parsers) =>
  parsers.addNodeParser({
    supportsNode: (node) => ts.isTypeAliasDeclaration(node) && ANY_JSON.has(node.name.text),
    createType: () => new generator.AnyType(),
  }),
);
const parse = (node) => parser.createType(node, new generator.Context());

/** The members of the first interface with this name in a file. */
function membersOf(file, name) {
  const find = (node) =>
    ts.isInterfaceDeclaration(node) && node.name.text === name ? node : ts.forEachChild(node, find);
  return find(program.getSourceFile(file)).members;
}

const named = membersOf(NAMES_FILE, 'ResponseTypes').map(({ name, type }) => [name.text, parse(type)]);
const nameById = new Map(named.map(([name, type]) => [generator.derefType(type).getId(), name]));
if (nameById.size !== named.length) throw new Error(`${NAMES_FILE} gives one type two names; remove one of them`);

// Named types are marked and stay inline at first, because the formatter cannot extend a reference.
const formatter = generator.createFormatter(config, (formatters, child) => {
  const objects = new generator.ObjectTypeFormatter(child);
  formatters.addTypeFormatter({
    supportsType: (type) => nameById.has(type.getId()),
    getDefinition: (type) => ({ ...objects.getDefinition(type), schemaName: nameById.get(type.getId()) }),
    getChildren: () => [],
  });
});

/** Converts JSON Schema to the dialect of OpenAPI 3.0. Objects stay open, so that later releases can add fields. */
function toOpenApi(definition, field = '') {
  const {
    schemaName,
    fractional,
    overlapping,
    const: constant,
    anyOf,
    properties,
    items,
    additionalProperties,
    ...schema
  } = definition;
  if (schemaName !== undefined) return { $ref: `#/components/schemas/${schemaName}` };
  const inner = (part) => toOpenApi({ fractional, ...part });
  if (Array.isArray(schema.type)) {
    const { type, ...rest } = schema;
    return { ...rest, oneOf: type.map((kind) => inner({ type: kind })) };
  }
  if (schema.type === 'number' && !fractional) Object.assign(schema, { type: 'integer', minimum: schema.minimum ?? 0 });
  if (constant !== undefined) schema.enum = [constant];
  const choices = anyOf?.map(inner);
  if (choices?.every((choice) => choice.type === 'string' && choice.enum !== undefined)) {
    Object.assign(schema, { type: 'string', enum: choices.flatMap((choice) => choice.enum) });
  } else if (choices !== undefined) schema[overlapping ? 'anyOf' : 'oneOf'] = choices;
  if (items !== undefined) schema.items = inner(Array.isArray(items) ? itemOfTuple(items) : items);
  if (properties !== undefined) {
    schema.properties = Object.fromEntries(
      Object.entries(properties).map(([name, property]) => [name, toOpenApi(property, name)]),
    );
  } else if (schema.type === 'object') {
    schema.additionalProperties = additionalProperties ? inner(additionalProperties) : true;
  }
  const notes = [
    schema.description,
    TIMESTAMP.test(field) && !schema.description?.includes('since 1970') && 'Unix time in milliseconds.',
  ].filter(Boolean);
  if (notes.length > 0) schema.description = notes.join(' ').replaceAll(/\{@link +(\S+?) *\}/g, '`$1`');
  return schema;
}

/** OpenAPI 3.0 has no tuples, so a tuple becomes a list of fixed length. */
function itemOfTuple(items) {
  const kinds = new Set(items.map((item) => JSON.stringify({ ...item, title: undefined })));
  if (kinds.size > 1) throw new Error(`a response has a tuple of ${[...kinds].join(' and ')}; use an object instead`);
  return JSON.parse([...kinds][0]);
}

/** An exported object with one line for each schema. */
function table(comment, name, entries) {
  const lines = entries.map(([key, schema]) => `  ${JSON.stringify(key)}: ${JSON.stringify(schema)},\n`);
  return `/** ${comment} */\nexport const ${name}: Readonly<Record<string, object>> = {\n${lines.join('')}};\n`;
}

/** The tables that a file declares or makes, each with its name and the interface of its operations. */
function tablesIn(source) {
  const nameIn = (node) =>
    ts.isPropertyAssignment(node) && node.name.text === 'name' ? node.initializer.text : ts.forEachChild(node, nameIn);
  return source.statements
    .flatMap((statement) => statement.declarationList?.declarations ?? statement)
    .filter(({ type }) => type?.typeName?.text === 'Feature')
    .map((declaration) => ({ name: nameIn(declaration), operations: declaration.type.typeArguments[0] }));
}

/**
 * Returns the result types of a table, whose operations have types such as `Operation<Request, Result>`. A stream has one type of item for
 * each of its events.
 */
function resultsOf({ name: tableName, operations }) {
  const members = program.getTypeChecker().getTypeAtLocation(operations).getProperties();
  return members.flatMap(({ name, valueDeclaration: { type } }) => {
    const [row, result] = [`${tableName}.${name}`, type.typeArguments[1]];
    const hasSeveral = type.typeName.text === 'Stream' && ts.isUnionTypeNode(result);
    return hasSeveral ? result.types.map((item, index) => [`${row}.${index}`, item]) : [[row, result]];
  });
}

const schemas = named.map(([name, type]) => [
  name,
  toOpenApi({ ...formatter.getDefinition(type), schemaName: undefined }),
]);
const results = tableFiles
  .flatMap((file) => tablesIn(program.getSourceFile(file)))
  .flatMap(resultsOf)
  .filter(([, result]) => result.kind !== ts.SyntaxKind.VoidKeyword)
  .map(([name, result]) => [name, toOpenApi(formatter.getDefinition(parse(result)))]);
const text = [
  HEAD + table('The schemas that have a name in the document.', 'NAMED_SCHEMAS', schemas),
  table('The results and the items of the rows of all tables.', 'RESULT_SCHEMAS', results),
].join('\n');
if (!process.argv.includes('--check')) writeFileSync(FILE, text);
else if (readFileSync(FILE, 'utf8') !== text)
  throw new Error(`${FILE} is outdated; run: npm run generate -- client-types`);
