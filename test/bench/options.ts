/** The command line of the benchmark: what to run, for how long, and how to print it. */
import { parseArgs } from 'node:util';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import {
  CLUSTER_ROW_NAME,
  DEFAULT_FAILOVER_ROW_NAME,
  ENSEMBLE_ROW_NAMES,
  FAILOVER_ROW_NAME,
  FLEET_ROW_NAME,
  LANES_ROW_NAME,
  LEASES_ROW_NAME,
  LOAD_ELECTIONS_ROW_NAME,
  MILLION_ROW_NAME,
  PEER_SYSTEMS,
  PEERS_GROUP_NAME,
  PEERS_ROW_NAMES,
  type PeerSystem,
  PROCESSES_ROW_NAME,
  ROW_GROUPS,
  ROW_NAMES,
  RUN_ROW_NAME,
  SILENT_LEADER_ROW_NAME,
  UPSTREAM_ROW_NAME,
  WAITS_ROW_NAME,
} from './rows.js';
import type { ServerKind } from './servers.js';

/** The storms of the fleet row, in the order in which they run. */
export const FLEET_STORMS = ['leader', 'redeploy', 'platform', 'restart'] as const;
export type FleetStorm = (typeof FLEET_STORMS)[number];
/** The storms whose requests to the ensemble are counted. They have fleets of their own. */
export const FLEET_COUNTS = 'counts';
/** What the rows of processes measure, in the order in which they do. */
export const PROCESS_STEPS = ['rest', 'leader', 'platform', 'restart', 'release'] as const;
export type ProcessStep = (typeof PROCESS_STEPS)[number];
const STORM_NAMES = [...FLEET_STORMS, FLEET_COUNTS, 'rest', 'release'] as const;

/** Whether each instance renews its own lease, or each host renews all its leases in one request. */
const HEARTBEATS = ['single', 'batched'] as const;
export type Heartbeats = (typeof HEARTBEATS)[number];

/** Whether each instance or each host has a lease of its own in etcd. */
const ETCD_LEASES = ['instance', 'host'] as const;
export type EtcdLeases = (typeof ETCD_LEASES)[number];

export const OVERLOAD_LOADS = ['writes', 'reads', 'grpc-writes', 'grpc-reads'] as const;
export type OverloadLoad = (typeof OVERLOAD_LOADS)[number];

/** What a run of the benchmark was asked to do. */
export interface BenchOptions {
  /** The rows to measure, in the order of the table. */
  readonly rows: readonly string[];
  /** How many members the ensemble has; 1 stands alone. */
  readonly members: 1 | 3;
  /** Seconds that each load is measured for, after its warm-up. */
  readonly measureSeconds: number;
  /** Seconds of the same load, on the same server, before it is measured: the JVM and V8 compile what is hot. */
  readonly warmupSeconds: number;
  /** How often each row is measured on each server, in turn; the table shows medians. */
  readonly rounds: number;
  /** How many znodes the memory row loads. */
  readonly znodeCount: number;
  /** The one size of the fleet row; by default it runs two. */
  readonly instanceCount: number | undefined;
  readonly processCount: number | undefined;
  /** The storms of the fleet row, which then measures only the steady state besides them. */
  readonly storms: readonly (typeof STORM_NAMES)[number][] | undefined;
  /** How the fleet renews its leases; by default that depends on its size. */
  readonly heartbeats: Heartbeats | undefined;
  /** The Node.js that runs Corral's servers in the fleet row. */
  readonly node: string;
  /** The program of etcd. If set, the fleet row measures etcd too. */
  readonly etcd: string | undefined;
  readonly etcdLeases: EtcdLeases;
  /** The one load of the overload row, which then measures nothing else. */
  readonly load: OverloadLoad | undefined;
  /**
   * The database rows use these: the random faults per database, the minutes of CPU contention, and the number of processes that cause it.
   */
  readonly faultCount: number;
  readonly contentionMinutes: number;
  readonly burnerCount: number | undefined;
  /** The database rows also use these: how long the ensemble is down, and how long `pgbench` runs beside heavy load. */
  readonly outageMinutes: number;
  readonly pgbenchMinutes: number;
  /** How long elections are counted under load. */
  readonly loadMinutes: number;
  /** The servers to measure. */
  readonly servers: readonly ServerKind[];
  /** The servers of the rows `peers`. */
  readonly systems: readonly PeerSystem[];
  /** Where the servers keep their data while they run: must be a disk. */
  readonly directory: string;
  /** More arguments for the Corral process's `node`, such as `--cpu-prof`. */
  readonly nodeArguments: readonly string[];
  /** More arguments for Apache's `java`, such as `-Xmx1g`. */
  readonly javaArguments: readonly string[];
  /** A built checkout of another version. If set, the run compares this build with it instead of with Apache. */
  readonly baseline: string | undefined;
  /** Whether to print JSON instead of the table. */
  readonly json: boolean;
  /** Whether to draw the run's headline ratios into the manual's chart. */
  readonly hasChart: boolean;
}

