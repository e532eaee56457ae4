/** The rows of the benchmark: the load of each, and the goal that it is held against. */

/** A goal of one figure, as a bound on Corral's own value or on its ratio to Apache's. */
export interface Goal {
  readonly kind: 'ratio-at-least' | 'ratio-at-most' | 'value-at-least' | 'value-at-most';
  readonly bound: number;
}

/** One load: the arguments of zkload, and what is asked of Corral under it. */
export interface LoadRow {
  readonly name: string;
  /** What the table calls it. */
  readonly title: string;
  /** Arguments of zkload besides the address, the duration and the process ids. */
  readonly zkloadArguments: readonly string[];
  /** Whether the rate counts notifications (fan-out) or operations. */
  readonly counts: 'operations' | 'notifications';
  /** Whether the clients connect by TLS. */
  readonly hasTls?: boolean;
  /** The goal of the rate, if the row has one. */
  readonly rateGoal?: Goal;
  /** The goal of the median latency, if the row has one. */
  readonly p50Goal?: Goal;
}

const PIPELINED = ['-c', '15', '-w', '32', '-s', '100'];

/** Server CPU per operation: at most a quarter of Apache's in every load. */
export const CPU_GOAL: Goal = { kind: 'ratio-at-most', bound: 0.25 };

/** Every load, in the order of the table. */
export const LOAD_ROWS: readonly LoadRow[] = [
  {
    name: 'set',
    title: 'set',
    zkloadArguments: ['-m', 'set', ...PIPELINED],
    counts: 'operations',
    rateGoal: { kind: 'ratio-at-least', bound: 3 },
  },
  {
    name: 'create',
    title: 'create',
    zkloadArguments: ['-m', 'create', ...PIPELINED],
    counts: 'operations',
    rateGoal: { kind: 'ratio-at-least', bound: 4 },
  },
  {
    name: 'get',
    title: 'get',
    zkloadArguments: ['-m', 'get', ...PIPELINED],
    counts: 'operations',
    rateGoal: { kind: 'ratio-at-least', bound: 5 },
  },
  {
    name: 'mix',
    title: 'mix, 90 % reads',
    zkloadArguments: ['-m', 'mix', '-r', '90', ...PIPELINED],
    counts: 'operations',
    rateGoal: { kind: 'ratio-at-least', bound: 4 },
  },
  {
    name: 'single',
    title: 'one connection, one outstanding, set',
    zkloadArguments: ['-m', 'set', '-c', '1', '-w', '1', '-s', '100'],
    counts: 'operations',
    p50Goal: { kind: 'ratio-at-most', bound: 1 },
  },
  {
    name: 'fanout',
    title: 'fan-out, 1,000 watchers',
    zkloadArguments: ['-m', 'fanout', '-c', '1000', '-s', '100'],
    counts: 'notifications',
    rateGoal: { kind: 'ratio-at-least', bound: 4 },
  },
];

/** The names that `--only` takes for the loads. */
export const LOAD_ROW_NAMES: readonly string[] = LOAD_ROWS.map((row) => row.name);

/** The same loads by TLS. */
export const TLS_ROWS: readonly LoadRow[] = LOAD_ROWS.filter(({ name }) => ['set', 'get'].includes(name)).map(
  (row) => ({
    ...row,
    name: `tls-${row.name}`,
    title: `${row.title} over TLS`,
    hasTls: true,
    rateGoal: { kind: 'ratio-at-least', bound: 3 },
  }),
);

/** The names that `--only` takes for them. */
export const TLS_ROW_NAMES: readonly string[] = TLS_ROWS.map((row) => row.name);

/** The lowest ratios of Corral's rates to those of three Apache members on the same two cores. */
const ENSEMBLE_RATIOS: Readonly<Record<string, number>> = { set: 3, create: 5, get: 4, mix: 4 };

/** The loads of an ensemble of three, with the goals that are asked of it. */
export const ENSEMBLE_LOAD_ROWS: readonly LoadRow[] = LOAD_ROWS.filter(({ name }) => name !== 'fanout').map((row) => {
  const bound = ENSEMBLE_RATIOS[row.name];
  return bound === undefined ? row : { ...row, rateGoal: { kind: 'ratio-at-least', bound } };
});

/** The name that `--only` takes for the time from the loss of the leader to the next acknowledged write. */
export const FAILOVER_ROW_NAME = 'failover';

/** This row has the outages of a database with the default timeouts of each system, where `failover` has the shortest. */
export const DEFAULT_FAILOVER_ROW_NAME = 'failover-defaults';

/** The longest failover that Corral may take, in milliseconds. */
export const FAILOVER_GOAL: Goal = { kind: 'value-at-most', bound: 150 };

