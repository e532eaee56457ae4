import { NoNodeError } from '@corral/client';
import type { Stat } from '@corral/model';
import { formatSessionId, formatZxid, NO_SESSION } from '@corral/primitives';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';

/** `corral stat PATH` */
export const stat: DefineCommand = (command) =>
  connected(command)
    .argument('<path>', 'a znode')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral stat /shop/price', 'corral stat /shop -o yaml'] }))
    .action(async (path, options) => {
      const found = await withClient(options, async (client) => {
        const answer = await client.exists(path);
        if (answer === undefined) throw new NoNodeError('stat', path);
        return answer;
      });
      await show(options, statInWords(found), () => linesOf(found));
    });

/** As JSON and YAML have it: transactions and sessions in hex, as in the logs. */
export const statInWords = (found: Stat): Record<string, string | number> => ({
  created: new Date(found.ctimeMs).toISOString(),
  createdBy: formatZxid(found.czxid),
  changed: new Date(found.mtimeMs).toISOString(),
  changedBy: formatZxid(found.mzxid),
  childrenChangedBy: formatZxid(found.pzxid),
  version: found.version,
  childrenVersion: found.cversion,
  aclVersion: found.aversion,
  ...(found.ephemeralOwner !== NO_SESSION && { owner: formatSessionId(found.ephemeralOwner) }),
  bytes: found.dataLength,
  children: found.numChildren,
});

function linesOf(found: Stat): string[] {
  const { changed, changedBy, childrenChangedBy, created, createdBy, owner, ...numbers } = statInWords(found);
  const fields = {
    created: `${created} by ${createdBy}`,
    changed: `${changed} by ${changedBy}`,
    'children changed': `by ${childrenChangedBy}`,
    version: numbers['version'],
    'children version': numbers['childrenVersion'],
    'ACL version': numbers['aclVersion'],
    // Servers do not report whether a znode is a container or has a TTL.
    owner: owner === undefined ? 'none' : `session ${owner}`,
    bytes: numbers['bytes'],
    children: numbers['children'],
  };
  return Object.entries(fields).map(([name, value]) => `${`${name}:`.padEnd(18)}${value}`);
}
