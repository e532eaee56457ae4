/** The row "fleet": what a large fleet costs and how it gets through storms, in this build, in another one and in etcd. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { corralProgram } from '../corral-program.js';
import {
  type BenchOptions,
  BenchUsageError,
  FLEET_COUNTS,
  FLEET_STORMS,
  type Heartbeats,
  PROCESS_STEPS,
  type ProcessStep,
} from '../options.js';
import { CLUSTER_ROW_NAME, FLEET_ROW_NAME, PROCESSES_ROW_NAME } from '../rows.js';
import { median } from '../statistics.js';
import { BareCluster } from './bare/cluster.js';
import { type ClientRules, PRESENT_RULES, rulesOfCheckout } from './corral/client-rules.js';
import { CorralCluster } from './corral/cluster.js';
import { measureCounts } from './corral/counts.js';
import { type CorralRun, measureCorral } from './corral/measure-corral.js';
import { SecuredCluster } from './corral/secured-cluster.js';
import { EtcdCluster } from './etcd/cluster.js';
import { measureEtcd } from './etcd/measure-etcd.js';
import { type FleetLine, type FleetResults, type FleetSystem, show } from './fleet-table.js';
import type { Measurement, Report } from './measurement.js';
import { measureProcesses } from './processes/measure-processes.js';
import { type Cluster, saveCompiledCode, type Server } from './server.js';

/** The default sizes of the fleets of processes. */
const PROCESSES = { plain: 5000, secured: 2000, subscribers: 1000 };
const SIZES = [10_000, 100_000];
/** Up to this size, two cores have room for one request for each instance every 5 s, beside the recovery that is measured. */
const SINGLE_HEARTBEATS_INSTANCES_MAX = 10_000;
/** The counts come from fleets of their own, which need not be larger than this. */
const COUNTED_INSTANCES_MAX = 10_000;
/** The defaults of platforms and clients. */
const TIMES = { ttlMs: 15_000, heartbeatMs: 5000, sessionTimeoutMs: 10_000 };
const HEARTBEAT_TITLES: Readonly<Record<Heartbeats, string>> = {
  single: 'single heartbeats',
  batched: 'batches of 100',
};
/** Below this, a figure is noise and has no meaningful growth. Members use no more CPU for a quiet fleet than when idle, for example. */
const SIGNIFICANT = 0.5;

type Build = readonly [system: FleetSystem, program: string, rules: ClientRules, checkout: string];
type Progress = (line: string) => void;
/** The directory and the callbacks that a system gets for one measurement. */
type Place = Pick<CorralRun, 'directory' | 'progress' | 'report'>;

/** A system that fails keeps the figures that it has so far, and the run goes on with the next one. */
export async function measureFleet(options: BenchOptions, progress: Progress): Promise<FleetResults> {
  const { etcd, node } = options;
  const notes = [`Corral's servers run on Node.js ${versionOf('--node', node)}.`];
  if (etcd !== undefined)
    notes.push(
      `${versionOf('--etcd', etcd)}, with one lease for each process, and in the row "fleet" for each ${options.etcdLeases}.`,
    );
  const builds = buildsOf(options, notes);
  if (builds.length === 0 && etcd === undefined && !options.rows.includes(PROCESSES_ROW_NAME)) {
    throw new BenchUsageError('--systems leaves out corral, so the row "fleet" needs --baseline or --etcd');
  }
  for (const note of notes) progress(note);
  const results = new Results(options.directory, progress);
  if (options.rows.includes(FLEET_ROW_NAME)) await addFleets(options, builds, results);
  const { processCount, rows, storms } = options;
  const steps = PROCESS_STEPS.filter((step) => step !== 'release' && (storms?.includes(step) ?? true));
  if (rows.includes(PROCESSES_ROW_NAME)) notes.push(`The row "processes" has the medians of ${options.rounds} run(s).`);
  for (let round = 0; round < options.rounds && rows.includes(PROCESSES_ROW_NAME); round += 1) {
    if (steps.length > 0) await addProcesses(options, builds, results, processCount ?? PROCESSES.plain, steps);
    const subscribers = Math.min(processCount ?? Infinity, PROCESSES.subscribers);
    if (storms?.includes('release') ?? true) await addProcesses(options, builds, results, subscribers, ['release']);
  }
  if (rows.includes(CLUSTER_ROW_NAME) && steps.length > 0) await addCluster(options, builds, results, steps);
  return { notes, lines: [...results.lines.values()], failures: results.failures };
}

