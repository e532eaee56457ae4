import { type StorageLayout, storageLayoutOf } from '@corral/coordinator';
import { errorCodeOf, formatZxid } from '@corral/primitives';
import { exportForApache } from '@corral/storage';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { keyFileIn, writeKeyFile } from '../../keys/generated-key.js';
import { withDirectoryLock } from '../../lock-directory.js';
import { outputOption, type OutputOptions, show } from '../../output/output-option.js';

const DESCRIPTION = `Write the data of a stopped server as the dataDir of an Apache ZooKeeper 3.5 or
later: a snapshot and the later transactions. Add the myid of a member. Sessions are
exported too. Clients of a standalone server begin new ones, because its passwords
are not exported.`;

/** `corral export DIR OUT` */
export const exportCommand: DefineCommand = (command) =>
  command
    .description(DESCRIPTION)
    .argument('<dir>', 'the dataDir of a stopped server; it is not changed')
    .argument('<out>', 'the new dataDir')
    .option('--log-dir <dir>', 'the dataLogDir of the server, if it has one')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral export data zookeeper-data'] }))
    .action(async (dir, out, { logDir, ...options }) => {
      const [from, to] = [resolve(dir), resolve(out)];
      const layout = storageLayoutOf({ dataDirectory: from, logDirectory: resolve(logDir ?? from) });
      try {
        await exportFrom(layout, to, options);
        // A server that is started on the export must not generate another key.
        if (existsSync(keyFileIn(from))) writeKeyFile(to, readFileSync(keyFileIn(from), 'utf8'));
      } catch (error) {
        if (error instanceof RangeError) throw new CommandFailedError(error.message, { cause: error });
        if (['ENOENT', 'ENOTDIR'].includes(errorCodeOf(error) ?? '') && !existsSync(layout.homeDirectory)) {
          throw new CommandFailedError(`there is no data of a Corral server in ${from}`, { cause: error });
        }
        throw error;
      }
    });

async function exportFrom(layout: StorageLayout, to: string, options: OutputOptions): Promise<void> {
  const inUse = ({ message }: Error): string => message;
  await withDirectoryLock(layout.homeDirectory, inUse, async () => {
    const { logCount, znodeCount, zxid } = await exportForApache({
      treeFile: layout.treeFile,
      logDirectory: layout.logDirectory,
      epochDirectory: layout.apacheSnapshotDirectory,
      outDirectory: to,
    });
    const later = logCount === 0 ? '' : `, and ${logCount} transactions behind them`;
    await show(options, { directory: to, zxid: formatZxid(zxid), znodeCount, logCount }, () => [
      `${join(to, 'version-2')}: ${znodeCount} znodes as of ${formatZxid(zxid)}${later}`,
    ]);
  });
}
