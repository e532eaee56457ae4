/** The storms that a fleet must survive, judged at its consumers. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Server } from './cluster.js';
import { type Fleet, inParallel } from './fleet.js';

const REDEPLOY_MS = 60_000;

export interface Storm {
  readonly name: string;
  /** Resolves, once the damage is done, with the servers that are down. */
  strike(fleet: Fleet): Promise<readonly Server[]>;
}

export interface StormResult {
  /** From the start of the storm until all watchers and subscribers are connected and current. */
  readonly consumersMs: number;
  /** Until every lease has also been renewed, which takes at least one heartbeat interval. */
  readonly convergedMs: number;
  readonly disappeared: number;
  readonly expired: number;
  readonly lostLocks: number;
  readonly lockGapMs: number;
  /** Responses with 429 or 5xx. */
  readonly refusals: number;
}

export const KILL_PLATFORM: Storm = {
  name: 'kill -9 of a platform',
  async strike({ cluster, subscribers }) {
    const streamsAt = ({ port }: Server): number => subscribers.filter(({ stream }) => stream.port === port).length;
    const [busiest] = [...cluster.platforms].sort((a, b) => streamsAt(b) - streamsAt(a));
    await busiest!.kill();
    return [busiest!];
  },
};

export const KILL_LEADER: Storm = {
  name: 'kill -9 of the leader',
  async strike({ cluster }) {
    const leader = await cluster.leader();
    await leader.kill();
    return [leader];
  },
};

export const RESTART_ALL: Storm = {
  name: 'kill -9 and restart of all servers',
  async strike({ cluster }) {
    await Promise.all(cluster.servers.map((server) => server.kill()));
    await cluster.startAgain(cluster.servers);
    return [];
  },
};

export const REDEPLOY: Storm = {
  name: 'a fifth redeployed in a minute',
  async strike(fleet) {
    const redeployed = new Set(fleet.services.filter((_, index) => index % 5 === 0));
    const old = fleet.hosts
      .flatMap((host) =>
        [...host.instances].map(([id, service]) => ({ host, id, service, order: fleet.options.random() })),
      )
      .filter(({ service }) => redeployed.has(service))
      .sort((a, b) => a.order - b.order);
    const startMs = performance.now();
    await inParallel(old.length, async (index) => {
      await delay(Math.max(0, startMs + (REDEPLOY_MS * index) / old.length - performance.now()));
      await fleet.replace(old[index]!.host, old[index]!.id);
    });
    return [];
  },
};

/**
 * Runs a storm. Right after the damage, one in a hundred applications gets a release and as many hosts replace an instance, so that consumers
 * must learn something new to converge. A lease that was mishandled ends late, so the fleet is observed for `observeMs` more.
 */
export async function runStorm(fleet: Fleet, storm: Storm, observeMs: number): Promise<StormResult> {
  const before = countsOf(fleet);
  fleet.locks.longestGapMs = 0;
  const startMs = performance.now();
  const down = await storm.strike(fleet);
  const sinceMs = storm === REDEPLOY ? startMs : performance.now();
  const published = everyHundredth(fleet.applications).map((each) => each.publish(fleet.caller, each.release));
  const replaced = everyHundredth(fleet.hosts).map((host) => fleet.replace(host, [...host.instances.keys()][0]!));
  await Promise.all([...published, ...replaced]);
  await fleet.converged(0);
  const consumersMs = performance.now() - startMs;
  await fleet.converged(sinceMs);
  const convergedMs = performance.now() - startMs;
  await delay(observeMs);
  await fleet.cluster.startAgain(down);
  await fleet.converged(performance.now());
  const after = countsOf(fleet);
  return {
    consumersMs,
    convergedMs,
    disappeared: after.disappeared - before.disappeared,
    expired: after.expired - before.expired,
    lostLocks: after.lostLocks - before.lostLocks,
    lockGapMs: fleet.locks.longestGapMs,
    refusals: after.refusals - before.refusals,
  };
}

function everyHundredth<T>(items: readonly T[]): T[] {
  return items.filter((_, index) => index % 100 === 0);
}

function countsOf({
  faults,
  network: { refusals },
}: Fleet): Omit<StormResult, 'consumersMs' | 'convergedMs' | 'lockGapMs'> {
  const { disappeared, expired, lostLocks } = faults;
  return { disappeared: disappeared.length, expired: expired.length, lostLocks: lostLocks.length, refusals };
}