async function addProcesses(
  options: BenchOptions,
  builds: readonly Build[],
  results: Results,
  processes: number,
  steps: readonly ProcessStep[],
): Promise<void> {
  const { etcd, node, nodeArguments } = options;
  const title = `fleet of ${processes.toLocaleString('en-US')} processes`;
  const run = { node, processes, steps, times: TIMES };
  const urlOf = ({ port }: Server): string => `http://127.0.0.1:${port}`;
  for (const [system, program, , checkout] of builds) {
    await results.add(title, system, async ({ directory, report }) => {
      const cluster = await CorralCluster.start({
        ...TIMES,
        directory,
        node,
        nodeArguments,
        program,
        platformCount: 3,
      });
      await thenStop(cluster, options, async () => {
        if (steps.includes('restart')) await saveCompiledCode(cluster);
        const sdk = { checkout, hasGrants: false };
        await measureProcesses(cluster, { ...run, report, sdk, urls: cluster.platforms.map(urlOf) });
      });
    });
  }
  const addPeer = (
    peer: 'etcd' | 'node',
    peerSteps: readonly ProcessStep[],
    start: (directory: string) => Promise<Cluster>,
  ): Promise<void> =>
    results.add(title, peer, async ({ directory, report }) => {
      const cluster = await start(directory);
      const urls = cluster.members.map(urlOf);
      await measureProcesses(cluster, { ...run, peer, report, steps: peerSteps, urls }).finally(() => cluster.stop());
    });
  if (etcd !== undefined) await addPeer('etcd', steps, (directory) => EtcdCluster.start(etcd, directory));
  // A bare server keeps no state, so it has nothing to recover.
  const bareSteps = steps.filter((step) => step === 'rest' || step === 'release');
  if (options.systems.includes('node') && bareSteps.length > 0)
    await addPeer('node', bareSteps, (directory) => BareCluster.start(node, nodeArguments, directory));
}

async function addCluster(
  options: BenchOptions,
  builds: readonly Build[],
  results: Results,
  steps: readonly ProcessStep[],
): Promise<void> {
  const { node, nodeArguments, processCount: processes = PROCESSES.secured } = options;
  const title = `cluster with ${processes.toLocaleString('en-US')} processes`;
  for (const [system, program, , checkout] of builds) {
    await results.add(title, system, async ({ directory, report }) => {
      const cluster = await SecuredCluster.start({ directory, node, nodeArguments, program });
      await thenStop(cluster, options, async () => {
        const token = cluster.run('token', 'issue', 'fleet', 'writer:namespace=*,services=*,locks=*');
        if (steps.includes('restart')) await saveCompiledCode(cluster);
        const sdk = { checkout, token, caFile: cluster.variables['CORRAL_CA_FILE']!, hasGrants: true };
        const urls = cluster.servers.map(({ name, port }) => `https://${name}:${port}`);
        await measureProcesses(cluster, { node, processes, report, sdk, steps, times: TIMES, urls });
      });
    });
  }
}

async function thenStop(cluster: Cluster, { nodeArguments }: BenchOptions, work: () => Promise<void>): Promise<void> {
  try {
    await work();
    // Node.js writes a profile only at a graceful exit.
    if (nodeArguments.includes('--cpu-prof')) await Promise.all(cluster.platforms.map((server) => server.stop()));
  } finally {
    await cluster.stop();
  }
}

async function addFleets(options: BenchOptions, builds: readonly Build[], results: Results): Promise<void> {
  const { etcd, etcdLeases, node, nodeArguments } = options;
  const sizes = options.instanceCount === undefined ? SIZES : [options.instanceCount];
  const storms = FLEET_STORMS.filter((storm) => options.storms?.includes(storm) ?? true);
  const runOf = (instances: number): Omit<CorralRun, keyof Place | 'program'> => ({
    instances,
    heartbeats: options.heartbeats ?? (instances <= SINGLE_HEARTBEATS_INSTANCES_MAX ? 'single' : 'batched'),
    times: TIMES,
    node,
    nodeArguments,
  });

  for (const run of storms.length > 0 ? sizes.map(runOf) : []) {
    const parts = { storms, isComplete: options.storms === undefined };
    for (const [system, program, rules] of builds) {
      await results.add(titleOf(run), system, (place) => measureCorral({ ...run, ...place, program, rules }, parts));
    }
    if (etcd === undefined) continue;
    await results.add(titleOf(run), 'etcd', (place) =>
      measureEtcd({ ...run, ...place, program: etcd, leases: etcdLeases }, storms),
    );
  }
  const [small, large] = sizes.map(runOf);
  if (large !== undefined && large.heartbeats === small!.heartbeats) results.addGrowth(titleOf(small!), titleOf(large));
  if (options.storms?.includes(FLEET_COUNTS) ?? true) {
    const run = runOf(Math.min(sizes[0]!, COUNTED_INSTANCES_MAX));
    for (const [system, program, rules] of builds) {
      await results.add(titleOf(run), system, (place) => measureCounts({ ...run, ...place, program, rules }));
    }
  }
}

