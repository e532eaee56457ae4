import { formatSessionId, formatZxid, NO_SESSION, type SessionId } from '@corral/primitives';
import { DEFAULT_CLIENT_LIMITS } from '../clients/limits.js';
import { addressOf, briefConnectionLine, fullConnectionLine } from './connection-line.js';
import type { WordAnswer, WordContext } from './four-letter-word.js';
import { dateText, decimal, whole, zookeeperNodeCount } from './java-text.js';
import { answerMntr } from './mntr.js';
import { type MemberProblem, problemLines } from './problems.js';
import type { ActivityFigures, ConnectionFigures, ReportSource, SessionFigures } from './report-source.js';
import type { EnsembleConfigurationFacts, ServerFacts } from './server-facts.js';
import { answerWchc, answerWchp, answerWchs } from './watches.js';

/** Only the leader knows when a session expires. */
const LEARNER_MODES: ReadonlySet<string> = new Set(['follower', 'observer']);

/** Sessions by the time at which they expire, their ephemeral znodes, and the connections by the time of their session. */
function answerDump(context: WordContext): string {
  const sessions = [...context.source.sessions()];
  return [
    'SessionTracker dump:\n',
    LEARNER_MODES.has(context.source.status().mode) ? globalSessions(sessions) : sessionSets(sessions, context),
    'ephemeral nodes dump:\n',
    ephemerals(sessions),
    'Connections dump:\n',
    connectionSets([...context.source.connections()], sessions, context),
  ].join('');
}

function globalSessions(sessions: readonly SessionFigures[]): string {
  const lines = sessions.map(({ sessionId, timeoutMs }) => `${formatSessionId(sessionId)}\t${timeoutMs}ms\n`);
  const inOrder = lines.sort((a, b) => a.indexOf('\t') - b.indexOf('\t') || (a < b ? -1 : 1));
  return `Global Sessions(${sessions.length}):\n${inOrder.join('')}`;
}

function sessionSets(sessions: readonly SessionFigures[], context: WordContext): string {
  const sets = groupByTick(sessions, (session) => session.expiresAtMs, context);
  const lines = [...sets].flatMap(([expiresAtMs, members]) => [
    `${members.length} expire at ${dateText(expiresAtMs)}:\n`,
    ...members.map((session) => `\t${formatSessionId(session.sessionId)}\n`),
  ]);
  return `Session Sets (${sets.size})/(${sessions.length}):\n${lines.join('')}`;
}

function ephemerals(sessions: readonly SessionFigures[]): string {
  const owners = sessions.filter((session) => session.ephemerals.length > 0);
  const lines = owners.flatMap(({ sessionId, ephemerals }) => [
    `${formatSessionId(sessionId)}:\n`,
    ...ephemerals.map((path) => `\t${path}\n`),
  ]);
  return `Sessions with Ephemerals (${owners.length}):\n${lines.join('')}`;
}

function connectionSets(
  connections: readonly ConnectionFigures[],
  sessions: readonly SessionFigures[],
  context: WordContext,
): string {
  const expiries = new Map<SessionId, number>(sessions.map((session) => [session.sessionId, session.expiresAtMs]));
  // Before its handshake a connection lives as long as it may take for that.
  const expiryOf = (connection: ConnectionFigures): number =>
    expiries.get(connection.sessionId) ?? connection.establishedAtMs + DEFAULT_CLIENT_LIMITS.handshakeTimeoutMs;
  const sets = groupByTick(connections, expiryOf, context);
  const lines = [...sets].flatMap(([expiresAtMs, members]) => [
    `${members.length} expire at ${dateText(expiresAtMs)}:\n`,
    ...members.map((connection) => `\tip: ${addressOf(connection)} sessionId: ${sessionText(connection.sessionId)}\n`),
  ]);
  return `Connections Sets (${sets.size})/(${connections.length}):\n${lines.join('')}`;
}

function sessionText(sessionId: SessionId): string {
  return sessionId === NO_SESSION ? '0x0' : formatSessionId(sessionId);
}

/** Expiry is counted in ticks, so what expires within one tick is one set; the earliest comes first. */
function groupByTick<T>(items: readonly T[], timeOf: (item: T) => number, { facts }: WordContext): Map<number, T[]> {
  const { tickMs } = facts.configuration;
  const sets = new Map<number, T[]>();
  const endOfTick = (item: T): number => Math.ceil(timeOf(item) / tickMs) * tickMs;
  for (const item of [...items].sort((a, b) => timeOf(a) - timeOf(b))) {
    const set = sets.get(endOfTick(item));
    if (set === undefined) sets.set(endOfTick(item), [item]);
    else set.push(item);
  }
  return sets;
}

export interface FourLetterWordContext {
  /** The member's figures, or `undefined` while the member does not serve. */
  readonly source: ReportSource | undefined;
  readonly facts: ServerFacts;
  readonly metrics: ActivityFigures;
  /** Whether the configuration allows the word. */
  isEnabled(word: string): boolean;
  nowMs(): number;
  /** The answer to `ADDRESSES_WORD`. Only the host of a cluster has one. */
  readonly hostAddresses?: string;
  /** Returns the problems that `srvr` lists at its end, whether or not the member serves. */
  problems?(): readonly MemberProblem[];
}

const answers: Readonly<Record<string, WordAnswer>> = {
  srvr: answerSrvr,
  stat: answerStat,
  mntr: answerMntr,
  conf: answerConf,
  cons: answerCons,
  wchs: answerWchs,
  wchp: answerWchp,
  wchc: answerWchc,
  dump: answerDump,
  dirs: answerDirs,
  crst: ({ source }) => {
    source.resetConnectionStatistics();
    return 'Connection stats reset.\n';
  },
  srst: ({ source }) => {
    source.resetStatistics();
    return 'Server stats reset.\n';
  },
  // No digest of the tree is kept, as in an Apache server that has not reached its first one yet.
  hash: () => '',
};

