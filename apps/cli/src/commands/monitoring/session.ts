import { parseConnectString } from '@corral/client';
import { sendFourLetterWord } from '@corral/net';
import { CommandFailedError } from '../../command.js';
import type { DefineCommand } from '../../command-line/command-table.js';
import { notes } from '../../command-line/help-text.js';
import { connectOptionsOf, tlsOf } from '../../ensemble/connect-options.js';
import { connected, type ConnectionOptions } from '../../ensemble/connection-options.js';
import { withMemberClients } from '../../ensemble/member-clients.js';
import { sessionsAt, type SessionRow } from '../../ensemble/sessions.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../table.js';
import { defineClose } from './close-session.js';

const DESCRIPTION = `Show the sessions of clients, and the members that they are connected to.
Requires the admin permission on /zookeeper.

Members of Apache ZooKeeper have to be named by --server, and to allow the four-letter words "cons"
and "dump": 4lw.commands.whitelist=srvr,cons,dump`;

/** ` /127.0.0.1:50000[1](queued=0,recved=5,sent=5,sid=0x1,…)` */
const CONNECTION = /^ *\/(\S+)\[\d+\]\((.*)\)$/gm;

/** `corral session list|close` */
export const session: DefineCommand = (group) => {
  connected(group.command('list'))
    .summary('list the sessions of clients')
    .description(DESCRIPTION)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral session list'] }))
    .action(async (options) => {
      const told = await withMemberClients(options, (members, known) =>
        sessionsAt(members, [known, ...members.map(({ client }) => client)]),
      );
      const found = told ?? (await sessionsOfZooKeeper(options));
      await show(options, found, () =>
        tableOf([
          ['session', 'client', 'member', 'timeout', 'requests', 'ms', 'ephemerals'],
          ...found.map(({ ephemerals: _paths, ...row }) => Object.values(row).map(String)),
        ]),
      );
    });
  defineClose(group);
};

/** Asks the members that `--server` names. */
async function sessionsOfZooKeeper(options: ConnectionOptions): Promise<SessionRow[]> {
  const { hosts } = parseConnectString(connectOptionsOf(options).connect);
  const tls = tlsOf(options);
  const ask = async (host: string, port: number, word: string): Promise<string> => {
    const reply = await sendFourLetterWord(host, port, word, tls);
    if (reply.kind === 'silent') throw new CommandFailedError(`${host}:${port} does not answer: ${reply.reason}`);
    if (!reply.text.includes('not in the whitelist')) return reply.text;
    throw new CommandFailedError(`${host}:${port} does not allow the word ${word}; see corral session list --help`);
  };
  const sessions = await Promise.all(
    hosts.map(async ({ host, port }) => {
      const [connections, dump] = await Promise.all([ask(host, port, 'cons'), ask(host, port, 'dump')]);
      return sessionsIn(connections, dump, `${host}:${port}`);
    }),
  );
  return sessions.flat();
}

/** From the answers to `cons` and `dump`. Connections without a session, such as the one that asks, are left out. */
export function sessionsIn(connections: string, dump: string, member: string): SessionRow[] {
  return Array.from(connections.matchAll(CONNECTION)).flatMap(([, client = '', text = '']) => {
    const fields = new Map(text.split(',').map((field) => field.split('=') as [string, string]));
    const id = fields.get('sid');
    if (id === undefined) return [];
    const ephemerals = ephemeralsIn(dump, id);
    const number = (name: string): number => Number(fields.get(name) ?? 0);
    return {
      session: id,
      client,
      member,
      timeoutMs: number('to'),
      requests: number('recved'),
      latencyMs: number('avglat'),
      ephemeralCount: ephemerals.length,
      ephemerals,
    };
  });
}

/** In a dump, the paths stand below the session, each behind a tab. */
function ephemeralsIn(dump: string, session: string): string[] {
  const lines = dump.split('\n');
  const from = lines.findIndex((line) => line === `${session}:`) + 1;
  if (from === 0) return [];
  const end = lines.findIndex((line, i) => i >= from && !line.startsWith('\t'));
  return lines.slice(from, end < 0 ? undefined : end).map((line) => line.trim());
}
