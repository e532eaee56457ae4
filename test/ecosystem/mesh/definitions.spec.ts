/** Corral's subset of Envoy's protobuf definitions agrees with the complete definitions. */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';
import { loadSync, type PackageDefinition } from '@grpc/proto-loader';
import { PROTO_ROOT } from '../../virtual/contract/support/grpc-client.js';
import { describeWith } from '../../harness/requirements.js';
import { needsMeshTools, tools } from './tools.js';

interface Field {
  readonly name: string;
  readonly number: number;
  readonly type: string;
  readonly label: string;
  readonly typeName: string;
}

/** The fields of all messages, as `envoy.config.cluster.v3.Cluster.name = 1 …`. */
function fieldsOf(definitions: PackageDefinition): Map<string, string> {
  const fields = new Map<string, string>();
  for (const [name, definition] of Object.entries(definitions)) {
    if (definition.format !== 'Protocol Buffer 3 DescriptorProto') continue;
    const { field = [] } = definition.type as { field?: readonly Field[] };
    for (const { name: own, number, type, label, typeName } of field) {
      const ofWhat = typeName === '' ? type : typeName.split('.').at(-1);
      fields.set(`${name}.${own}`, `${number} ${label} ${ofWhat}`);
    }
  }
  return fields;
}

/**
 * These fields are newer than the definitions that gRPC for Node ships. `authorization.spec.ts` and `sidecars.spec.ts` check that Envoy
 * reads them.
 */
const NEWER_FIELDS = [
  'envoy.config.core.v3.Http1ProtocolOptions.ignoreHttp_11Upgrade',
  'envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy.checkDrainClose',
];

const files = (root: string, folder: string): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.proto'))
    .map((file) => `${folder}/${file}`);

describeWith("Envoy's definitions", [needsMeshTools], () => {
  it('have each field with the name, number and type that Corral has', () => {
    const ownFiles = files(PROTO_ROOT, 'envoy');
    const own = fieldsOf(loadSync(ownFiles, { includeDirs: [PROTO_ROOT] }));
    const parts = ['envoy-api', 'xds', 'googleapis', 'protoc-gen-validate'];
    const includeDirs = parts.map((name) => join(tools.protos, name));
    const whole = ownFiles.flatMap((file) => files(includeDirs[0]!, dirname(file)));
    const theirs = fieldsOf(loadSync(whole, { includeDirs }));
    expect(own.size).toBeGreaterThan(100);
    const differing = [...own].filter(([field, type]) => theirs.get(field) !== type);
    expect(differing.filter(([field]) => theirs.has(field) || !NEWER_FIELDS.includes(field))).toEqual([]);
  });
});