/** Words that are answered whether the member serves or not. */
const answersWithoutMember: Readonly<Record<string, (context: FourLetterWordContext) => string>> = {
  ruok: () => 'imok',
  envi: ({ facts }) => answerEnvi({ facts }),
  isro: ({ source }) => (source === undefined ? 'null' : source.status().mode === 'read-only' ? 'ro' : 'rw'),
  // Nothing is traced, and setting a mask changes nothing.
  gtmk: () => '0',
  stmk: () => '0',
};

/** Corral's own word for the wall clock, which `corral doctor` compares. Like `srvr`, it is always allowed. */
export const TIME_WORD = 'time';

/** Corral's own word for the addresses at which a host of a cluster finds the other hosts. It is always allowed, too. */
export const ADDRESSES_WORD = 'addr';

/** Every word of ZooKeeper that is known, allowed or not. */
export const fourLetterWords: readonly string[] = [...Object.keys(answersWithoutMember), ...Object.keys(answers)];

/**
 * Answers a word, or refuses it if it is not allowed. Returns undefined for an unknown word, whose bytes are then the start of a request.
 */
export function answerFourLetterWord(word: string, context: FourLetterWordContext): string | undefined {
  if (word === TIME_WORD) return `${context.nowMs()}\n`;
  if (word === ADDRESSES_WORD) return context.hostAddresses ?? '';
  if (!fourLetterWords.includes(word)) return undefined;
  if (!context.isEnabled(word)) return `${word} is not executed because it is not in the whitelist.\n`;
  const independent = answersWithoutMember[word];
  if (independent !== undefined) return independent(context);
  const { source, facts, metrics } = context;
  const problems = word === 'srvr' ? problemLines(context.problems?.() ?? []) : '';
  if (source === undefined) return `This ZooKeeper instance is not currently serving requests\n${problems}`;
  return answers[word]!({ source, facts, metrics, nowMs: context.nowMs() }) + problems;
}

function answerCons({ source }: WordContext): string {
  return `${Array.from(source.connections(), (connection) => `${fullConnectionLine(connection)}\n`).join('')}\n`;
}

/** The configuration in ZooKeeper's own names. */
function answerConf({ facts }: WordContext): string {
  const { configuration } = facts;
  const { dataBytes, logBytes } = facts.directorySizes();
  return [
    `clientPort=${configuration.clientPort}`,
    `secureClientPort=${configuration.clientTlsPort}`,
    `dataDir=${configuration.dataDirectory}`,
    `dataDirSize=${dataBytes}`,
    `dataLogDir=${configuration.logDirectory}`,
    `dataLogSize=${logBytes}`,
    `tickTime=${configuration.tickMs}`,
    `maxClientCnxns=${configuration.connectionsPerAddressMax}`,
    `minSessionTimeout=${configuration.sessionTimeoutMsMin}`,
    `maxSessionTimeout=${configuration.sessionTimeoutMsMax}`,
    // Not to be configured; Apache prints this when the file leaves it open.
    'clientPortListenBacklog=-1',
    `serverId=${configuration.serverId}`,
    ...(configuration.ensemble === undefined ? [''] : ensembleLines(configuration.ensemble)),
  ].join('\n');
}

/** Solr's status page reads these. As in ZooKeeper, the last line has no end. */
function ensembleLines(ensemble: EnsembleConfigurationFacts): string[] {
  return [
    `initLimit=${ensemble.initLimitTicks}`,
    `syncLimit=${ensemble.syncLimitTicks}`,
    'electionAlg=3',
    `electionPort=${ensemble.electionPort}`,
    `quorumPort=${ensemble.quorumPort}`,
    `peerType=${ensemble.role === 'participant' ? 0 : 1}`,
    'membership: ',
    ensemble.membership,
  ];
}

/** Bytes on disk. */
function answerDirs({ facts }: WordContext): string {
  const { dataBytes, logBytes } = facts.directorySizes();
  return `datadir_size: ${dataBytes}\nlogdir_size: ${logBytes}\n`;
}

/** Where the server runs. */
function answerEnvi({ facts }: Pick<WordContext, 'facts'>): string {
  const lines = [['zookeeper.version', facts.version] as const, ...facts.environment()];
  return `Environment:\n${lines.map(([key, value]) => `${key}=${value}\n`).join('')}`;
}

/** The server in nine lines. */
function answerSrvr(context: WordContext): string {
  return head(context) + summary(context);
}

/** The same, with the clients before it. */
function answerStat(context: WordContext): string {
  const clients = Array.from(context.source.connections(), (connection) => `${briefConnectionLine(connection)}\n`);
  return `${head(context)}Clients:\n${clients.join('')}\n${summary(context)}`;
}

function head({ facts, source }: WordContext): string {
  const readOnly = source.status().mode === 'read-only' ? 'READ-ONLY mode; serving only read-only clients\n' : '';
  return `Zookeeper version: ${facts.version}\n${readOnly}`;
}

function summary({ source }: WordContext): string {
  const status = source.status();
  const { minMs, avgMs, maxMs } = status.requestLatency;
  return [
    `Latency min/avg/max: ${whole(minMs)}/${decimal(avgMs)}/${whole(maxMs)}`,
    `Received: ${status.packetsReceived}`,
    `Sent: ${status.packetsSent}`,
    `Connections: ${status.connectionCount}`,
    `Outstanding: ${status.outstandingRequests}`,
    `Zxid: ${formatZxid(status.lastZxid)}`,
    `Mode: ${status.mode}`,
    `Node count: ${zookeeperNodeCount(status)}`,
    '',
  ].join('\n');
}
