/** The local mode runs the test kit's member in this process, so that every feature keeps its real rules. */
import { InvalidOptionError } from '@corral/client';
import { publish, type Scope } from '@corral/live-config';
import { decodeText, type Logger, messageOf } from '@corral/primitives';
import type { InstanceSpec } from '@corral/registry';
import { readFileSync, unwatchFile, watchFile } from 'node:fs';
import { basename } from 'node:path';
import type { CorralUses, SharedClient } from '../corral-options.js';
import { localServices } from './guest.js';
import type { DirectOptions, LocalServer } from './resolve-connection.js';

/** The kit is built after this package, so its types are not available here. */
interface TestKit {
  readonly TestCorral: new () => SharedClient & {
    adjust(uses: CorralUses): CorralUses & SharedClient;
    addInstance(instance: InstanceSpec): Promise<unknown>;
    close(): Promise<void>;
  };
}

const POLL_MS = 300;
const FORMATS = { json: 'json', properties: 'properties', toml: 'toml', yaml: 'yaml', yml: 'yaml' } as const;

/** `file` is `true` or `1` if the application has only its defaults. @throws InvalidOptionError */
export async function startLocalMode(uses: CorralUses, file: string, log: Logger): Promise<DirectOptions> {
  let text = ['1', 'true'].includes(file) ? undefined : readText(file);
  const instances = localServices();
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-assertion -- The compiler must not resolve the name, but the bundler must.
  const { TestCorral } = (await import('@corral/sdk/testing' as string)) as TestKit;
  const server = new TestCorral();
  for (const instance of instances) await server.addInstance(instance);
  const format =
    Object.entries(FORMATS).find(([ending]) => basename(file).toLowerCase().endsWith(`.${ending}`))?.[1] ?? 'env';
  const scopes = new Set<Scope>();
  const release = (scope: Scope, values: string): Promise<unknown> =>
    publish(server.client, scope, values, { format, force: true });
  const follow = async (): Promise<void> => {
    try {
      const edited = readText(file);
      // An editor may empty the file before it writes it.
      if (edited === '') return;
      for (const scope of scopes) await release(scope, edited);
      text = edited;
    } catch (error) {
      log('warn', 'ignored an invalid edit of the local file', { file, error: messageOf(error) });
    }
  };
  const onEdit = (): void => void follow();
  // Polling also follows an editor that replaces the file, and a file that is mounted into a container.
  if (text !== undefined) watchFile(file, { persistent: false, interval: POLL_MS }, onEdit);
  const local: LocalServer = {
    prepare: async (scope) => {
      if (text === undefined) return;
      scopes.add(scope);
      try {
        await release(scope, text);
      } catch (cause) {
        throw new InvalidOptionError('CORRAL_LOCAL', `names an invalid file, ${file}: ${messageOf(cause)}`, { cause });
      }
    },
    close: () => {
      unwatchFile(file, onEdit);
      return server.close();
    },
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
