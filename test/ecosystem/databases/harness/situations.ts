/** Situations in which a manager must keep PostgreSQL committing. Corral and Patroni go through each at the same time, each with a new group. */
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster, DEFAULT_SESSION_TIMEOUT_MS, FASTEST_SESSION_TIMEOUT_MS } from './cluster.js';
import { PASSWORD, production15 } from './databases.js';
import { sql } from './debian-server.js';
import { awaitReadiness, type FaultName, HUNG_DISK, inject } from './faults.js';
import { whyNoFreezableDisk } from './freezable-disk.js';
import type { Group } from './group.js';
import { startHeavyLoad } from './heavy-load.js';
import type { Host } from './host.js';
import { NEEDLESS_OUTAGES } from './needless-outages.js';
import { Patroni } from './patroni.js';
import { run } from './processes.js';
import { compare, type Comparison, mustBeZero, type Progress, type Reading, type Situation } from './situation.js';

export interface SituationOptions {
  /** The `patroni` program. */
  readonly program: string;
  /** How long the ensemble is down, and how long `pgbench` runs. 0 leaves that situation out. */
  readonly outageMinutes: number;
  readonly loadMinutes: number;
  /** Limits `pgbench` and the load beside it, for a machine that has other work. */
  readonly isGentle?: boolean | undefined;
  /** Selects situations by their titles. */
  readonly pattern?: RegExp | undefined;
  readonly parentDirectory?: string | undefined;
}

const GENTLE_TRANSACTIONS_PER_SECOND = 50;
/** Patroni gets this long to resume writes. A gap of this length means that it did not do so before the repair. */
const WAIT_MS_MAX = 120_000;

async function replacePrimary(group: Group, name: FaultName): Promise<Reading[]> {
  const { isReadinessWrong, lost, outageMs, problems } = await inject(group, name, () => 0);
  return [
    { title: 'longest gap in commits', unit: 'ms', value: outageMs, bound: 3 * FASTEST_SESSION_TIMEOUT_MS },
    mustBeZero('acknowledged writes lost', lost.length),
    mustBeZero('failures not survived', Number(isReadinessWrong || problems.length > 0)),
  ];
}

/** A commit that hangs does not fail, so the longest gap is reported too. */
async function countFailedCommits(group: Group, disturb: () => Promise<unknown>): Promise<Reading[]> {
  const { writer } = group;
  await awaitReadiness(group);
  const { port } = await group.healthy();
  const { atMs } = await writer.progress();
  const [failures, count] = [writer.errors.get(port) ?? 0, writer.acknowledged.length];
  await disturb();
  const primary = await group.healthy();
  await writer.progress();
  return [
    mustBeZero('failed commits and connections', (writer.errors.get(port) ?? 0) - failures),
    mustBeZero('acknowledged writes lost', (await writer.missingAt(primary.port)).length),
    {
      title: 'longest gap in commits',
      unit: 'ms',
      value: writer.longestGapMs(atMs),
      bound: FASTEST_SESSION_TIMEOUT_MS,
    },
    { title: 'commits', unit: '', value: writer.acknowledged.length - count },
  ];
}

async function stopEnsemble({ ensemble, sessionTimeoutMs }: Group, minutes: number): Promise<void> {
  await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')));
  await delay(minutes * 60_000);
  await Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
  // The sessions from before the outage end only now, which is when a primary is most likely to be disturbed.
  await delay(2 * sessionTimeoutMs);
}

async function restartManagers(group: Group): Promise<void> {
  for (const host of group.hosts) {
    await host.agent.stop(group.restartSignal);
    host.start();
    await group.healthy();
  }
}

/** Runs `pgbench` for one minute at a time, so that it finds the next primary after a failover. */
async function runPgbench(
  group: Group,
  { isGentle, loadMinutes }: SituationOptions,
  progress: Progress,
): Promise<Reading[]> {
  const pgbench = ({ port }: Host, ...args: string[]): Promise<string> =>
    run(
      [
        join(production15.installation!.bin, 'pgbench'),
        '-h',
        '127.0.0.1',
        '-p',
        `${port}`,
        '-U',
        'dba',
        ...args,
        'postgres',
      ],
      {
        PGPASSWORD: PASSWORD,
      },
    );
  // A primary that was restarted in place keeps its timeline, and one that was replaced and has returned may keep its process.
  const termOf = async (host: Host): Promise<string> =>
    (await sql(host, 'select left(pg_walfile_name(pg_current_wal_lsn()), 8) || pg_postmaster_start_time()')).join();
  let primary = await group.healthy();
  await pgbench(primary, '--initialize', '--scale=4');
  const rate = isGentle === true ? [`--rate=${GENTLE_TRANSACTIONS_PER_SECOND}`] : [];
  let [term, failoverCount, transactionCount] = [await termOf(primary), 0, 0];
  const { atMs } = await group.writer.progress();
  for (let minute = 1; minute <= loadMinutes; minute += 1) {
    const report = await pgbench(primary, '--client=4', '--time=60', '--no-vacuum', ...rate).catch(String);
    transactionCount += Number(/actually processed: (\d+)/.exec(report)?.[1] ?? 0);
    primary = await group.healthy();
    const now = await termOf(primary);
    failoverCount += Number(now !== term);
    term = now;
    progress(
      `minute ${minute}: load ${loadavg()[0]!.toFixed(1)}, ${transactionCount} transactions, ${failoverCount} failovers`,
    );
  }
  return [
    mustBeZero('minutes with a needless failover or restart', failoverCount),
    mustBeZero('acknowledged writes lost', (await group.writer.missingAt(primary.port)).length),
    { title: 'longest gap in commits', unit: 'ms', value: group.writer.longestGapMs(atMs) },
    { title: 'transactions of pgbench', unit: '', value: transactionCount },
  ];
}

