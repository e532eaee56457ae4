import { pause } from '@corral/timing';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { lifetimeMs } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { connected } from '../../ensemble/connection-options.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption } from '../../output/output-option.js';

const EVERY_MS_MAX = 7 * 86_400_000;

const DESCRIPTION = `Copy the tree of a running ensemble. A file gets the whole tree at one moment, as a
snapshot of ZooKeeper. A directory gets a full copy first, and from then on the
transactions since the last backup, so that "corral restore" can stop at any
transaction that the directory has. Apache ZooKeeper starts on it, too.

The client has to be allowed to read every znode. Only a superuser gets the
transactions; others get a full copy each time.`;

/** `corral backup [FILE|DIR]` */
export const backup: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .argument('[target]', 'a new file, a directory, or - for standard output', '-')
    .option('--full', 'add a full copy to a directory in any case')
    .option('--keep <duration>', 'add a checked full copy to a directory, and delete those older than this', lifetimeMs)
    .option('--every <duration>', 'with --keep: keep running, and repeat the backup after this time', lifetimeMs)
    .option('--rate <bytes>', 'no more bytes a second, such as 10M')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral backup tree.snapshot', 'corral backup backups/ --rate 10M'] }))
    .action(async (target, options) => {
      const { runBackup } = await import('../../backup/run-backup.js');
      const { every, keep } = options;
      if (every !== undefined && (keep === undefined || every > EVERY_MS_MAX))
        throw new UsageError('--every requires --keep, and may be at most 7d');
      await runBackup(target, options);
      for (; every !== undefined; await runBackup(target, options))
        await pause(hostOf(options).clock, every, undefined);
    });