/** The help that `--help` prints. */
export const USAGE = `npm run bench -- [options]

  --only ROW[,ROW]   measure these rows only; by group:
${Object.entries(ROW_GROUPS)
  .map(([group, rows]) => `                       ${group.padEnd(9)} ${rows.join(' ')}`)
  .join('\n')}
                       only if named: ${RUN_ROW_NAME} ${UPSTREAM_ROW_NAME} ${LANES_ROW_NAME} ${WAITS_ROW_NAME} ${FAILOVER_ROW_NAME} ${DEFAULT_FAILOVER_ROW_NAME} ${FLEET_ROW_NAME} ${PROCESSES_ROW_NAME} ${CLUSTER_ROW_NAME} ${SILENT_LEADER_ROW_NAME} ${LOAD_ELECTIONS_ROW_NAME}
                       ${PEERS_GROUP_NAME.padEnd(9)} ${PEERS_ROW_NAMES.join(' ')} (only if named)
  --server KIND      corral, apache or both (default both)
  --systems A[,B]    the servers of "${PEERS_GROUP_NAME}": ${PEER_SYSTEMS.join(', ')} (default all); without corral, "${FLEET_ROW_NAME}" skips this build
  --seconds N        seconds each load is measured for (default 5)
  --warmup N         seconds of the same load before that (default 4)
  --rounds N         measurements per row and server, in turn (default 3)
  --znodes N         znodes of the row "${MILLION_ROW_NAME}" (default 1000000)
  --instances N      one size for the row "${FLEET_ROW_NAME}", a multiple of 500 (default 10000, then 100000)
  --storm A[,B]      only the steady state and these storms in that row: ${FLEET_STORMS.join(', ')}, ${FLEET_COUNTS}
  --heartbeats KIND  its heartbeats: single, as Corral's clients send them, or batched (default single up to 10000 instances)
  --node PROGRAM     the Node.js that runs Corral's servers in that row (default the one that runs the benchmark)
  --etcd PROGRAM     also run that row against three members of this etcd
  --etcd-leases KIND one lease in etcd for each instance, or for each host (default instance)
  --processes N      the size of the rows "${PROCESSES_ROW_NAME}" (default 5000) and "${CLUSTER_ROW_NAME}" (default 2000), a multiple of 50
                       they take --node, --etcd and --baseline too, and --storm selects among ${PROCESS_STEPS.join(', ')}
  --load NAME        only this load in the row "overload": ${OVERLOAD_LOADS.join(', ')}
  --faults N         random faults per database in the row "failover" of one member (default 100)
  --contention N     its minutes of CPU contention (default 20)
  --burners N        its busy processes (default two per core)
  --outage N         its minutes without Corral (default 10)
  --pgbench N        its minutes of pgbench beside heavy disk and CPU load (default 30)
  --load-minutes N   the length of the row "${LOAD_ELECTIONS_ROW_NAME}" (default 30); it and "${SILENT_LEADER_ROW_NAME}" take --etcd too
  --members N        members of the ensemble, 1 or 3 (default 1); with 3 the rows are ${ENSEMBLE_ROW_NAMES.join(' ')}
  --dir DIR          where the servers keep their data (default the system's temporary directory)
  --node-args=ARGS   more arguments for the node that runs Corral, such as --cpu-prof
  --java-args=ARGS   more arguments for the java that runs Apache, such as -Xmx1g
  --baseline DIR     compare CPU time with another built checkout of Corral, in pairs; rows: set create get mix single ${MILLION_ROW_NAME} ${LEASES_ROW_NAME}
                       the row "${FLEET_ROW_NAME}" runs against both builds in turn
  --json             print JSON instead of the table
  --chart            replace the ratios in docs/performance.svg that this run measures
`;

/** Thrown when the command line cannot be understood; the message says what is allowed. */
export class BenchUsageError extends Error {}

