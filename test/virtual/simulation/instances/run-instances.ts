/** One seed: episodes that may overlap, and a calm in which the last dead instance must leave. Every view is judged all the time. */
import { TokenFile } from '../../contract/support/token-file.js';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import type { Outcome, Simulation } from '../platform/command-line.js';
import { violationsIn } from './check-sighting.js';
import { Episodes } from './episodes.js';
import { Fleet, SKEW_MS_MAX } from './fleet.js';
import { LockContenders } from './locks.js';
import { mutants } from './mutants.js';
import { type Sighting, SERVICES, type View } from './truth.js';
import { libraryView, type Look, platformViews } from './views.js';
import { LEAKED, TEAM, World } from './world.js';

const EPISODE_COUNT = 4;
/** Streams and the library are read from memory, which costs little. */
const LOOK_EVERY_MS: Readonly<Record<View, number>> = {
  ...{ library: 1000, SSE: 1000, gRPC: 1000, xDS: 1000 },
  ...{ DNS: 3000, HTTP: 7000, Prometheus: 7000 },
};
const CALM_MS = 15_000;

export const instances: Simulation = { script: 'simulate:instances', mutants, run: runInstances };

async function runInstances(seed: number): Promise<Outcome> {
  const grants = [{ role: 'writer', namespace: 'shop', services: 'shop-', locks: 'shop-' }];
  const tokens = new TokenFile([TEAM, LEAKED].map((name) => ({ name, grants })));
  const world = new World(seed);
  const { cluster, history, violations } = world;
  const counts: Record<string, number> = {};
  let failure: Error | undefined;
  try {
    await cluster.wait(Promise.race([play(world, tokens, counts), world.failed]), Infinity);
  } catch (error) {
    failure = error as Error;
  }
  for (const invariant of violations.keys()) counts[`seeds violate ${invariant}`] = 1;
  failure ??= [...violations.values()][0];
  const outcome = { counts, failure, history: [...history], logs: cluster.platforms.map(({ output }) => output) };
  await cluster.close();
  tokens.remove();
  return outcome;
}

async function play(world: World, tokens: TokenFile, counts: Record<string, number>): Promise<void> {
  const { cluster, dice, truth } = world;
  for (let count = 0; count < 2; count += 1) {
    const wallClockOffsetMs = dice.between(-SKEW_MS_MAX, SKEW_MS_MAX);
    await cluster.startPlatform({
      environment: { CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokens.path },
      config: { dnsEnabled: true },
      wallClockOffsetMs,
    });
  }
  const fleet = new Fleet(world);
  for (const service of SERVICES) for (let count = dice.between(3, 5); count > 0; count -= 1) fleet.start(service);
  const locks = new LockContenders(world);
  const watchers = SERVICES.flatMap((service) => [
    watch(world, { service, view: 'library', platform: undefined }, libraryView(world, service)),
    ...[0, 1].flatMap((platform) =>
      Object.entries(platformViews(world, platform, service)).map(([view, look]) =>
        watch(world, { service, view: view as View, platform }, look),
      ),
    ),
  ]);

  const episodes = new Episodes(world, fleet, () => tokens.revoke(LEAKED));
  const running: Promise<void>[] = [];
  for (let count = 0; count < EPISODE_COUNT; count += 1) {
    await world.sleep(dice.between(5000, 25_000));
    running.push(episodes.any());
    world.spawn(running.at(-1)!);
  }
  await Promise.all(running);
  world.log('the faults have stopped');
  await world.sleep(2 * fleet.ttlMs + CALM_MS);

  // A view that cannot be read would break no other rule.
  for (const { lastAtMs, name } of watchers) {
    if (lastAtMs < world.nowMs - CALM_MS)
      world.violate(new InvariantViolationError('Availability', `${name} gives no answer`));
  }
  counts['instances'] = truth.instances.length;
  counts['sightings'] = watchers.reduce((sum, { count }) => sum + count, 0);
  counts['lock grants'] = locks.acquisitionCount;
}

interface Watcher {
  readonly name: string;
  count: number;
  lastAtMs: number;
}

function watch(world: World, source: Omit<Sighting, 'atMs' | 'entries'>, look: Look): Watcher {
  const dice = world.dice.fork();
  const watcher = { name: JSON.stringify(source), count: 0, lastAtMs: -Infinity };
  const everyMs = LOOK_EVERY_MS[source.view];
  const keepLooking = async (): Promise<never> => {
    // On a grid of seconds, so that all views together add few steps to the simulation.
    await world.sleep(1000 * dice.between(1, everyMs / 1000));
    for (; ; await world.sleep(everyMs)) {
      const atMs = world.nowMs;
      const entries = await look();
      if (entries === undefined) continue;
      watcher.count += 1;
      watcher.lastAtMs = atMs;
      // An answer that took time may show any moment of it.
      if (world.nowMs > atMs) continue;
      for (const violation of violationsIn(world.truth, { ...source, atMs, entries })) world.violate(violation);
    }
  };
  world.spawn(keepLooking());
  return watcher;
}