function titleOf({ heartbeats, instances }: Pick<CorralRun, 'heartbeats' | 'instances'>): string {
  return `fleet of ${instances.toLocaleString('en-US')}, ${HEARTBEAT_TITLES[heartbeats]}`;
}

/** @throws BenchUsageError if the program does not run, so that a long run does not find that out at its end */
function versionOf(option: string, program: string): string {
  const { error, status, stdout } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  if (status === 0) return stdout.split('\n')[0]!;
  throw new BenchUsageError(`${option}: "${program} --version" failed with ${error?.message ?? `status ${status}`}`);
}

/** The `corral` command of each build that is measured. */
function buildsOf({ baseline, systems }: BenchOptions, notes: string[]): Build[] {
  const builds: Build[] = systems.includes('corral')
    ? [['corral', corralProgram(), PRESENT_RULES, repositoryRoot()]]
    : [];
  if (baseline === undefined) return builds;
  const bundle = resolve(baseline, 'apps/cli/dist/bundle/corral.cjs');
  const program = existsSync(bundle) ? bundle : resolve(baseline, 'apps/cli/dist/main.js');
  if (!existsSync(program)) throw new BenchUsageError(`--baseline: ${program} is missing; build that checkout`);
  notes.push(`The baseline is ${program}.`);
  if (program !== bundle) {
    notes.push('It has no bundle, so it starts more slowly and uses more memory than when it is installed.');
  }
  return [...builds, ['baseline', program, rulesOfCheckout(baseline), resolve(baseline)]];
}

/** Collects the figures of all systems by their titles. */
class Results {
  readonly lines = new Map<string, FleetLine>();
  readonly failures: string[] = [];
  /** The figures of all runs, by system and title. */
  readonly #runs = new Map<string, Measurement[]>();

  constructor(
    private readonly parentDirectory: string,
    private readonly progress: Progress,
  ) {}

  /** After a failure the directory stays, with the servers' logs. */
  async add(fleet: string, system: FleetSystem, measure: (place: Place) => Promise<void>): Promise<void> {
    const directory = mkdtempSync(join(this.parentDirectory, 'corral-bench-fleet-'));
    const progress: Progress = (line) => this.progress(`${Math.round(process.uptime())} s, ${system}: ${line}`);
    const report: Report = (measurement) => {
      progress(`${measurement.title}: ${show(measurement)}`);
      this.#set(`${fleet}: ${measurement.title}`, system, measurement);
    };
    progress(`starting servers for a ${fleet}, in ${directory}`);
    try {
      await measure({ directory, progress, report });
      rmSync(directory, { recursive: true, force: true });
    } catch (error) {
      progress(`failed: ${String(error)}`);
      this.failures.push(`${system}, ${fleet}: ${String(error)}\nThe logs are in ${directory}.`);
    }
  }

  /** Adds how this build's figures grow from one fleet to the one of ten times its size. */
  addGrowth(smallFleet: string, largeFleet: string): void {
    for (const { corral: large, title: lineTitle } of [...this.lines.values()]) {
      if (large?.growthMax === undefined || !lineTitle.startsWith(largeFleet)) continue;
      const small = this.lines.get(`${smallFleet}: ${large.title}`)?.corral;
      if (small === undefined || small.value < SIGNIFICANT) continue;
      const title = `ten times the ${smallFleet}: ${large.title}`;
      this.#set(title, 'corral', { title, value: large.value / small.value, unit: 'times', valueMax: large.growthMax });
    }
  }

  #set(title: string, system: FleetSystem, measurement: Measurement): void {
    const runs = [...(this.#runs.get(`${system} ${title}`) ?? []), measurement];
    this.#runs.set(`${system} ${title}`, runs);
    const values = runs.map(({ value }) => value);
    // A fault counts even if only one run had it.
    const value = measurement.valueMax === 0 ? Math.max(...values) : median(values);
    const isLowerBound = runs.some((run) => run.isLowerBound === true && run.value <= value);
    this.lines.set(title, { title, ...this.lines.get(title), [system]: { ...measurement, value, isLowerBound } });
  }
}
