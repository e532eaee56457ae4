/** The messages of gRPC are written by hand, so this spec finds the fields that an operation has gained over HTTP alone. */
import { type DeclaredOperation, fieldsOf, type InputClass, LEASES, operationsOf } from '@corral/api/internal';
import type { ServiceDefinition } from '@grpc/proto-loader';
import { expect, it } from '@jest/globals';
import { ModulesContainer, NestFactory } from '@nestjs/core';
import { PATTERN_METADATA } from '@nestjs/microservices/constants.js';
import { pino } from 'pino';
import { SYSTEM_HOST } from '../../core/host/system-host.js';
import { loadPlatformConfiguration } from '../../core/settings/load-platform-configuration.js';
import { SUBSCRIPTIONS } from '../../features/config/subscriptions/subscriptions.table.js';
import { PlatformModule } from '../../platform.module.js';
import { operationOf } from '../serves.decorator.js';
import { protoDefinitions } from './proto-files.js';

interface Descriptor {
  readonly field: readonly { readonly name: string; readonly typeName: string }[];
}

interface ServedMethod {
  readonly service: string;
  readonly rpc: string;
  readonly operation: DeclaredOperation;
}

const of = (methods: string, fields: string): string[] =>
  methods.split(' ').flatMap((method) => fields.split(' ').map((field) => `${method} ${field}`));

/** The fields that gRPC lacks on purpose, by the reason. */
const HTTP_ONLY: Readonly<Record<string, readonly string[]>> = {
  'a subscriber uses Subscribe': of('Config.Get Config.Watch', 'acknowledge heartbeats host incarnation'),
  'the stream itself says it': [...of('Config.Subscribe', 'acknowledge failed heartbeats'), 'Sharding.Report waitMs'],
  'the message has it under other names': of('Config.Publish', 'rollout.stages.promote rollout.stages.select'),
  "it serves Corral's own commands and libraries": [
    ...of('Config.Get Config.Subscribe Config.Watch', 'secrets'),
    'Config.Get earlier',
    ...of('Config.Publish', 'edits promotedFrom source'),
    'Config.Preflight source',
  ],
  'it is administration, which HTTP offers in full': [
    ...of('Config.Check Config.Preflight Config.Publish', 'schemas'),
    'Config.Rollback rollout',
    ...of('Sharding.Apply Sharding.Plan', 'merge names pin split unpin'),
    ...of('Sharding.Create', 'handoffs loadTolerance lostWorkersMax needs patienceMs shardNeeds'),
  ],
};

/** A stream does the work of several routes. */
const FURTHER: Readonly<Record<string, readonly DeclaredOperation[]>> = {
  Subscribe: operationsOf(SUBSCRIPTIONS).filter(({ name }) => name !== 'effective'),
  Register: operationsOf(LEASES).filter(({ name }) => name === 'update'),
};

/** These fields of a message only wrap what HTTP has at the top. */
const WRAPPER = /^(?:applied|instance|target)\./;

async function servedMethods(): Promise<ServedMethod[]> {
  const settings = await loadPlatformConfiguration({ environment: {} });
  const root = PlatformModule.forRoot(settings, pino({ enabled: false }), SYSTEM_HOST);
  const application = await NestFactory.createApplicationContext(root, { preview: true, logger: false });
  return [...application.get(ModulesContainer).values()]
    .flatMap(({ controllers }) => [...controllers.values()])
    .flatMap(({ metatype }) => Object.values(Object.getOwnPropertyDescriptors(metatype!.prototype)))
    .flatMap(({ value }) => {
      const patterns = (Reflect.getMetadata(PATTERN_METADATA, value as object) ?? []) as ServedMethod[];
      return patterns.map((pattern) => ({ ...pattern, operation: operationOf(value as object)! }));
    })
    .filter(({ operation }) => operation.http !== undefined);
}

function inputPaths(input: InputClass | undefined): string[] {
  const fields = input === undefined ? [] : [...fieldsOf(input)];
  // gRPC has streams in the place of long polls.
  const ofPoll = fields.some(([name]) => name === 'index') ? ['index', 'wait'] : [];
  return fields
    .filter(([name]) => !ofPoll.includes(name))
    .flatMap(([name, { part }]) => [name, ...inputPaths(part?.()).map((path) => `${name}.${path}`)]);
}

function messagePaths({ field }: Descriptor, prefix: string): string[] {
  return field.flatMap(({ name, typeName }) => {
    const inner = protoDefinitions()[prefix + typeName] as { readonly type: Descriptor } | undefined;
    return [name, ...(inner === undefined ? [] : messagePaths(inner.type, prefix)).map((path) => `${name}.${path}`)];
  });
}

function missingIn({ operation, rpc, service }: ServedMethod): string[] {
  const { requestType } = (protoDefinitions()[service] as ServiceDefinition)[rpc]!;
  const prefix = service.slice(0, service.lastIndexOf('.') + 1);
  const present = messagePaths(requestType.type as Descriptor, prefix).map((path) => path.replace(WRAPPER, ''));
  const missing = [operation, ...(FURTHER[rpc] ?? [])]
    .flatMap(({ input, names, query }) => [...Object.keys(names), ...inputPaths(input), ...inputPaths(query)])
    .filter((path) => !present.includes(path));
  return [...new Set(missing)]
    .filter((path) => !missing.some((parent) => path.startsWith(`${parent}.`)))
    .map((path) => `${service.slice(prefix.length)}.${rpc} ${path}`);
}

it('gives each gRPC method every field that its operation takes over HTTP', async () => {
  expect((await servedMethods()).flatMap(missingIn).sort()).toEqual(Object.values(HTTP_ONLY).flat().sort());
});
