/** What a seed decides before the run: the work of the day, and the ordinary facts of the fleet. */
import type { Dice } from './dice.js';
import type { Check, Habits, Template, Transport } from './process.js';

/** The work that dominates a run. One world with all work at once would be too slow, and its faults would excuse everything. */
export const WORKLOADS = [
  'releases',
  'deployments',
  'discovery',
  'databases',
  'timeline',
  'consul',
  'watches',
] as const;
export type Workload = (typeof WORKLOADS)[number];

/** Any twenty consecutive seeds have the same mix of workloads. */
const ROTATION: readonly Workload[] = [
  ...(['timeline', 'releases', 'deployments', 'discovery', 'databases'] as const),
  ...(['releases', 'deployments', 'discovery', 'releases', 'deployments'] as const),
  ...(['databases', 'releases', 'deployments', 'discovery', 'databases'] as const),
  ...(['releases', 'deployments', 'discovery', 'releases', 'consul'] as const),
];

/** A watch takes minutes, so its workload has seeds of its own instead of a share of all. */
export const FIRST_WATCH_SEED = 2_000_000_000;

export const workloadOf = (seed: number): Workload =>
  seed >= FIRST_WATCH_SEED ? 'watches' : ROTATION[seed % ROTATION.length]!;

/** Returns the first `count` seeds from `first` on that have the workload. Without a workload, every seed counts. */
export function seedsOf(first: number, count: number, workload: Workload | undefined): number[] {
  const seeds: number[] = [];
  const offset = workload === 'watches' && first < FIRST_WATCH_SEED ? FIRST_WATCH_SEED : 0;
  for (let seed = first + offset; seeds.length < count; seed += 1)
    if ((workload ?? workloadOf(seed)) === workloadOf(seed)) seeds.push(seed);
  return seeds;
}

/** The secrets of the tokens. `LEAKED` may be revoked during a run. */
export const TEAM = 'team';
export const LEAKED = 'leaked';
export const ADMIN = 'admin';

export const CANARY: Readonly<Record<string, string>> = { track: 'canary' };
export const OUTSIDE_GATE = 'smoke-test';
export const QUICK_CHECK: Check = { intervalMs: 4000, timeoutMs: 1000, fall: 3, rise: 2 };
/** The defaults that the manual states for sessions and for leases. */
const TTL_MS = { session: 10_000, lease: 15_000 };
const CROWD_SIZE = 12;
/** In the workload `releases`, this share of the programs that use a library are Nest applications. */
const NEST_SHARE = 0.5;
const AS_NEST: Partial<Record<Transport, Transport>> = { library: 'nest', remote: 'nest-remote' };
const PLAIN_HABITS: Habits = { warmUpMs: 0, callMs: 0, finishesCalls: true };

/** A stage as an operator writes it. */
export interface Stage {
  readonly select: { readonly labels?: Readonly<Record<string, string>>; readonly percent?: number };
  readonly soakMs: number;
  readonly gateTimeoutMs: number;
  readonly gate?: string;
}

/** A place in a deployment, which one process after another fills. */
export interface Replica extends Template {
  readonly name: string;
  /** False if each process gets a new name, as a pod of a Deployment does. */
  readonly keepsName: boolean;
  /** False for a raw client that was written before incarnations existed. */
  readonly sendsIncarnation: boolean;
  /** Set if its processes take this name or this address, which another process has had. */
  readonly processName?: string | undefined;
  readonly address?: string | undefined;
}

export interface CallerPlan {
  readonly application: string;
  readonly route: 'DNS' | 'Envoy' | 'Envoy with TCP' | 'list' | 'nginx' | 'pool';
  /** Set if the caller may use only the instances of this version. */
  readonly version?: string | undefined;
}

/** The facts that every workload draws. */
export interface Surroundings {
  readonly latencyMsMax: number;
  /** The greatest error of a wall clock. */
  readonly skewMsMax: number;
  /** The greatest error of a clock's rate. */
  readonly driftMax: number;
  /** The mean time between two faults. It is infinite in a run without faults. */
  readonly faultIntervalMs: number;
  /** Whether each process has an address of its own, as a pod has. Otherwise it has a port on the machine's address. */
  readonly hasPodAddresses: boolean;
  /** Whether Corral's limits are scaled down, so that a dozen leases reach them. */
  readonly actsLarge: boolean;
}

/** The facts that depend on the workload. */
export interface Population {
  readonly applications: readonly string[];
  readonly replicas: readonly Replica[];
  readonly callers: readonly CallerPlan[];
  /** The required strategy. It is empty if releases are not staged. */
  readonly stages: readonly Stage[];
  /** Where the members of the ensemble run. `by another name`: the ensemble lists them under names that the operator does not use. */
  readonly members: 'apart' | 'on the machines' | 'by another name';
  /** Absent if the fleet has no database. */
  readonly database?: { readonly serverCount: number; readonly synchronousCount: number } | undefined;
}

