import type { PackageDefinition, ServiceDefinition } from '@grpc/proto-loader';
import { expect, it } from '@jest/globals';
import { protoDefinitions, serviceOutlines } from './proto-files.js';

const methodsOf = (definitions: PackageDefinition) =>
  Object.values(definitions)
    .filter((definition): definition is ServiceDefinition => !('format' in definition))
    .flatMap((service) => Object.values(service))
    .map(({ originalName, path, requestStream, responseStream }) =>
      [path, originalName, requestStream, responseStream].join(),
    )
    .sort();

it('outlines every method as the parser reads it', () => {
  expect(methodsOf(serviceOutlines())).toEqual(methodsOf(protoDefinitions()));
});