/** The name that `--only` takes for a follower that comes back empty. */
export const CATCH_UP_ROW_NAME = 'catch-up';

export const CATCH_UP_GOAL: Goal = { kind: 'value-at-most', bound: 15_000 };

/** The name that `--only` takes for locks, beside Curator's. */
export const LOCKS_ROW_NAME = 'locks';

/** The rows of an ensemble of three. */
export const ENSEMBLE_ROW_NAMES: readonly string[] = [
  ...ENSEMBLE_LOAD_ROWS.map((row) => row.name),
  FAILOVER_ROW_NAME,
  CATCH_UP_ROW_NAME,
  LOCKS_ROW_NAME,
];

/** The name that `--only` takes for memory, restart and disk with a large tree. */
export const MILLION_ROW_NAME = 'million';

/** What is asked of Corral with 1,000,000 znodes of 100 bytes. */
export const MILLION_GOALS = {
  anonymousMb: { kind: 'value-at-most', bound: 150 },
  restartMs: { kind: 'value-at-most', bound: 500 },
  diskMb: { kind: 'ratio-at-most', bound: 1 / 3 },
} as const satisfies Record<string, Goal>;

/** The name that `--only` takes for what a start costs. */
export const START_ROW_NAME = 'start';

export const START_GOALS = {
  memberCpuMs: { kind: 'value-at-most', bound: 300 },
  backMs: { kind: 'value-at-most', bound: 2000 },
  wholeCpuMs: { kind: 'value-at-most', bound: 1000 },
  wholeMemoryMb: { kind: 'value-at-most', bound: 60 },
} as const satisfies Record<string, Goal>;

/** The name that `--only` takes for the gets of one `@corral/client`. */
export const CLIENT_ROW_NAME = 'client';

/** The lowest rate of gets per second for one client on one core. */
export const CLIENT_GOAL: Goal = { kind: 'value-at-least', bound: 150_000 };

/** The name that `--only` takes for a configuration release and its subscribers. */
export const RELEASE_ROW_NAME = 'release';

/** How many subscribed clients a release is to reach, and by when 99 % of them must have applied it. */
export const RELEASE_CLIENTS = 1000;
export const RELEASE_GOAL: Goal = { kind: 'value-at-most', bound: 100 };

/** The name that `--only` takes for the service registry. */
export const REGISTRY_ROW_NAME = 'registry';

/** What is asked of the registry with 10,000 instances in 100 services. */
export const REGISTRY_GOALS = {
  registrationsPerSecond: { kind: 'value-at-least', bound: 5000 },
  coldWatchMs: { kind: 'value-at-most', bound: 1000 },
  leaveMs: { kind: 'value-at-most', bound: 20 },
  deathMs: { kind: 'value-at-most', bound: 100 },
} as const satisfies Record<string, Goal>;

/** The name that `--only` takes for reads of one service over HTTP. */
export const REST_ROW_NAME = 'rest';

export const REST_GOALS = {
  readsPerSecond: { kind: 'value-at-least', bound: 5000 },
  p99Ms: { kind: 'value-at-most', bound: 10 },
} as const satisfies Record<string, Goal>;

/** The name that `--only` takes for instances that live by leases, and their subscribers. */
export const LEASES_ROW_NAME = 'leases';

export const LEASE_GOALS = {
  memoryMb: { kind: 'value-at-most', bound: 80 },
  pushMs: { kind: 'value-at-most', bound: 40 },
} as const satisfies Record<string, Goal>;

/** What `--only peers` stands for: the platform beside etcd and Consul. The goals are in `peers/run-peers.ts`. */
export const PEERS_GROUP_NAME = 'peers';
export const PEERS_ROW_NAMES: readonly string[] = [
  'leases',
  'list',
  'poll',
  'grpc',
  'sse',
  'steady',
  'consul-blocking',
  'consul-health',
  'consul-ttl',
].map((load) => `peers-${load}`);

/** The systems in the order of their turns. `node` is a bare Node server, and `nest` the same with NestJS and Fastify. */
export const PEER_SYSTEMS = ['consul', 'etcd', 'corral', 'node', 'nest'] as const;
export type PeerSystem = (typeof PEER_SYSTEMS)[number];

/** The name that `--only` takes for a release that changes what the demo does. */
export const DEMO_ROW_NAME = 'demo';

export const DEMO_GOAL: Goal = { kind: 'value-at-most', bound: 100 };

export const LOCK_GOALS = {
  cyclesPerSecond: { kind: 'ratio-at-least', bound: 3 },
  handoverMs: { kind: 'ratio-at-most', bound: 0.5 },
} as const satisfies Record<string, Goal>;

/** The name that `--only` takes for the plans of sharding. */
export const SHARDING_ROW_NAME = 'plans';