export interface Plan extends Surroundings, Population {
  readonly workload: Workload;
}

const EMPTY: Population = { applications: [], replicas: [], callers: [], stages: [], members: 'apart' };

export function drawPlan(workload: Workload, dice: Dice): Plan {
  const faultlessShare = {
    releases: 0.15,
    deployments: 0.6,
    discovery: 0.05,
    databases: 0.1,
    timeline: 0,
    consul: 0,
    watches: 0,
  }[workload];
  const surroundings: Surroundings = {
    latencyMsMax: dice.pick([0, 10, 10, 30]),
    skewMsMax: dice.pick([0, 300_000, 1_200_000]),
    driftMax: dice.pick([0, 0.002]),
    faultIntervalMs: dice.chance(faultlessShare) ? Infinity : dice.pick([4000, 10_000, 25_000]),
    hasPodAddresses: workload === 'discovery' || dice.chance(0.5),
    actsLarge: workload === 'discovery' && dice.chance(0.25),
  };
  const draw = { releases: forReleases, deployments: forDeployments, discovery: forDiscovery, databases: forDatabases };
  return {
    workload,
    ...surroundings,
    ...(workload === 'timeline' || workload === 'consul' || workload === 'watches'
      ? EMPTY
      : draw[workload](dice, surroundings)),
  };
}

export function replicaOf(application: string, name: string, transport: Transport, traits: Partial<Replica>): Replica {
  return {
    application,
    name,
    transport,
    subscribes: false,
    registers: true,
    labels: {},
    hasProfile: false,
    version: 'v1',
    habits: PLAIN_HABITS,
    check: undefined,
    ownCheckMs: 2000,
    ttlMs: transport.endsWith('remote') ? TTL_MS.lease : TTL_MS.session,
    token: TEAM,
    hasOwnHostName: false,
    keepsName: true,
    sendsIncarnation: true,
    ...traits,
  };
}

function forReleases(dice: Dice): Population {
  const hasOutsideGate = dice.chance(0.18);
  const hasCallers = dice.chance(0.25);
  const isStaged = hasOutsideGate || dice.chance(0.8);
  const hasProfiles = isStaged && dice.chance(0.3);
  const applications = ['web', 'cart', 'mail'].slice(
    0,
    hasOutsideGate || hasCallers || !isStaged ? 1 : dice.pick([1, 2, 2, 2, 3]),
  );
  const withLibrary: Transport[] = ['library', 'remote', 'run-direct', 'run-remote'];
  const possible: Transport[] = hasCallers || hasOutsideGate ? withLibrary : [...withLibrary, 'stream', 'poll', 'grpc'];
  // One transport alone shows faults that another subscriber's evidence would hide.
  const transports = dice.weighted([
    [3, possible],
    [2, [dice.pick(possible)]],
    [isStaged ? 0 : 5, [dice.pick<Transport>(['run-direct', 'run-remote'])]],
  ]);
  const replicas = applications.flatMap((application) => {
    const canaryCount = application === 'cart' && dice.chance(0.15) ? 0 : hasOutsideGate ? 1 : dice.pick([1, 1, 1, 2]);
    return Array.from({ length: dice.between(1, applications.length === 1 ? 4 : 3) }, (_, index) =>
      replicaOf(application, `${application}-${index + 1}`, dice.pick(transports), {
        subscribes: true,
        registers: hasCallers,
        ownCheckMs: 1000,
        labels: index < canaryCount ? CANARY : {},
        hasProfile: hasProfiles && dice.chance(index < canaryCount ? 0.3 : 0.6),
        keepsName: dice.chance(0.6),
        sendsIncarnation: dice.chance(0.6),
      }),
    );
  });
  const selections = dice.pick<Stage['select'][]>([
    [{ labels: CANARY }],
    [{ percent: dice.pick([2, 5, 5, 30]) }],
    [{ labels: CANARY }, { percent: 50 }],
    [{ percent: 5 }, { percent: 60 }],
    [{ labels: CANARY }, { percent: 5 }],
    [{ labels: CANARY, percent: 20 }],
  ]);
  // In a fleet of four, every small percentage rounds up to one process. Only a larger fleet shows that the stage counts correctly.
  const crowdSize =
    isStaged &&
    !hasOutsideGate &&
    selections.some(({ labels, percent }) => labels === undefined && percent! <= 5) &&
    dice.chance(0.5)
      ? CROWD_SIZE
      : 0;
  for (let number = 1; number <= crowdSize; number += 1) {
    replicas.push(replicaOf('web', `web-c${number}`, 'library', { subscribes: true, registers: false }));
  }
  const stages = (hasOutsideGate ? [{ labels: CANARY }] : selections).map((select): Stage => {
    const gate = hasOutsideGate ? OUTSIDE_GATE : dice.chance(0.7) ? 'applied' : undefined;
    return { select, soakMs: dice.between(12, 16) * 1000, gateTimeoutMs: 40_000, ...(gate && { gate }) };
  });
  // Like the README's example, these Nest applications have no health check. A crowd of them would be too slow.
  const perhapsNest = (replica: Replica, index: number): Replica => {
    const transport = AS_NEST[replica.transport];
    const isNest = transport !== undefined && index < replicas.length - crowdSize && dice.chance(NEST_SHARE);
    return isNest ? { ...replica, transport } : replica;
  };
  return {
    ...EMPTY,
    applications,
    replicas: replicas.map(perhapsNest),
    callers: hasCallers ? [{ application: 'web', route: 'pool' }] : [],
    stages: isStaged ? stages : [],
  };
}

