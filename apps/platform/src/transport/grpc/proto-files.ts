import {
  loadSync,
  type MethodDefinition,
  type Options,
  type PackageDefinition,
  type ServiceDefinition,
} from '@grpc/proto-loader';
import { readdirSync, readFileSync } from 'node:fs';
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

type Method = MethodDefinition<object, object>;

/** Returns the method with this path, such as `/corral.registry.v1.Registry/List`. */
export function methodAt(path: string): Method {
  const [, service = '', name = ''] = path.split('/');
  const method = (protoDefinitions()[service] as ServiceDefinition | undefined)?.[name];
  if (method === undefined) throw new Error(`no .proto file declares ${path}`);
  return method;
}

const DECLARATION = /^service (\w+)|^ +rpc (\w+)\(\s*(stream )?[\w.]+\s*\)\s*returns \(\s*(stream )?/gm;

/**
 * Returns the services with only what a server needs to listen. Their messages are parsed at the first call, because that is a large part
 * of a platform's start, and most fleets never use gRPC.
 */
export function serviceOutlines(): PackageDefinition {
  const services: Record<string, Record<string, Partial<Method>>> = {};
  PROTO_FILES.forEach((file, index) => {
    let service = '';
    for (const [, declared, name, takesStream, givesStream] of readFileSync(join(PROTO_ROOT, file), 'utf8').matchAll(
      DECLARATION,
    )) {
      if (name === undefined) {
        service = `${PROTO_PACKAGES[index]}.${declared}`;
        services[service] = {};
        continue;
      }
      const path = `/${service}/${name}`;
      services[service]![name] = {
        path,
        originalName: name[0]!.toLowerCase() + name.slice(1),
        requestStream: takesStream !== undefined,
        responseStream: givesStream !== undefined,
        requestDeserialize: (bytes) => methodAt(path).requestDeserialize(bytes),
        responseSerialize: (message) => methodAt(path).responseSerialize(message),
      };
    }
  });
  return services as PackageDefinition;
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
