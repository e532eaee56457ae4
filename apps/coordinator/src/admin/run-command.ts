import { monitorValues } from '@corral/net';
import { formatZxid } from '@corral/primitives';
import type { Coordinator } from '../server/coordinator.js';
import type { AdminCommand, CommandContext, CommandFields, IndependentCommand } from './command.js';
import { briefConnection, connectionCommands, listedConnections } from './connection-commands.js';

// This file runs the admin port's commands, and defines those about the whole server.

/** ZooKeeper tells about the sizes of replies here; Corral does not count them. */
const NO_BUFFER_SIZES = { last_buffer_size: -1, min_buffer_size: -1, max_buffer_size: -1 };

const HOT_PATHS_MAX = 100;

/** Commands that need no member. */
const independentCommands: readonly IndependentCommand[] = [
  { names: ['ruok'], runAlone: () => ({}) },
  {
    names: ['environment', 'env', 'envi'],
    runAlone: (facts) => Object.fromEntries([['zookeeper.version', facts.version], ...facts.environment()]),
  },
  { names: ['get_trace_mask', 'gtmk'], runAlone: () => ({ tracemask: 0 }) },
];

/** Commands that read from the member. */
const serverCommands: readonly AdminCommand[] = [
  { names: ['server_stats', 'srvr'], run: serverStats },
  {
    names: ['stats', 'stat'],
    run: (context) => ({
      ...serverStats(context),
      ...listedConnections(context.source, briefConnection),
    }),
  },
  { names: ['monitor', 'mntr'], run: monitor },
  { names: ['configuration', 'conf', 'config'], run: configuration },
  {
    names: ['dirs'],
    run: ({ facts }) => {
      const { dataBytes, logBytes } = facts.directorySizes();
      return { datadir_size: dataBytes, logdir_size: logBytes };
    },
  },
  { names: ['is_read_only', 'isro'], run: ({ source }) => ({ read_only: source.status().mode === 'read-only' }) },
  { names: ['ensemble'], run: ensemble },
  { names: ['hot_paths'], run: hotPaths },
  // There are no snapshot files; what a restart begins with is the tree as it was last written.
  {
    names: ['last_snapshot', 'lsnp'],
    run: ({ source }) => ({ zxid: formatZxid(source.status().flushedZxid), timestamp: -1 }),
  },
  {
    names: ['stat_reset', 'srst'],
    isWrite: true,
    run: ({ source }) => {
      source.resetStatistics();
      return {};
    },
  },
];

function serverStats({ source, facts, metrics, nowMs }: CommandContext): CommandFields {
  const status = source.status();
  const { dataBytes, logBytes } = facts.directorySizes();
  return {
    version: facts.version,
    read_only: status.mode === 'read-only',
    server_stats: {
      packets_sent: status.packetsSent,
      packets_received: status.packetsReceived,
      fsync_threshold_exceed_count: metrics.slowLogSyncs,
      client_response_stats: NO_BUFFER_SIZES,
      data_dir_size: dataBytes,
      log_dir_size: logBytes,
      provider_null: false,
      server_state: status.mode,
      last_processed_zxid: status.lastZxid,
      outstanding_requests: status.outstandingRequests,
      avg_latency: status.requestLatency.avgMs,
      max_latency: Math.floor(status.requestLatency.maxMs),
      min_latency: Math.floor(status.requestLatency.minMs),
      num_alive_client_connections: status.connectionCount,
      auth_failed_count: status.authFailures,
      uptime: Math.floor(nowMs - facts.startedAtMs),
    },
    client_response: NO_BUFFER_SIZES,
    node_count: status.znodeCount,
  };
}

function monitor(context: CommandContext): CommandFields {
  const texts = new Set(['version', 'server_state']);
  return Object.fromEntries(
    monitorValues(context).map(([name, value]) => [name, texts.has(name) ? value : Number(value)]),
  );
}

