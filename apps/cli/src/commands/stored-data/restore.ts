import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { listed } from '../../command-line/parsers.js';
import { connected } from '../../ensemble/connection-options.js';
import { outputOption } from '../../output/output-option.js';

const DESCRIPTION = `Restore a backup into a running ensemble, or with --data-dir into the dataDir of a
new one. Every byte of the backup is checked first. Into a running ensemble go data,
ACLs, containers, TTL znodes and sequence counters, but no leases. A new dataDir has
all versions too. It continues in a new epoch and without sessions, so that fencing
tokens and configuration revisions do not repeat.`;

/** `corral restore FILE|DIR` */
export const restore: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .argument('<backup>', 'a file or directory that "corral backup" has written')
    .option('--until <moment>', 'the state at a time, such as 2026-12-31T12:00:00Z, or at a zxid (0x...)')
    .option('--data-dir <dir>', 'make the dataDir of a member; it must not hold data')
    .option('--after <zxid>', 'with --data-dir: continue above this zxid or fencing token')
    .option('--new-members', 'with --data-dir: take the members from their files, not from the backup')
    .option('--revoked <names>', 'with --data-dir: the tokens that were revoked since the backup, or none', listed)
    .option('--key-file <file>', 'keys.txt of the server that was backed up, if it has generated its key')
    .option('--without-key', 'restore although that key is lost, and with it the secrets')
    .option('--path <path>', 'restore only this znode and those below it')
    .option('--to <path>', 'restore them there')
    .option('--overwrite', 'replace znodes with other data or another ACL')
    .option('--dry-run', 'only say what would be done')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: [
          'corral restore tree.snapshot --path /shop --to /shop-of-monday',
          'corral restore backups/ --data-dir new-data',
        ],
      }),
    )
    .action(async (backup, options) => {
      const { runRestore } = await import('../../backup/run-restore.js');
      await runRestore(backup, options);
    });
