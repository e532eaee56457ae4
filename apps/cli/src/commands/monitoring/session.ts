import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { Journal, localAuthor } from '@corral/api/internal';
import {
  CallTimeoutError,
  type Client,
  parseConnectString,
  UnimplementedError,
  UnknownSessionError,
} from '@corral/client';
import { endSession, readSessions } from '@corral/client/internal';
import { sendFourLetterWord } from '@corral/net';
import { formatSessionId, NO_SESSION, type SessionId, sessionIdOf } from '@corral/primitives';
import type { SessionReport } from '@corral/wire';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { CommandFailedError } from '../../command.js';
import { connectOptionsOf, tlsOf } from '../../ensemble/connect-options.js';
import { connected, type ConnectionOptions } from '../../ensemble/connection-options.js';
import { type MemberClient, withMemberClients } from '../../ensemble/member-clients.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';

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

const CLOSE_SESSION_DESCRIPTION = `Close the session of another client. Its ephemeral znodes are deleted, and with
them its locks and registrations; it begins a new session. Requires a Corral member and the admin
permission on /zookeeper.`;

/** `corral session close ID` */
function defineClose(group: Command): void {
  connected(group.command('close'))
    .summary('close the session of another client')
    .description(CLOSE_SESSION_DESCRIPTION)
    .argument('<session>', 'its id, as "corral session list" prints it', parseSession)
    .addHelpText('after', notes({ examples: ['corral session close 0x10000abcd0000'] }))
    .action((id, options) =>
      withClient(options, async (client) => {
        try {
          await endSession(client, id);
          const journal = new Journal(client, (error) =>
            console.error(`corral: the journal lacks the change: ${String(error)}`),
          );
          journal.record({ kind: 'session', name: formatSessionId(id), text: 'closed the session' }, localAuthor());
          await journal.flush();
        } catch (error) {
          if (error instanceof UnknownSessionError) {
            throw new CommandFailedError(`there is no session ${formatSessionId(id)}`, { cause: error });
          }
          if (!(error instanceof UnimplementedError)) throw error;
          throw new CommandFailedError('Apache ZooKeeper cannot close the session of another client', { cause: error });
        }
      }),
    );
}

function parseSession(text: string): SessionId {
  if (/^0x[\da-f]{1,16}$/i.test(text)) return sessionIdOf(BigInt(text));
  throw new InvalidArgumentError('It must be an id such as 0x10000abcd0000.');
}

const PAGE = 1_000;
const ANSWER_MS_MAX = 5_000;

/** A session, and the member that its client is connected to; none while the client is away. */
interface SessionRow {
  readonly session: string;
  readonly client: string;
  readonly member: string;
  readonly timeoutMs: number;
  readonly requests: number;
  readonly latencyMs: number;
  readonly ephemeralCount: number;
  /** The first of them. */
  readonly ephemerals: readonly string[];
}

/** The sessions of all clients but `own`. `undefined`: a member is not Corral's, and cannot tell. Members that do not answer are told on standard error. */
async function sessionsAt(members: readonly MemberClient[], own: readonly Client[]): Promise<SessionRow[] | undefined> {
  const rows = new Map<string, SessionRow>();
  const ask = async ({ address, client }: MemberClient): Promise<void> => {
    try {
      for (const report of await allSessions(client)) {
        if (report.connection !== undefined || !rows.has(report.id)) rows.set(report.id, rowOf(report, address));
      }
    } catch (error) {
      if (!(error instanceof CallTimeoutError)) throw error;
      console.error(`corral: ${address} does not answer; its clients seem to be away`);
    }
  };
  try {
    await Promise.all(members.map(ask));
  } catch (error) {
    if (error instanceof UnimplementedError) return undefined;
    throw error;
  }
  for (const { sessionId } of own) rows.delete(formatSessionId(sessionId));
  return [...rows.values()].sort((a, b) => (a.session < b.session ? -1 : 1));
}

async function allSessions(client: Client): Promise<SessionReport[]> {
  const all: SessionReport[] = [];
  for (let after: SessionId = NO_SESSION; ;) {
    const { sessions } = await readSessions(client, { after, limit: PAGE }, { timeoutMs: ANSWER_MS_MAX });
    all.push(...sessions);
    const last = sessions.at(-1);
    if (last === undefined || sessions.length < PAGE) return all;
    after = sessionIdOf(BigInt(last.id));
  }
}

const rowOf = (
  { connection, ephemeralCount, ephemerals, id, timeoutMs }: SessionReport,
  member: string,
): SessionRow => ({
  session: id,
  client: connection?.address ?? 'away',
  member: connection === undefined ? '' : member,
  timeoutMs,
  requests: connection?.requestCount ?? 0,
  latencyMs: Math.round((connection?.latencyMsAvg ?? 0) * 100) / 100,
  ephemeralCount,
  ephemerals,
});
