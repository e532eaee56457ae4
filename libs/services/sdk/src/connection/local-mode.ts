/** The local mode runs the test kit's member in this process, so that every feature keeps its real rules. */
import { InvalidOptionError } from '@corral/client';
import { publish } from '@corral/live-config/internal';
import { decodeText, messageOf } from '@corral/primitives';
import type { InstanceSpec } from '@corral/registry';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { CorralUses, SharedClient } from '../corral-options.js';
import type { DirectOptions, LocalServer } from './resolve-connection.js';

/** The kit is built after this package, so its types are not available here. */
interface TestKit {
  readonly TestCorral: new () => SharedClient & {
    adjust(uses: CorralUses): CorralUses & SharedClient;
    addInstance(instance: InstanceSpec): Promise<unknown>;
    close(): Promise<void>;
  };
}

const FORMATS = { json: 'json', properties: 'properties', toml: 'toml', yaml: 'yaml', yml: 'yaml' } as const;

/** `file` is `true` or `1` if the application has only its defaults. @throws InvalidOptionError */
export async function startLocalMode(uses: CorralUses, file: string, services: string): Promise<DirectOptions> {
  const text = ['1', 'true'].includes(file) ? undefined : readText(file);
  const instances = services
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map(instanceOf);
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-assertion -- The compiler must not resolve the name, but the bundler must.
  const { TestCorral } = (await import('@corral/sdk/testing' as string)) as TestKit;
  const server = new TestCorral();
  for (const instance of instances) await server.addInstance(instance);
  const format =
    Object.entries(FORMATS).find(([ending]) => basename(file).toLowerCase().endsWith(`.${ending}`))?.[1] ?? 'env';
  const local: LocalServer = {
    prepare: async (scope) => {
      try {
        if (text !== undefined) await publish(server.client, scope, text, { format, force: true });
      } catch (cause) {
        throw new InvalidOptionError('CORRAL_LOCAL', `names an invalid file, ${file}: ${messageOf(cause)}`, { cause });
      }
    },
    close: () => server.close(),
  };
  return { ...server.adjust(uses), local };
}

function readText(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (cause) {
    throw new InvalidOptionError(
      'CORRAL_LOCAL',
      `must be a text file with values, or true for none: ${messageOf(cause)}`,
      { cause },
    );
  }
}

function instanceOf(entry: string): InstanceSpec {
  const [, service, address, port] = /^([^=\s]+)=(?:http:\/\/)?\[?([^\]/]+?)\]?:(\d+)\/?$/.exec(entry.trim()) ?? [];
  if (service !== undefined) return { service, address: address!, port: Number(port) };
  throw new InvalidOptionError(
    'CORRAL_LOCAL_SERVICES',
    `must be a list such as catalog=127.0.0.1:3001, not ${JSON.stringify(entry)}`,
  );
}
