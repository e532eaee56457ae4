import { type MemberProblem, sendFourLetterWord } from '@corral/net';
import { formatHost } from '@corral/primitives';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { Exit, UsageError } from '../../command.js';
import { connectOptionsOf, tlsOf } from '../../ensemble/connect-options.js';
import { connected, type ConnectionOptions, variablesOf } from '../../ensemble/connection-options.js';
import { memberStateOf, ownCertificateProblems } from '../../ensemble/member-state.js';
import { withClient } from '../../ensemble/with-client.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, type OutputOptions, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';

const DEFAULT_PORT = 2181;

/** Short, so that a row fits a terminal of 80 columns. */
const HEADINGS = ['member', 'state', 'zxid', 'znodes', 'clients', 'waiting', 'ms', 'version'];

const DESCRIPTION = `Show the members of an ensemble of Corral or Apache ZooKeeper.
clients: connections; waiting: requests without an answer; ms: mean latency.
Problems that a Corral member reports, such as a full disk, follow the table.
Unless hosts are named, the platforms follow too, with their versions.`;

/** `corral status HOSTS` */
export const status: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .argument(
      '[hosts...]',
      'HOST or HOST:PORT, separated by spaces or commas; by default those of --server, and the other members',
    )
    .option('--platforms', 'show only the platforms, which JSON and YAML otherwise omit')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral status', 'corral status 127.0.0.1:2181 --output json'],
        exitCodes: { 0: 'one leader or standalone server, and every member serves', 1: 'otherwise' },
      }),
    )
    .action(async (named, options) => {
      if (options.platforms === true) return showPlatforms(named, options);
      const server = options.server ?? (variablesOf(options)['CORRAL_SERVER'] || '127.0.0.1');
      const texts = (named.length === 0 ? [server.replace(/\/.*/, '')] : named).flatMap((text) => text.split(','));
      const hosts = texts.filter((text) => text !== '').map(parseHost);
      const tls = tlsOf(options);
      const asked = await Promise.all(hosts.map((host) => askMember(host, tls)));
      const isWhole = named.length > 0 || !asked.some(({ state }) => MEMBER_STATES.has(state));
      const canConnect = named.length === 0 && asked.some(({ state }) => !NOT_SERVING.has(state));
      const cluster = canConnect ? await readCluster(options) : { members: [], platformLines: [] };
      const isAsked = ({ host, port }: Host): boolean => hosts.some((each) => each.host === host && each.port === port);
      const others = isWhole ? [] : cluster.members.filter((member) => !isAsked(member));
      const rows = [...asked, ...(await Promise.all(others.map((host) => askMember(host, tls))))];
      const members = withoutFormerMembers(rows, cluster.members);
      const values = members.map(({ cells, problems }) => ({
        ...Object.fromEntries(cells.map((cell, i): [string, string] => [HEADINGS[i]!, cell])),
        ...(problems.length > 0 && { problems }),
      }));
      await show(options, values, () => [...textOf(members), ...cluster.platformLines]);
      for (const { cause, remedy } of ownCertificateProblems(tls, hostOf(options).clock.wallClockMs())) {
        console.error(`corral: ${cause}; ${remedy}`);
      }
      const deciding = members.filter(({ state }) => state === 'leader' || state === 'standalone').length;
      if (!isWhole && others.length === 0 && deciding === 0) {
        console.error(
          'corral: the server.N lines have no client ports; name the other members: corral status HOST:PORT ...',
        );
      }
      if (deciding !== 1 || members.some(({ state }) => NOT_SERVING.has(state))) throw new Exit();
    });

/** States of members that know the others. */
const MEMBER_STATES: ReadonlySet<string> = new Set(['leader', 'follower', 'observer']);

const NOT_SERVING: ReadonlySet<string> = new Set(['silent', 'looking', 'read-only']);

interface Host {
  readonly host: string;
  readonly port: number;
}

interface Row {
  readonly state: string;
  readonly cells: readonly string[];
  readonly problems: readonly MemberProblem[];
}

/** A connect string may still name hosts that were replaced. They do not count if every present member serves under its own address. */
function withoutFormerMembers(rows: readonly Row[], members: readonly Host[]): readonly Row[] {
  const present = rows.filter(({ cells: [name] }) => members.some((member) => formatHost(member) === name));
  const isWhole =
    present.some(({ state }) => state === 'leader') && present.every(({ state }) => MEMBER_STATES.has(state));
  return isWhole ? rows.filter((row) => present.includes(row) || row.state !== 'silent') : rows;
}

function textOf(members: readonly Row[]): string[] {
  const problems = members.flatMap(({ cells: [name], problems }) =>
    problems.flatMap(({ cause, remedy }) => ['', `${name}: ${cause}.`, `  to do: ${remedy}`]),
  );
  return [...tableOf([HEADINGS, ...members.map(({ cells }) => cells)]), ...problems];
}

/** What only a session can read. The members' own states are worth showing even if this fails. */
async function readCluster(options: ConnectionOptions): Promise<{ members: Host[]; platformLines: string[] }> {
  const { addressesOf } = await import('../../ensemble/member-clients.js');
  const { platformTable, readPlatformRows } = await import('./platform-status.js');
  const { connect } = connectOptionsOf(options);
  let addresses: string[] = [];
  const lines = await withClient(options, async (client) => {
    addresses = await addressesOf(client, connect).catch(() => []);
    return platformTable(await readPlatformRows(client));
  }).catch((error: Error) => [`platforms: unknown (${error.message})`]);
  return { members: addresses.map(parseHost), platformLines: ['', ...lines] };
}

async function showPlatforms(named: readonly string[], options: ConnectionOptions & OutputOptions): Promise<void> {
  if (named.length > 0) throw new UsageError('--platforms takes no hosts; select the cluster with --server');
  const { platformTable, readPlatformRows } = await import('./platform-status.js');
  const rows = await withClient(options, readPlatformRows);
  await show(options, rows, () => platformTable(rows));
}

async function askMember({ host, port }: Host, tls: TlsOptions | undefined): Promise<Row> {
  const name = formatHost({ host, port });
  const answer = await sendFourLetterWord(host, port, 'srvr', tls);
  const { problems, reason = '', state } = memberStateOf(answer);
  if (answer.kind === 'silent' || state === 'silent') return { state, problems, cells: [name, `silent (${reason})`] };
  if (state === 'looking') return { state, problems, cells: [name, 'looking (serves no clients)'] };
  const field = (label: string): string => new RegExp(`^${label}: (.*)$`, 'm').exec(answer.text)?.[1] ?? '';
  const cells = [
    name,
    state,
    field('Zxid'),
    field('Node count'),
    field('Connections'),
    field('Outstanding'),
    Number(field('Latency min/avg/max').split('/')[1]).toFixed(2),
    versionOf(field('Zookeeper version')),
  ];
  return { state, problems, cells };
}

/** `corral 0.2.0+1a2b3c4d`, or the version of ZooKeeper without the hash of its commit. */
function versionOf(text: string): string {
  const [, zookeeper = '', corral] = /^([^-,]*)-(?:corral-([^-,]*))?/.exec(text) ?? [];
  return corral === undefined ? zookeeper : `corral ${corral}`;
}

function parseHost(text: string): Host {
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined)
    throw new UsageError(`a member is HOST, HOST:PORT or [IPV6]:PORT, not ${JSON.stringify(text)}`);
  return { host, port: port === undefined ? DEFAULT_PORT : Number(port) };
}
