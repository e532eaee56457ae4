/** The methods, fields and enum values of Corral's gRPC contract, each with what it is on the wire. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { loadSync } from '@grpc/proto-loader';
import { Surface } from './surface.js';

interface Descriptor {
  readonly name: string;
  readonly field?: readonly { name: string; number: number; label: string; type: string; typeName: string }[];
  readonly value?: readonly { name: string; number: number }[];
}

export function readProtos(root: string): Surface {
  const folder = join(root, 'apps/platform/proto');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /^corral.*\.proto$/.test(file),
  );
  const surface = new Surface();
  for (const [name, definition] of Object.entries(loadSync(files, { includeDirs: [folder], keepCase: true }))) {
    if (!name.startsWith('corral.')) continue;
    if ('format' in definition) {
      const { field = [], value = [] } = definition.type as Descriptor;
      surface.add(
        name,
        value.map((each) => `${each.name}=${each.number}`),
      );
      for (const each of field) {
        const type = each.typeName || each.type.replace('TYPE_', '').toLowerCase();
        surface.add(name, [`${each.name}=${each.number}(${type}${each.label === 'LABEL_REPEATED' ? '[]' : ''})`]);
      }
      continue;
    }
    for (const [method, { requestStream, requestType, responseStream, responseType }] of Object.entries(definition)) {
      const side = (isStream: boolean, { type }: { type: object }): string =>
        `${isStream ? '*' : ''}${(type as Descriptor).name}`;
      surface.add(name, [`${method}(${side(requestStream, requestType)})${side(responseStream, responseType)}`]);
    }
  }
  return surface;
}
