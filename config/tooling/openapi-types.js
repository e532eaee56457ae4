/** Writes the types of libs/api/platform-client from the OpenAPI document of the built platform. With `--check`, fails if they are outdated. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import openapiTypes, { astToString } from 'openapi-typescript';
import { pino } from 'pino';
import { format, resolveConfig } from 'prettier';
import ts from 'typescript';
import { SYSTEM_HOST } from '../../apps/platform/dist/core/host/system-host.js';
import { loadPlatformConfiguration } from '../../apps/platform/dist/internal.js';
import { PlatformModule } from '../../apps/platform/dist/platform.module.js';
import { createApiDocument } from '../../apps/platform/dist/transport/http/openapi/docs-pages.js';

const FILE = join(import.meta.dirname, '../../libs/api/platform-client/src/openapi.ts');
const HEAD =
  '// Generated from the OpenAPI document of the platform by "npm run generate -- client-types". Do not edit.\n\n';

// A preview instantiates no provider, so nothing connects or listens.
const root = PlatformModule.forRoot(
  loadPlatformConfiguration({ environment: {} }),
  pino({ enabled: false }),
  SYSTEM_HOST,
);
const application = await NestFactory.create(root, new FastifyAdapter(), { preview: true, logger: ['error'] });
const document = JSON.parse(JSON.stringify(createApiDocument(application)));
const nodes = await openapiTypes(document, { immutable: true, defaultNonNullable: false, silent: true });
const declared = (name) => nodes.find((node) => node.name.text === name);
const present = ({ members = [] }) => members.filter(({ type }) => type.kind !== ts.SyntaxKind.NeverKeyword);
/** The type at a path of member names, if there is one. */
const typeAt = (node, ...names) =>
  names.reduce((at, name) => at && present(at).find((member) => member.name.text === name)?.type, node);
// Descriptions would triple the file.
const print = (node) => astToString(node, { formatOptions: { removeComments: true } });
const objectOf = (entries) => `{ ${entries.map(([name, type]) => `readonly ${name}: ${type}`).join('; ')} }`;

/** What api-types.ts reads of an operation. It takes the names of the path's parameters from the path itself. */
function operationOf(reference) {
  const operation = typeAt(declared('operations'), reference.indexType.literal.text);
  const successes = ['200', '201', '204'].filter((status) => typeAt(operation, 'responses', status));
  const none = ts.factory.createKeywordTypeNode(ts.SyntaxKind.UndefinedKeyword);
  const parts = [
    ['query', typeAt(operation, 'parameters', 'query')],
    ['body', typeAt(operation, 'requestBody', 'content', 'application/json')],
    ...successes.map((status) => [
      status,
      typeAt(operation, 'responses', status, 'content', 'application/json') ?? none,
    ]),
    ['event', typeAt(operation, 'responses', '200', 'content', 'text/event-stream')],
  ];
  return objectOf(parts.filter(([, type]) => type !== undefined).map(([name, type]) => [name, print(type)]));
}

const paths = declared('paths').members.map(({ name, type }) => {
  const methods = present(type).filter((member) => member.name.text !== 'parameters');
  return [`'${name.text}'`, objectOf(methods.map((method) => [method.name.text, operationOf(method.type)]))];
});
const types = `export interface paths ${objectOf(paths)}
export interface components { schemas: ${print(typeAt(declared('components'), 'schemas'))} }`;
const options = { ...(await resolveConfig(FILE)), filepath: FILE, objectWrap: 'collapse' };
const text = await format(HEAD + types, options);
if (!process.argv.includes('--check')) writeFileSync(FILE, text);
else if (readFileSync(FILE, 'utf8') !== text)
  throw new Error(`${FILE} is outdated; run: npm run generate -- client-types`);
