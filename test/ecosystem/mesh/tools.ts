/** Where Envoy and the gRPC libraries with xDS are; `install-tools.sh` puts them there. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Requirement } from '../../harness/requirements.js';

const TOOLS = process.env['CORRAL_MESH_TOOLS'] ?? '/tmp/corral-mesh-tools';

/** The programs by what they are called in the tests. */
export const tools = {
  envoy: join(TOOLS, 'python/bin/envoy'),
  python: join(TOOLS, 'python/bin/python'),
  nodeModules: join(TOOLS, 'node_modules'),
  /** All of Envoy's definitions, as its makers have them. */
  protos: join(TOOLS, 'node_modules/@grpc/grpc-js-xds/deps'),
};

/** `call-service/main.go`, compiled. */
export const GO_CALLER = join(TOOLS, 'call-service');

/** Needs a Go that has compiled the program. */
export const needsGoCaller: Requirement = () =>
  existsSync(GO_CALLER)
    ? undefined
    : `${GO_CALLER} is missing (Go, then test/ecosystem/mesh/install-tools.sh ${TOOLS})`;

/** Needs Envoy, grpcio and @grpc/grpc-js-xds. */
export const needsMeshTools: Requirement = () => {
  const missing = Object.values(tools).filter((path) => !existsSync(path));
  if (missing.length === 0) return undefined;
  return `${missing[0]} is missing (test/ecosystem/mesh/install-tools.sh ${TOOLS}; CORRAL_MESH_TOOLS names another folder)`;
};
