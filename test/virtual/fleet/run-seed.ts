import { enterSandbox } from './corral/sandbox.js';
import { describePlan } from './story.js';
import { playConsul } from './workloads/consul.js';
import { playDatabases } from './workloads/databases.js';
import { playDeployments } from './workloads/deployments.js';
import { playDiscovery } from './workloads/discovery.js';
import { Fleet } from './workloads/fleet.js';
import { playReleases } from './workloads/releases.js';
import { playTimeline } from './workloads/timeline.js';
import { playWatches } from './workloads/watches.js';
import type { Workload } from './world/plan.js';
import { Violation } from './world/violation.js';
import { World } from './world/world.js';

/** No workload takes this long in virtual time, unless a call of the product never returns. */
const RUN_MS_MAX = 1_500_000;

const PLAYS: Readonly<Record<Workload, (fleet: Fleet) => Promise<void>>> = {
  releases: playReleases,
  deployments: playDeployments,
  discovery: playDiscovery,
  databases: playDatabases,
  timeline: playTimeline,
  consul: playConsul,
  watches: playWatches,
};

/** The result of one seed. It is plain data, so that another process can pass it on. */
export interface Outcome {
  readonly seed: number;
  /** What the seed has drawn. */
  readonly facts: readonly string[];
  readonly history: readonly string[];
  /** The first violation that no known limit excuses, or an error of the simulation, which has no invariant. */
  readonly failure: { readonly invariant: string | undefined; readonly message: string } | undefined;
  /** How often each known limit has applied. */
  readonly limits: Readonly<World['limits']>;
  /** How much the seed has exercised, by what is counted. */
  readonly counts: Readonly<Record<string, number>>;
  /** The logs of the platforms, the agents and the commands. */
  readonly logs: string;
}

export interface SeedOptions {
  /** Forgives no known limit, so that a run ends at the first one with its story. */
  readonly isStrict?: boolean;
  readonly keepsLogs?: boolean;
}

/** The same seed gives the same outcome, as long as neither the product nor the simulation changes. */
export async function runSeed(
  seed: number,
  { isStrict = false, keepsLogs = false }: SeedOptions = {},
): Promise<Outcome> {
  const world = new World(seed);
  const fleet = new Fleet(world);
  world.isStrict = isStrict;
  let failure: Outcome['failure'];
  let history: string[] | undefined;
  const end = (error?: unknown): void => {
    if (history !== undefined) return;
    history = [...world.history];
    if (error !== undefined) failure = failureOf(error);
    world.fail(error);
  };
  world.onViolation = (violation) => {
    world.log(`VIOLATION ${failureOf(violation).message}`);
    end(violation);
  };
  const leaveSandbox = enterSandbox(fleet.servers);
  try {
    await world.cluster.wait(Promise.race([PLAYS[world.plan.workload](fleet), world.failed]), RUN_MS_MAX);
  } catch (error) {
    if (error instanceof Violation) world.onViolation(error);
    else end(error);
  }
  const counts = { ...world.counts, 'virtual seconds': Math.round(world.nowMs / 1000) };
  const limits = { ...world.limits };
  history ??= [...world.history];
  const logs = keepsLogs ? fleet.servers.logs.map((read) => read()).join('\n') : '';
  try {
    await world.cluster.close();
  } catch (error) {
    failure ??= failureOf(error);
  } finally {
    leaveSandbox();
    fleet.servers.tokens.remove();
  }
  return { seed, facts: describePlan(world.plan), history, failure, limits, counts, logs };
}

function failureOf(error: unknown): NonNullable<Outcome['failure']> {
  if (!(error instanceof Violation)) return { invariant: undefined, message: (error as Error).stack ?? String(error) };
  const { circumstances, invariant, message } = error;
  return { invariant, message: circumstances.length === 0 ? message : `${message} [${circumstances.join(', ')}]` };
}
