/**
 * How good and how fast the plans of @corral/sharding are: 10,000 shards on 100 workers, of which one is lost, and to which one is added. Prints one line of JSON.
 *
 *   node test/dist/bench/shard-plans.js
 */
import {
  type Assignment,
  defineGroup,
  type GroupOptions,
  keyIndex,
  partChanges,
  type Plan,
  planAssignment,
  type Worker,
} from '@corral/sharding';
import { median } from './statistics.js';

const SHARDS = 10_000;
const WORKERS = 100;
/** Each loses another worker. */
const LOSSES = 20;
const MANY_SHARDS = 100_000;
const KEYS = 1000;
const LOOKUPS = 10_000_000;

/** The plans for one group. Numbers are the worst of all losses. */
export interface PlanFigures {
  readonly title: string;
  /** Replicas that changed their worker though it was not lost, as a percentage of those that the lost worker had. */
  readonly movedBeyondPercent: number;
  readonly planMs: number;
  /** How far the load of a worker is from its share, in percent. */
  readonly offSharePercent: number;
  /** Replicas moved for one more worker, divided by its share. */
  readonly movedForOneMore: number;
  readonly offShareForOneMorePercent: number;
  /** Of the whole process, and the median of five, as helix/run.sh measures it. */
  readonly cpuForOneMoreMs: number;
}

/** What the program prints. */
export interface ShardPlansResult {
  readonly groups: readonly PlanFigures[];
  readonly keysPerSecond: number;
  /** Of the assignment of 100,000 shards with three replicas. */
  readonly largestZnodeKb: number;
  readonly znodes: number;
  /** When one shard moves. */
  readonly znodesWritten: number;
}

interface Setup {
  readonly title: string;
  readonly options: GroupOptions;
  readonly worker: (number: number) => Worker;
}

const SETUPS: readonly Setup[] = [
  { title: 'one replica', options: { shards: SHARDS }, worker: (number) => ({ id: `worker-${number}` }) },
  {
    title: '3 replicas, 3 zones',
    options: { shards: SHARDS, replicas: 3 },
    worker: (number) => ({ id: `worker-${number}`, zone: `zone-${number % 3}` }),
  },
  {
    title: '3 replicas, 3 zones, weights 1 to 3',
    options: { shards: SHARDS, replicas: 3 },
    // Weights and zones are independent of each other.
    worker: (number) => ({
      id: `worker-${number}`,
      zone: `zone-${number % 3}`,
      weight: 1 + (Math.floor(number / 3) % 3),
    }),
  },
];

function planFor({ options }: Setup, workers: readonly Worker[], current: Assignment): Plan {
  return planAssignment({ group: defineGroup(options), workers, current, pins: [], nowMs: 0 });
}

/** Replicas that came to another worker. A change of the role alone is none. */
const movedIn = ({ moves }: Plan): number =>
  moves.filter(({ from, to }) => to !== undefined && from?.worker !== to.worker).length;

const offShareIn = ({ loads }: Plan): number =>
  Math.max(...loads.filter(({ share }) => share > 0).map(({ after, share }) => Math.abs(after / share - 1) * 100));

function measureSetup(setup: Setup): PlanFigures {
  const workers = Array.from({ length: WORKERS }, (_, number) => setup.worker(number));
  const { assignment } = planFor(setup, workers, []);
  const losses = workers.slice(0, LOSSES).map(({ id: lost }) => {
    const own = assignment.filter(({ replicas }) => replicas.some(({ worker }) => worker === lost)).length;
    const left = workers.filter(({ id }) => id !== lost);
    const startMs = performance.now();
    const plan = planFor(setup, left, assignment);
    const planMs = performance.now() - startMs;
    return { planMs, beyond: ((movedIn(plan) - own) / own) * 100, offShare: offShareIn(plan) };
  });
  const added = setup.worker(WORKERS);
  const joined = planFor(setup, [...workers, added], assignment);
  const cpuMs = Array.from({ length: 5 }, () => {
    const before = process.cpuUsage();
    planFor(setup, [...workers, added], assignment);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000;
  });
  const share = joined.loads.find(({ worker }) => worker === added.id)!.share;
  return {
    title: setup.title,
    movedBeyondPercent: Math.max(...losses.map(({ beyond }) => beyond)),
    planMs: Math.max(...losses.map(({ planMs }) => planMs)),
    offSharePercent: Math.max(offShareIn(joined), ...losses.map(({ offShare }) => offShare)),
    movedForOneMore: movedIn(joined) / share,
    offShareForOneMorePercent: offShareIn(joined),
    cpuForOneMoreMs: median(cpuMs),
  };
}

function keysPerSecond(): number {
  const shardOf = keyIndex(defineGroup({ shards: SHARDS }).shards);
  const keys = Array.from({ length: KEYS }, (_, number) => `customer-${number * 37}`);
  let found = 0;
  const run = (lookups: number): number => {
    const startMs = performance.now();
    for (let i = 0; i < lookups; i += 1) if (shardOf(keys[i % KEYS]!) !== undefined) found += 1;
    return performance.now() - startMs;
  };
  run(LOOKUPS / 10);
  const tookMs = run(LOOKUPS);
  if (found !== LOOKUPS * 1.1) throw new Error(`only ${found} keys have a shard`);
  return (LOOKUPS * 1000) / tookMs;
}

function znodes(): Pick<ShardPlansResult, 'largestZnodeKb' | 'znodes' | 'znodesWritten'> {
  const setup = { ...SETUPS[2]!, options: { shards: MANY_SHARDS, replicas: 3 } };
  const workers = Array.from({ length: WORKERS }, (_, number) => setup.worker(number));
  const { assignment } = planFor(setup, workers, []);
  const { written } = partChanges([], assignment);
  const moved = assignment.map((entry, shard) =>
    shard === 0 ? { ...entry, replicas: entry.replicas.slice(1) } : entry,
  );
  return {
    largestZnodeKb: Math.max(...[...written.values()].map(({ length }) => length)) / 1000,
    znodes: written.size,
    znodesWritten: partChanges(assignment, moved).written.size,
  };
}

const result: ShardPlansResult = { groups: SETUPS.map(measureSetup), keysPerSecond: keysPerSecond(), ...znodes() };
process.stdout.write(`${JSON.stringify(result)}\n`);
