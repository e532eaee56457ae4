import type { Command } from '@commander-js/extra-typings';
import type { Client } from '@corral/client';
import { type Acl, formatAcl, maskDigests, parseAcl } from '@corral/model';
import { readAccessFile } from '../../acls/access-file.js';
import { closeTree, NotAdminError, openRootsOf, openTree, planClosing, planOpening } from '../../acls/change-acls.js';
import { makeIdentity } from '../../acls/make-identity.js';
import type { AclChange, AclChanges } from '../../acls/walk-acls.js';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError, UsageError } from '../../command.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, type OutputOptions, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { descendantsOf, readSubtree } from '../znodes/read-subtree.js';

/** `corral acl get|set|close|open|identity` */
export const acl: DefineCommand = (group) => {
  defineAclOfZnode(group);
  defineRoles(group);
};

const APPLY = ['--apply', 'apply the changes; run again to resume after an interruption'] as const;

/** The ACLs of a whole ensemble, by the roles in a file. */
function defineRoles(group: Command): void {
  connected(group.command('close'))
    .summary('secure the tree with role-based ACLs')
    .description('Show the ACL changes that enforce the roles in a file. Safe on a running ensemble.')
    .argument('<file>', 'acl.yaml, as "corral init --production" writes it')
    .option(...APPLY)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral acl close acl.yaml', 'corral acl close acl.yaml --apply'] }))
    .action(async (file, { apply, ...options }) => {
      const roles = readAccessFile(file);
      for (const key of ['failover', 'sharding'] as const) {
        if (roles[key] !== undefined || roles.services.size < 2) continue;
        console.error(`corral: ${file} has no "${key}", so every service can pause or change every such group`);
      }
      await withClient(options, async (client) => {
        try {
          const changes = await (apply === true ? closeTree : planClosing)(client, roles);
          await print(options, { ...changes, open: await openRootsOf(client, roles) }, apply === true);
        } catch (error) {
          if (!(error instanceof NotAdminError)) throw error;
          throw new CommandFailedError(`${error.message}; nothing was changed`, { cause: error });
        }
      });
    });
  connected(group.command('open'))
    .summary('remove all access restrictions')
    .description('Show the ACL changes that give every client full access.')
    .option(...APPLY)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral acl open', 'corral acl open --apply'] }))
    .action(({ apply, ...options }) =>
      withClient(options, async (client) => {
        const changes = await (apply === true ? openTree : planOpening)(client);
        if (changes !== undefined) return print(options, changes, apply === true);
        return show(options, { applied: false, changes: [], denied: [] }, () => [
          'no roles are in force: the ACLs are those that each program has chosen',
        ]);
      }),
    );
  group
    .command('identity')
    .summary('generate credentials for a program')
    .description('Print new credentials to standard output, and their identity, for the roles file, to standard error.')
    .argument('<name>', 'without spaces, ":" and "/"')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral acl identity billing'] }))
    .action(async (name, options) => {
      if (!/^[^\s:/]+$/u.test(name))
        throw new UsageError(`${JSON.stringify(name)} is not a valid name: no spaces, ":" or "/"`);
      const { credentials, entry } = makeIdentity(name);
      await show(options, { credentials, identity: entry }, () => [credentials]);
      if (options.output === 'table') console.error(entry);
    });
}

async function print(
  options: OutputOptions,
  { changes, denied, open = [] }: AclChanges & { readonly open?: readonly string[] },
  isApplied: boolean,
): Promise<void> {
  const shown = changes.map(({ from, path, to, znodeCount }) => ({
    path,
    znodeCount,
    from: textOf(from),
    to: textOf(to),
  }));
  const rows = shown.map(({ from, path, to, znodeCount }) => [path, String(znodeCount), from, to]);
  await show(options, { applied: isApplied, changes: shown, denied, ...(open.length > 0 && { open }) }, () => {
    const left = open.map((root) => `${root} is open to every client; to close it, list it under "paths" in the roles`);
    if (rows.length === 0) return denied.length + open.length === 0 ? ['all ACLs are as they should be'] : left;
    const table = [...tableOf([['PATH', 'ZNODES', 'FROM', 'TO'], ...rows]), ...left];
    return isApplied ? table : [...table, 'nothing was changed; --apply makes these changes'];
  });
  const [first] = denied;
  if (first === undefined) return;
  throw new CommandFailedError(
    `not permitted to see or change the ACLs of ${denied.length} znodes, such as ${first}; use an identity that is, or delete them`,
  );
}

const textOf = (acl: AclChange['from']): string => maskDigests(acl).map(formatAcl).join(' ');

/** The ACL of a znode, as ZooKeeper's command line has it. */
function defineAclOfZnode(group: Command): void {
  connected(group.command('get'))
    .summary('print the ACL of a znode')
    .argument('<path>', 'a znode')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral acl get /shop'] }))
    .action(async (path, options) => {
      const { acl } = await withClient(options, (client) => client.getAcl(path));
      const entries = acl.map(formatAcl);
      await show(options, entries, () => entries);
    });
  connected(group.command('set'))
    .summary('change the ACL of a znode')
    .description(
      'Replace the ACL of a znode. An entry is SCHEME:ID:PERMISSIONS, and the permissions are letters of cdrwa: create, delete, read, write, admin.',
    )
    .argument('<path>', 'a znode')
    .argument('<entries...>', 'the whole ACL')
    .option('-r, --recursive', 'also apply to its descendants')
    .addHelpText(
      'after',
      notes({
        examples: ['corral acl set /shop world:anyone:cdrwa', 'corral acl set /shop world:anyone:cdrwa --recursive'],
      }),
    )
    .action(async (path, texts, { recursive, ...options }) => {
      const acl = texts.map(entryOf);
      await withClient(options, (client) => setAcl(client, path, acl, recursive === true));
    });
}

function entryOf(text: string): Acl {
  const entry = parseAcl(text);
  if (entry !== undefined) return entry;
  throw new UsageError(`an entry is SCHEME:ID:PERMISSIONS, such as world:anyone:r, not ${JSON.stringify(text)}`);
}

/** The deepest first, so that the new ACL of a parent does not stop the change half-way. */
async function setAcl(client: Client, path: string, acl: readonly Acl[], isRecursive: boolean): Promise<void> {
  const below = isRecursive ? [...descendantsOf(await readSubtree(client, path))].reverse() : [];
  for (const znode of below) await client.setAcl(znode.path, acl);
  await client.setAcl(path, acl);
}
