import { expect, it } from '@jest/globals';
import { levelDocument } from '../../records/levels.js';
import { compileSchemas, schemaIssues } from './schema-check.js';

const port = { type: 'integer', maximum: 9000 };
const server = { type: 'object', properties: { port }, required: ['port'] };
const SCHEMAS = {
  nested: { properties: { server }, required: ['server'], additionalProperties: false },
  dotted: { properties: { 'server.port': port }, required: ['server.port'], additionalProperties: false },
  referring: { $defs: { server }, allOf: [{ properties: { server: { $ref: '#/$defs/server' } } }] },
  map: { additionalProperties: server },
};

function isValid(schema: object, content: string): boolean {
  const document = levelDocument({ name: 'main', format: content.includes('=') ? 'properties' : 'yaml', content });
  return schemaIssues({ scopes: [[document]], profileSets: [[]] }, compileSchemas([['main', schema]])).length === 0;
}

it.each(Object.entries(SCHEMAS))('a %s schema judges every spelling of a key alike', (_name, schema) => {
  for (const form of ['server.port: X', 'server: { port: X }', 'server.port=X'])
    expect(['8080', '9001', 'http'].map((value) => isValid(schema, form.replace('X', value)))).toEqual([
      true,
      false,
      false,
    ]);
  expect(isValid(schema, 'server.port: "8080"')).toBe(false);
});

it.each([
  [{ additionalProperties: { type: 'string' } }, 'db.example.com: primary'],
  [{ additionalProperties: server }, 'db.example.com: { port: 1 }'],
  [{ properties: { log: { type: 'string' } } }, 'log.level: info'],
  [{ properties: { zip: { type: 'string' } } }, 'zip=8080'],
])('%j still accepts %s', (schema, content) => {
  expect(isValid(schema, content)).toBe(true);
});