function forDeployments(dice: Dice, { hasPodAddresses }: Surroundings): Population {
  const way = dice.pick<Transport>(['nest', 'nest', 'run-direct', 'run-remote', 'run-remote', 'library', 'remote']);
  const isNest = way === 'nest';
  const transport = isNest && dice.chance(0.5) ? 'nest-remote' : way;
  const routes = ['pool', 'pool', 'DNS', 'nginx', 'nginx', 'Envoy', 'Envoy with TCP'] as const;
  const callers: CallerPlan[] = Array.from({ length: dice.pick([1, 1, 2]) }, () => ({
    application: 'web',
    route: dice.pick(routes),
  }));
  const habits: Habits = {
    warmUpMs: dice.pick([0, 0, 2000, 5000]),
    callMs: dice.pick([0, 200, 3000, 4000, 6000]),
    // Only the program can end a kept connection, so one that drops its calls could never stop without failing some.
    finishesCalls: isNest || callers.some(({ route }) => route === 'Envoy with TCP') || dice.chance(0.5),
  };
  const isSupervised = transport.startsWith('run-');
  // Only the fixed wait protects a caller that lists the instances, and that of Nest is shorter than the time between two lists.
  if (!isNest && dice.chance(0.4)) callers.push({ application: 'web', route: 'list' });
  const subscribes = isNest || (isSupervised && dice.chance(0.4));
  const check = isSupervised ? undefined : dice.pick(['default', 'default', QUICK_CHECK] as const);
  const hasVersions = dice.chance(0.2);
  const hasContainers = !hasPodAddresses && dice.chance(0.3);
  const replicas = Array.from({ length: dice.between(2, hasContainers ? 5 : 3) }, (_, index) =>
    replicaOf('web', `web-${index + 1}`, transport, {
      subscribes,
      habits,
      check,
      version: hasVersions && index === 0 ? 'v2' : 'v1',
      hasOwnHostName: hasContainers && dice.chance(0.5),
    }),
  );
  if (hasVersions) callers.push({ application: 'web', route: 'pool', version: 'v2' });
  return {
    ...EMPTY,
    applications: ['web'],
    replicas,
    callers,
    members: dice.pick(['apart', 'apart', 'on the machines', 'by another name'] as const),
    database: dice.chance(0.25) ? { serverCount: 3, synchronousCount: 1 } : undefined,
  };
}

function forDiscovery(dice: Dice): Population {
  const applications = ['billing', 'search'];
  const ttlMs = dice.pick([15_000, 20_000, 30_000]);
  const transports = dice.pick<Transport[]>([
    ['remote'],
    ['remote', 'balanced'],
    ['run-direct', 'run-remote'],
    ['library'],
    ['library', 'remote'],
    ['library', 'remote', 'run-direct', 'run-remote'],
  ]);
  const replicas = applications.flatMap((application) =>
    Array.from({ length: dice.between(3, 5) }, (_, index) => {
      const transport = dice.pick(transports);
      const traits = transport.startsWith('run-')
        ? { habits: { ...PLAIN_HABITS, warmUpMs: dice.pick([0, 4000]) } }
        : transport === 'balanced'
          ? { ttlMs: dice.pick([8000, ttlMs]) }
          : { ttlMs, check: dice.pick([QUICK_CHECK, QUICK_CHECK, QUICK_CHECK, 'reported', undefined] as const) };
      return replicaOf(application, `${application}-${index + 1}`, transport, traits);
    }),
  );
  return { ...EMPTY, applications, replicas };
}

function forDatabases(dice: Dice): Population {
  const database = dice.weighted([
    [6, { serverCount: 3, synchronousCount: 1 }],
    [1, { serverCount: 2, synchronousCount: 1 }],
    [1, { serverCount: 4, synchronousCount: 2 }],
    [3, { serverCount: 3, synchronousCount: 0 }],
    [2, { serverCount: 2, synchronousCount: 0 }],
  ]);
  return { ...EMPTY, database };
}