/** The member's place in its ensemble, and a leader's view of the others; Corral's own command. */
function ensemble({ source }: CommandContext): CommandFields {
  const { ensemble: status, mode } = source.status();
  if (status === undefined) return { server_state: mode };
  const { acceptedEpoch, committedZxid, currentEpoch, learners, loggedZxid, voterCount, serverId, state } = status;
  return {
    server_id: serverId,
    server_state: mode,
    phase: state.phase,
    leader: state.leader,
    epoch: state.epoch,
    reason: state.reason,
    accepted_epoch: acceptedEpoch,
    current_epoch: currentEpoch,
    last_logged_zxid: formatZxid(loggedZxid),
    last_committed_zxid: formatZxid(committedZxid),
    quorum_size: voterCount,
    learners: learners.map((learner) => ({
      server_id: learner.serverId ?? null,
      remote: learner.remote,
      role: learner.role,
      synced: learner.isSynced,
      last_acked_zxid: formatZxid(learner.ackedZxid),
      lag: learner.lag,
      unsent_bytes: learner.unsentBytes,
    })),
  };
}

/** The paths that clients of this member have used most in the last seconds; Corral's own command. */
function hotPaths({ source }: CommandContext): CommandFields {
  const { paths, periodMs } = source.hotPaths(HOT_PATHS_MAX);
  return {
    period_ms: periodMs,
    paths: paths.map(({ isSubtree, path, reads, writes }) => ({ path, is_subtree: isSubtree, reads, writes })),
  };
}

function configuration({ facts }: CommandContext): CommandFields {
  const { configuration } = facts;
  return {
    client_port: configuration.clientPort,
    secure_client_port: configuration.clientTlsPort,
    data_dir: configuration.dataDirectory,
    data_log_dir: configuration.logDirectory,
    tick_time: configuration.tickMs,
    max_client_cnxns: configuration.connectionsPerAddressMax,
    min_session_timeout: configuration.sessionTimeoutMsMin,
    max_session_timeout: configuration.sessionTimeoutMsMax,
    server_id: configuration.serverId,
    client_port_listen_backlog: -1,
  };
}

/** How a command ended, in terms that the HTTP side turns into a status. */
export interface CommandOutcome {
  readonly kind: 'done' | 'unknown' | 'not-serving' | 'wrong-method';
  readonly body: Readonly<Record<string, unknown>>;
}

const memberCommands = [...serverCommands, ...connectionCommands];

/** The names under which `/commands` lists them. */
export const commandNames: readonly string[] = [...independentCommands, ...memberCommands]
  .map((command) => command.names[0] ?? '')
  .sort();

/** Those that only read: the ones that a link can run. */
export const readCommandNames = commandNames.filter(
  (name) => !memberCommands.some(({ isWrite, names }) => isWrite === true && names[0] === name),
);

/** Which HTTP method a command takes. */
export type CommandMethod = 'GET' | 'POST';

/** Runs a command by any of its names. */
export function runCommand(
  name: string,
  method: CommandMethod,
  coordinator: Coordinator,
  nowMs: number,
): CommandOutcome {
  const { facts, metrics, source } = coordinator;
  const independent = independentCommands.find(({ names }) => names.includes(name));
  if (independent !== undefined && method === 'GET') return done(independent.names, independent.runAlone(facts));
  const command = memberCommands.find(({ names }) => names.includes(name));
  const allowed = command?.isWrite === true ? 'POST' : 'GET';
  if (independent !== undefined || (command !== undefined && method !== allowed)) {
    return { kind: 'wrong-method', body: { command: name, error: `${name} takes ${allowed}, not ${method}` } };
  }
  if (command === undefined) {
    return { kind: 'unknown', body: { command: name, error: `Unknown command: ${name}` } };
  }
  if (source === undefined) {
    const error = 'This ZooKeeper instance is not currently serving requests';
    return { kind: 'not-serving', body: { command: name, error } };
  }
  return done(command.names, command.run({ source, facts, metrics, nowMs }));
}

function done(names: readonly string[], fields: Readonly<Record<string, unknown>>): CommandOutcome {
  return { kind: 'done', body: { ...fields, command: names[0], error: null } };
}

/** JSON for people, with 64-bit numbers written out in digits, as ZooKeeper writes session ids. */
export function jsonText(value: unknown): string {
  // Control characters cannot stand in paths and never come from us, so no text can look like a marked number.
  const marked = JSON.stringify(
    value,
    (_key, item: unknown) => (typeof item === 'bigint' ? `\u0001${item}\u0001` : item),
    2,
  );
  return marked.replace(/"\\u0001(-?\d+)\\u0001"/g, '$1');
}
