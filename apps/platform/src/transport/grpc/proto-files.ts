import { loadSync, type Options, type PackageDefinition } from '@grpc/proto-loader';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const PROTO_ROOT = fileURLToPath(new URL('../../../proto', import.meta.url));

/** The .proto files, below `includeDirs`. Each folder of `proto/corral` has one, so a new feature needs no entry here. */
export const PROTO_FILES: readonly string[] = [
  ...readdirSync(join(PROTO_ROOT, 'corral'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => `corral/${name}/v1/${name}.proto`),
  'envoy/service/discovery/v3/discovery.proto',
];

/** The packages that the .proto files declare. */
export const PROTO_PACKAGES = PROTO_FILES.map((file) => file.replace(/\/[^/]*$/, '').replaceAll('/', '.'));

/** The options of the loader, which determine how messages look in JavaScript. */
export const PROTO_OPTIONS: Options = {
  includeDirs: [PROTO_ROOT],
  longs: Number,
  defaults: true,
  arrays: true,
  objects: true,
};

let definitions: PackageDefinition | undefined;

/** Returns the services and messages of all .proto files. Parsing them is slow, so a process does it once. */
export function protoDefinitions(): PackageDefinition {
  return (definitions ??= loadSync([...PROTO_FILES], PROTO_OPTIONS));
}

const XDS_NAMES: Readonly<Record<string, string>> = {
  StreamAggregatedResources: 'xds.Stream',
  DeltaAggregatedResources: 'xds.StreamChanges',
};

/** Returns the name of a method in logs and metrics, such as `registry.List` for `/corral.registry.v1.Registry/List`. */
export function methodNameOf(path: string): string {
  const method = path.slice(path.lastIndexOf('/') + 1);
  return XDS_NAMES[method] ?? `${path.split('.')[1]}.${method}`;
}
