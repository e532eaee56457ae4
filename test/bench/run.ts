/** `npm run bench`: measures Corral and Apache ZooKeeper in turn on this machine, and prints the table of the goals. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describeEnvironment, type Environment } from './environment.js';
import { renderFleet } from './fleet/fleet-table.js';
import { measureFleet } from './fleet/run-fleet.js';
import { BenchUsageError, parseOptions, USAGE, type BenchOptions } from './options.js';
import { measureOverload } from './overload/run-overload.js';
import { measurePeers } from './peers/run-peers.js';
import { isInMemory } from './process-stats.js';
import {
  CATCH_UP_GOAL,
  CATCH_UP_ROW_NAME,
  CLIENT_ROW_NAME,
  CLUSTER_ROW_NAME,
  DEFAULT_FAILOVER_ROW_NAME,
  DEMO_ROW_NAME,
  DRAIN_ROW_NAME,
  ENSEMBLE_LOAD_ROWS,
  FAILOVER_GOAL,
  FAILOVER_ROW_NAME,
  FLEET_ROW_NAME,
  type Goal,
  GROWTH_ROW_NAME,
  KEY_SEARCH_ROW_NAME,
  KEYS_ROW_NAME,
  LANES_ROW_NAME,
  LEASES_ROW_NAME,
  LOAD_ROWS,
  LOCKS_ROW_NAME,
  MILLION_ROW_NAME,
  NEST_ROW_NAME,
  OVERLOAD_ROW_NAME,
  PLAN_ROW_NAME,
  PROCESSES_ROW_NAME,
  REGIONS_ROW_NAME,
  REGISTRY_ROW_NAME,
  RELEASE_ROW_NAME,
  REST_ROW_NAME,
  RUN_ROW_NAME,
  SHARDING_ROW_NAME,
  STALLS_ROW_NAME,
  START_ROW_NAME,
  TLS_ROW_NAMES,
  TLS_ROWS,
  UPSTREAM_ROW_NAME,
  WAITS_ROW_NAME,
  XDS_ROW_NAME,
} from './rows.js';
import { compareWithBaseline, renderComparisons } from './run-baseline.js';
import { measureClient } from './run-client.js';
import { measureDatabases, measureDefaultOutages } from './run-databases.js';
import { measureDemo } from './run-demo.js';
import { measureDrain } from './run-drain.js';
import { measureCatchUp, measureFailover } from './run-ensemble.js';
import { measureKeys } from './run-keys.js';
import { measureLanes } from './run-lanes.js';
import { measureLeader } from './run-leader.js';
import { measureLeases } from './run-leases.js';
import { measureLoad } from './run-load.js';
import { measureLocks } from './run-locks.js';
import { measureMillion, type MillionFigures } from './run-million.js';
import { measureNest } from './run-nest.js';
import { measureKeySearch } from './run-key-search.js';
import { measurePlan } from './run-plan.js';
import { measureRegions } from './run-regions.js';
import { measureRegistry } from './run-registry.js';
import { measureRelease } from './run-release.js';
import { measureRest } from './run-rest.js';
import { measureSharding } from './run-sharding.js';
import { measureGrowth, measureStalls } from './run-stalls.js';
import { measureStart } from './run-start.js';
import { measureTemplates } from './run-templates.js';
import { measureUpstream } from './run-upstream.js';
import { measureWaits } from './run-waits.js';
import { measureXds } from './run-xds.js';
import type { ServerKind } from './servers.js';
import { goalMet, loadFigures, millionFigures, renderTable, type Figure } from './table.js';
import { compileZkload } from './zkload.js';

async function measureAll(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const figures: Figure[] = [];
  const toolDirectory = mkdtempSync(join(options.directory, 'corral-bench-tools-'));
  try {
    const zkload = await compileZkload(toolDirectory, {
      tls: options.rows.some((name) => TLS_ROW_NAMES.includes(name)),
    });
    for (const row of options.members === 3 ? ENSEMBLE_LOAD_ROWS : [...LOAD_ROWS, ...TLS_ROWS]) {
      if (!options.rows.includes(row.name)) continue;
      figures.push(...loadFigures(row, await measureLoad(row, zkload, options, progress)));
    }
    if (options.rows.includes(MILLION_ROW_NAME)) {
      const measured = new Map<ServerKind, MillionFigures>();
      for (const kind of options.servers) measured.set(kind, await measureMillion(kind, zkload, options, progress));
      figures.push(...millionFigures(options.znodeCount, measured));
    }
    if (options.rows.includes(START_ROW_NAME)) figures.push(...(await measureStart(options, progress)));
    if (options.rows.includes(CLIENT_ROW_NAME)) figures.push(...(await measureClient(options, progress)));
    if (options.rows.includes(NEST_ROW_NAME)) figures.push(...(await measureNest(options, progress)));
    if (options.rows.includes(LOCKS_ROW_NAME)) figures.push(...(await measureLocks(options, progress)));
    if (options.rows.includes(SHARDING_ROW_NAME)) figures.push(...(await measureSharding(options, progress)));
    if (options.rows.includes(RELEASE_ROW_NAME)) figures.push(...(await measureRelease(options, progress)));
    if (options.rows.includes(KEY_SEARCH_ROW_NAME)) figures.push(...(await measureKeySearch(options, progress)));
    if (options.rows.includes(PLAN_ROW_NAME)) figures.push(...(await measurePlan(options, progress)));
    if (options.rows.includes(KEYS_ROW_NAME)) figures.push(...(await measureKeys(options, progress)));
    if (options.rows.includes(REGISTRY_ROW_NAME)) figures.push(...(await measureRegistry(options, progress)));
    if (options.rows.includes(REST_ROW_NAME)) figures.push(...(await measureRest(options, progress)));
    if (options.rows.includes(LEASES_ROW_NAME)) figures.push(...(await measureLeases(options, progress)));
    figures.push(...(await measurePeers(options, progress)), ...(await measureLeader(options, progress)));
    if (options.rows.includes(DRAIN_ROW_NAME)) figures.push(...(await measureDrain(options, progress)));
    if (options.rows.includes(XDS_ROW_NAME)) figures.push(...(await measureXds(options, progress)));
    if (options.rows.includes(OVERLOAD_ROW_NAME)) figures.push(...(await measureOverload(zkload, options, progress)));
    if (options.rows.includes(REGIONS_ROW_NAME)) figures.push(...(await measureRegions(options, progress)));
    if (options.rows.includes(STALLS_ROW_NAME)) figures.push(...(await measureStalls(options, progress)));
    if (options.rows.includes(GROWTH_ROW_NAME)) figures.push(...(await measureGrowth(options, progress)));
    if (options.rows.includes(RUN_ROW_NAME)) figures.push(...(await measureTemplates(options, progress)));
    if (options.rows.includes(LANES_ROW_NAME)) figures.push(...(await measureLanes(options)));
    if (options.rows.includes(UPSTREAM_ROW_NAME)) figures.push(...(await measureUpstream(options, progress)));
    if (options.rows.includes(WAITS_ROW_NAME)) figures.push(...(await measureWaits(options, progress)));
    if (options.rows.includes(DEMO_ROW_NAME)) figures.push(...(await measureDemo(progress)));
    if (options.rows.includes(DEFAULT_FAILOVER_ROW_NAME))
      figures.push(...(await measureDefaultOutages(options, progress)));
    if (options.rows.includes(FAILOVER_ROW_NAME) && options.members === 1) {
      figures.push(...(await measureDatabases(options, progress)));
    } else if (options.rows.includes(FAILOVER_ROW_NAME)) {
      figures.push(
        await durationFigure('kill -9 of the leader: next acknowledged write', FAILOVER_GOAL, options, (kind) =>
          measureFailover(kind, options, progress),
        ),
      );
    }
    if (options.rows.includes(CATCH_UP_ROW_NAME)) {
      const title = `an empty follower: ${options.znodeCount.toLocaleString('en-US')} znodes caught up`;
      figures.push(
        await durationFigure(title, CATCH_UP_GOAL, options, (kind) => measureCatchUp(kind, zkload, options, progress)),
      );
    }
  } finally {
    rmSync(toolDirectory, { recursive: true, force: true });
  }
  return figures;
}

async function durationFigure(
  title: string,
  goal: Goal,
  options: BenchOptions,
  measure: (kind: ServerKind) => Promise<number>,
): Promise<Figure> {
  const measured = new Map<ServerKind, number>();
  for (const kind of options.servers) measured.set(kind, await measure(kind));
  return { title, unit: 'ms', corral: measured.get('corral'), apache: measured.get('apache'), goal };
}

function describeMachine(environment: Environment): string {
  const { processor, cores, memoryMb, kernel, node, java, apacheHeapMaxMb, commit, loadAverage } = environment;
  return [
    `${new Date().toISOString()}  commit ${commit}  load average before the run ${loadAverage.toFixed(2)}`,
    `${cores} cores (${processor}), ${memoryMb} MB, Linux ${kernel}, node ${node}, java ${java} (heap at most ${apacheHeapMaxMb} MB)`,
  ].join('\n');
}

function describeLoads(options: BenchOptions): string {
  return (
    `each load: ${options.warmupSeconds} s of warm-up, ${options.measureSeconds} s measured, ` +
    `median of ${options.rounds}; ${options.baseline === undefined ? 'one server at a time' : 'both builds at once'}, the load generator on the same cores; both sync every write`
  );
}

/** Measures all rows but the fleet, which has a table of its own. @returns the results for a program, and for a person */
async function measureRows(
  options: BenchOptions,
  progress: (line: string) => void,
): Promise<{ figures: readonly Figure[]; json: object; table: string }> {
  if (options.baseline !== undefined) {
    const comparisons = await compareWithBaseline(options.baseline, options, progress);
    return { figures: [], json: { comparisons }, table: renderComparisons(comparisons) };
  }
  const figures = await measureAll(options, progress);
  const measured = figures.map((figure) => ({ ...figure, met: goalMet(figure) ?? null }));
  return { figures, json: { figures: measured }, table: renderTable(figures) };
}

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2));
  if (options === undefined) {
    process.stdout.write(USAGE);
    return 0;
  }
  if (isInMemory(options.directory)) {
    throw new BenchUsageError(`--dir: ${options.directory} is in memory, where a sync costs nothing; name a disk`);
  }
  const environment = describeEnvironment(options.javaArguments);
  const progress = (line: string): unknown => process.stderr.write(`${line}\n`);
  const isFleet = (name: string): boolean => [FLEET_ROW_NAME, PROCESSES_ROW_NAME, CLUSTER_ROW_NAME].includes(name);
  const rows = !options.rows.every(isFleet) ? await measureRows(options, progress) : undefined;
  const fleet = options.rows.some(isFleet) ? await measureFleet(options, progress) : undefined;
  if (options.json) {
    process.stdout.write(`${JSON.stringify({ environment, options, ...rows?.json, fleet }, null, 2)}\n`);
  } else {
    const tables = [rows && `${describeLoads(options)}\n\n${rows.table}`, fleet && renderFleet(fleet)];
    process.stdout.write(
      `${describeMachine(environment)}\n${tables.filter((table) => table !== undefined).join('\n\n')}\n`,
    );
  }
  // The library of charts is large, and would change the heap of the benchmark's own clients if it were loaded before them.
  if (options.hasChart) (await import('./chart.js')).updateChart(rows?.figures ?? [], fleet?.lines ?? []);
  return fleet === undefined || fleet.failures.length === 0 ? 0 : 1;
}

main().then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    process.stderr.write(error instanceof BenchUsageError ? `${error.message}\n\n${USAGE}` : `${String(error)}\n`);
    process.exitCode = 1;
  },
);