function situationsOf(options: SituationOptions, progress: Progress): Situation[] {
  const { isGentle = false, loadMinutes, outageMinutes } = options;
  const noHungDisk = whyNoFreezableDisk();
  if (noHungDisk !== undefined) progress(`skipped: ${noHungDisk}`);
  const situations: (Situation | false)[] = [
    noHungDisk === undefined && {
      title: 'a hung disk',
      groupOptions: { hasPaths: true, hasSmallDisks: true, canFreezeDisks: true },
      measure: (group) => replacePrimary(group, HUNG_DISK),
    },
    {
      title: 'a cut replication link',
      groupOptions: { hasPaths: true },
      measure: (group) => replacePrimary(group, 'cut the replication links'),
    },
    { title: 'an upgrade of all agents', measure: (group) => countFailedCommits(group, () => restartManagers(group)) },
    ...NEEDLESS_OUTAGES.filter(({ groupOptions }) => noHungDisk === undefined || groupOptions?.canFreezeDisks !== true),
    outageMinutes > 0 && {
      title: `${outageMinutes} minutes without Corral`,
      measure: (group) => countFailedCommits(group, () => stopEnsemble(group, outageMinutes)),
    },
    loadMinutes > 0 && {
      title: `${loadMinutes} minutes of pgbench beside ${isGentle ? 'gentle' : 'heavy'} disk and CPU load`,
      surround: (directory) => startHeavyLoad(directory, isGentle),
      measure: (group, log) => runPgbench(group, options, log),
    },
  ];
  return situations.filter((each) => each !== false).filter(({ title }) => options.pattern?.test(title) !== false);
}

async function compareIn(situation: Situation, options: SituationOptions, progress: Progress): Promise<Comparison[]> {
  const { parentDirectory, program } = options;
  const common = {
    database: production15,
    hasPaths: false,
    parentDirectory,
    waitMsMax: WAIT_MS_MAX,
    ...situation.groupOptions,
  };
  const logOf =
    (name: string): Progress =>
    (line) =>
      progress(`${situation.title}: ${name}: ${line}`);
  const groups: Group[] = [];
  let endSurroundings: (() => Promise<unknown>) | undefined;
  try {
    // Corral has its default, which is no failsafe mode. Patroni has that mode on.
    const { agentOptions, hasDefaultTimeouts } = situation;
    const settings = { failsafe: undefined, ...agentOptions?.settings };
    const sessionTimeoutMs = hasDefaultTimeouts === true ? DEFAULT_SESSION_TIMEOUT_MS : FASTEST_SESSION_TIMEOUT_MS;
    groups.push(await Cluster.start({ ...common, ...agentOptions, sessionTimeoutMs, settings }));
    groups.push(await Patroni.start({ ...common, program, hasDefaultTimeouts, synchronousMode: 'quorum' }));
    const [corral, patroni] = groups as [Group, Group];
    endSurroundings = situation.surround?.(corral.home);
    const [ours, theirs] = await Promise.all([
      situation.measure(corral, logOf('Corral')),
      situation.measure(patroni, logOf('Patroni')).catch((error: unknown) => void logOf('Patroni')(String(error))),
    ]);
    const comparisons = compare(`PostgreSQL, ${situation.title}`, ours, theirs);
    if (comparisons.some((each) => each.corral > (each.bound ?? Infinity))) progress(corral.logs());
    for (const each of comparisons) progress(`${each.title}: ${each.corral}, Patroni ${each.peer ?? 'failed'}`);
    return comparisons;
  } finally {
    await endSurroundings?.();
    for (const group of groups) await group.stop();
  }
}

export async function compareSituations(options: SituationOptions, progress: Progress): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  for (const situation of situationsOf(options, progress)) {
    progress(situation.title);
    comparisons.push(...(await compareIn(situation, options, progress)));
  }
  return comparisons;
}
