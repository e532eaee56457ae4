import type { Client } from '@corral/client';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { connected } from '../../ensemble/connection-options.js';
import { untilStopped } from '../../ensemble/until-stopped.js';
import { withClient } from '../../ensemble/with-client.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, type OutputOptions, showEvent } from '../../output/output-option.js';
import { dataInWords } from './get.js';

/** `corral watch PATH` */
export const watch: DefineCommand = (command) =>
  connected(command)
    .description(
      'Print a znode and its changes until Ctrl-C. Reconnects, and waits for a znode\nthat does not exist yet.',
    )
    .argument('<path>', 'a znode')
    .option('-r, --recursive', 'print the changes of all znodes below, without data')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral watch /shop/price', 'corral watch /shop --recursive'] }))
    .action((path, { recursive, ...options }) =>
      untilStopped(hostOf(options), (signal) =>
        withClient(options, async (client) => {
          const stopListening = client.onState((state) => {
            if (state !== 'closed') console.error(`corral: ${state}`);
          });
          await (recursive === true ? events : values)(client, path, signal, options).finally(stopListening);
        }),
      ),
    );

async function values(client: Client, path: string, signal: AbortSignal, options: OutputOptions): Promise<void> {
  for await (const node of client.watchData(path, { signal })) {
    const value = {
      path,
      exists: node !== undefined,
      ...(node && { version: node.stat.version, ...dataInWords(node.data) }),
    };
    await showEvent(options, value, () => [
      node === undefined ? 'does not exist' : `version ${node.stat.version}: ${node.data.toString()}`,
    ]);
  }
}

async function events(client: Client, path: string, signal: AbortSignal, options: OutputOptions): Promise<void> {
  for await (const event of client.watchEvents(path, { recursive: true, signal })) {
    await showEvent(options, event, () => [event.type === 'resync' ? 'watching' : `${event.type} ${event.path}`]);
  }
}
