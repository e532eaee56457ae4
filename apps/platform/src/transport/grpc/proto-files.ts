import type { Options } from '@grpc/proto-loader';
import { fileURLToPath } from 'node:url';

/** The .proto files, below `includeDirs`. */
export const PROTO_FILES = [
  'corral/registry/v1/registry.proto',
  'corral/config/v1/config.proto',
  'corral/coordination/v1/coordination.proto',
  'corral/events/v1/events.proto',
  'corral/failover/v1/failover.proto',
  'corral/sharding/v1/sharding.proto',
  'envoy/service/discovery/v3/discovery.proto',
] as const;

/** The packages that they declare. */
export const PROTO_PACKAGES = PROTO_FILES.map((file) => file.replace(/\/[^/]*$/, '').replaceAll('/', '.'));

/** How their messages look in JavaScript. */
export const PROTO_OPTIONS: Options = {
  includeDirs: [fileURLToPath(new URL('../../../proto', import.meta.url))],
  longs: Number,
  defaults: true,
  arrays: true,
  objects: true,
};

const XDS_NAMES: Readonly<Record<string, string>> = {
  StreamAggregatedResources: 'xds.Stream',
  DeltaAggregatedResources: 'xds.StreamChanges',
};

/** A method as logs and metrics have it: `registry.List` for `/corral.registry.v1.Registry/List`. */
export function methodNameOf(path: string): string {
  const method = path.slice(path.lastIndexOf('/') + 1);
  return XDS_NAMES[method] ?? `${path.split('.')[1]}.${method}`;
}