export const SHARDING_GOALS = {
  movedBeyondPercent: { kind: 'value-at-most', bound: 1 },
  planMs: { kind: 'value-at-most', bound: 200 },
  offSharePercent: { kind: 'value-at-most', bound: 10 },
  movedForOneMore: { kind: 'value-at-most', bound: 1.1 },
  servedAgainMs: { kind: 'value-at-most', bound: 1000 },
  keysPerSecond: { kind: 'value-at-least', bound: 5_000_000 },
  largestZnodeKb: { kind: 'value-at-most', bound: 1048 },
} as const satisfies Record<string, Goal>;

/** An instance that waits for its callers before it leaves. */
export const DRAIN_ROW_NAME = 'drain';

/** Proxies that follow all services over xDS. */
export const XDS_ROW_NAME = 'xds';
export const XDS_PROXIES = 1000;
export const XDS_GOALS = {
  p99Ms: { kind: 'value-at-most', bound: 500 },
  mutualTls: { kind: 'value-at-most', bound: 120 },
  resources: { kind: 'value-at-most', bound: 1 },
} as const satisfies Record<string, Goal>;

/** What `CorralModule` adds to a NestJS service. */
export const NEST_ROW_NAME = 'nest';
export const NEST_GOALS = {
  cpuPercent: { kind: 'value-at-most', bound: 105 },
  importPercent: { kind: 'value-at-most', bound: 33 },
  ownCodePercent: { kind: 'value-at-most', bound: 50 },
  memoryMb: { kind: 'value-at-most', bound: 15 },
} as const satisfies Record<string, Goal>;

export const PLAN_ROW_NAME = 'plan';
export const KEY_SEARCH_ROW_NAME = 'key-search';

export const KEYS_ROW_NAME = 'keys';

/** `corral run` beside consul-template. */
export const RUN_ROW_NAME = 'run';
export const UPSTREAM_ROW_NAME = 'upstream';
export const LANES_ROW_NAME = 'lanes';
export const WAITS_ROW_NAME = 'waits';
export const RUN_GOALS = {
  render: { kind: 'ratio-at-most', bound: 0.8 },
  memoryMb: { kind: 'value-at-most', bound: 25 },
  cpuMsPerSecond: { kind: 'value-at-most', bound: 5 },
} as const satisfies Record<string, Goal>;

/** A platform at three times its capacity. */
export const OVERLOAD_ROW_NAME = 'overload';

/** Three members and two platforms under 10,000 and 100,000 instances. */
export const FLEET_ROW_NAME = 'fleet';

/** Three members and three platforms under 5,000 processes that run the SDK. */
export const PROCESSES_ROW_NAME = 'processes';

/** The three secured hosts of `corral cluster` under 2,000 such processes, with elections and locks. */
export const CLUSTER_ROW_NAME = 'cluster';

/** A release across three regions. */
export const REGIONS_ROW_NAME = 'regions';
export const REGIONS_GOALS = {
  roundTrips: { kind: 'value-at-most', bound: 3 },
  copies: { kind: 'value-at-most', bound: 1.1 },
} as const satisfies Record<string, Goal>;

export const STALLS_ROW_NAME = 'stalls';
/** How CPU time and memory of a request grow with its size. */
export const GROWTH_ROW_NAME = 'growth';

/** What `--only` takes for several rows together: what they measure. */
export const ROW_GROUPS: Readonly<Record<string, readonly string[]>> = {
  server: [...LOAD_ROW_NAMES, MILLION_ROW_NAME, START_ROW_NAME],
  tls: TLS_ROW_NAMES,
  client: [CLIENT_ROW_NAME, NEST_ROW_NAME],
  recipes: [LOCKS_ROW_NAME],
  sharding: [SHARDING_ROW_NAME],
  platform: [
    RELEASE_ROW_NAME,
    PLAN_ROW_NAME,
    KEY_SEARCH_ROW_NAME,
    KEYS_ROW_NAME,
    REGISTRY_ROW_NAME,
    REST_ROW_NAME,
    LEASES_ROW_NAME,
    XDS_ROW_NAME,
    DRAIN_ROW_NAME,
    REGIONS_ROW_NAME,
    OVERLOAD_ROW_NAME,
    STALLS_ROW_NAME,
    GROWTH_ROW_NAME,
    DEMO_ROW_NAME,
  ],
};

/** Every row with one server, in the order of the table. */
export const ROW_NAMES: readonly string[] = Object.values(ROW_GROUPS).flat();

/** The names that `--only` takes for a leader that goes silent, and for the opposite fault, an election that nothing called for. */
export const SILENT_LEADER_ROW_NAME = 'silent-leader';
export const LOAD_ELECTIONS_ROW_NAME = 'load-elections';