/** Reads the command line; returns undefined when only help is wanted. */
export function parseOptions(args: readonly string[]): BenchOptions | undefined {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: 'string' },
      server: { type: 'string', default: 'both' },
      systems: { type: 'string', default: PEER_SYSTEMS.join() },
      seconds: { type: 'string', default: '5' },
      warmup: { type: 'string', default: '4' },
      rounds: { type: 'string', default: '3' },
      znodes: { type: 'string', default: '1000000' },
      instances: { type: 'string' },
      storm: { type: 'string' },
      heartbeats: { type: 'string' },
      processes: { type: 'string' },
      node: { type: 'string', default: process.execPath },
      etcd: { type: 'string' },
      'etcd-leases': { type: 'string' },
      load: { type: 'string' },
      faults: { type: 'string', default: '100' },
      contention: { type: 'string', default: '20' },
      burners: { type: 'string' },
      outage: { type: 'string', default: '10' },
      'load-minutes': { type: 'string', default: '30' },
      pgbench: { type: 'string', default: '30' },
      members: { type: 'string', default: '1' },
      dir: { type: 'string', default: tmpdir() },
      'node-args': { type: 'string', default: '' },
      'java-args': { type: 'string', default: '' },
      baseline: { type: 'string' },
      json: { type: 'boolean', default: false },
      chart: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return undefined;
  const members = membersOf(values.members);
  return {
    rows: rowsOf(values.only, members),
    members,
    measureSeconds: positive('--seconds', values.seconds),
    warmupSeconds: positive('--warmup', values.warmup),
    rounds: positive('--rounds', values.rounds),
    znodeCount: positive('--znodes', values.znodes),
    instanceCount: values.instances === undefined ? undefined : fleetSize('--instances', values.instances, 500),
    processCount: values.processes === undefined ? undefined : fleetSize('--processes', values.processes, 50),
    storms: values.storm?.split(',').flatMap((name) => oneOf('--storm', STORM_NAMES, name) ?? []),
    heartbeats: oneOf('--heartbeats', HEARTBEATS, values.heartbeats),
    node: programOf(values.node),
    etcd: values.etcd === undefined ? undefined : programOf(values.etcd),
    etcdLeases: oneOf('--etcd-leases', ETCD_LEASES, values['etcd-leases']) ?? 'instance',
    load: oneOf('--load', OVERLOAD_LOADS, values.load),
    faultCount: whole('--faults', values.faults),
    contentionMinutes: whole('--contention', values.contention),
    outageMinutes: whole('--outage', values.outage),
    loadMinutes: whole('--load-minutes', values['load-minutes']),
    pgbenchMinutes: whole('--pgbench', values.pgbench),
    burnerCount: values.burners === undefined ? undefined : whole('--burners', values.burners),
    servers: serversOf(values.server),
    systems: systemsOf(values.systems),
    directory: values.dir,
    nodeArguments: words(values['node-args']),
    javaArguments: words(values['java-args']),
    baseline: values.baseline,
    json: values.json,
    hasChart: values.chart,
  };
}

function membersOf(text: string): 1 | 3 {
  if (text === '1') return 1;
  if (text === '3') return 3;
  throw new BenchUsageError(`--members: "${text}"; allowed: 1 or 3`);
}

function rowsOf(only: string | undefined, members: 1 | 3): string[] {
  if (only === undefined) return [...(members === 3 ? ENSEMBLE_ROW_NAMES : ROW_NAMES)];
  // Database failover takes two hours, the fleet a quarter of one, and Consul has to be compiled, so these run only when they are named.
  const known =
    members === 3
      ? ENSEMBLE_ROW_NAMES
      : [
          ...ROW_NAMES,
          ...PEERS_ROW_NAMES,
          RUN_ROW_NAME,
          UPSTREAM_ROW_NAME,
          LANES_ROW_NAME,
          WAITS_ROW_NAME,
          FAILOVER_ROW_NAME,
          DEFAULT_FAILOVER_ROW_NAME,
          FLEET_ROW_NAME,
          PROCESSES_ROW_NAME,
          CLUSTER_ROW_NAME,
          SILENT_LEADER_ROW_NAME,
          LOAD_ELECTIONS_ROW_NAME,
        ];
  const groups: typeof ROW_GROUPS = members === 3 ? {} : { ...ROW_GROUPS, [PEERS_GROUP_NAME]: PEERS_ROW_NAMES };
  const wanted = only.split(',').flatMap((name) => groups[name] ?? name);
  for (const name of wanted) {
    if (known.includes(name)) continue;
    throw new BenchUsageError(`--only: no row "${name}"; there are ${[...known, ...Object.keys(groups)].join(', ')}`);
  }
  return known.filter((name) => wanted.includes(name));
}

function serversOf(server: string): ServerKind[] {
  if (server === 'both') return ['corral', 'apache'];
  if (server === 'corral' || server === 'apache') return [server];
  throw new BenchUsageError(`--server: "${server}" is none of corral, apache, both`);
}

function systemsOf(text: string): PeerSystem[] {
  const wanted = text.split(',');
  const systems = PEER_SYSTEMS.filter((system) => wanted.includes(system));
  if (systems.length === new Set(wanted).size) return systems;
  throw new BenchUsageError(`--systems: "${text}"; allowed: ${PEER_SYSTEMS.join(', ')}`);
}

/** Servers run in directories of their own, where a relative path would lead elsewhere. A bare name is looked up in the PATH. */
function programOf(text: string): string {
  return text.includes('/') ? resolve(text) : text;
}

function words(text: string): string[] {
  return text.split(' ').filter((word) => word !== '');
}

function whole(name: string, text: string): number {
  if (!/^\d+$/.test(text)) throw new BenchUsageError(`${name}: "${text}" is not a whole number`);
  return Number(text);
}

function fleetSize(option: string, text: string, step: number): number {
  const size = positive(option, text);
  if (size % step !== 0) throw new BenchUsageError(`${option}: "${text}" is not a multiple of ${step}`);
  return size;
}

function oneOf<Name>(option: string, names: readonly Name[], text: string | undefined): Name | undefined {
  const name = names.find((each) => each === text);
  if (name === text) return name;
  throw new BenchUsageError(`${option}: "${text}"; allowed: ${names.join(', ')}`);
}

function positive(name: string, text: string): number {
  const value = Number(text);
  if (!(value > 0)) throw new BenchUsageError(`${name}: "${text}" is not a number above 0`);
  return value;
}
