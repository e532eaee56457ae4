import { Prng } from '../../../harness/prng.js';
import { Cluster, FASTEST_SESSION_TIMEOUT_MS } from './cluster.js';
import type { Database } from './databases.js';
import {
  ADMINISTRATOR_FAULT_NAMES,
  clearDivergedCopies,
  type FaultName,
  FULL_DISK,
  HUNG_DISK,
  inject,
  MACHINE_FAULT_NAMES,
  type Outcome,
} from './faults.js';
import { whyNoFreezableDisk } from './freezable-disk.js';
import type { Group, GroupOptions } from './group.js';
import { audit } from './judges.js';
import { whyNoSmallDisk } from './small-disk.js';

type Progress = (line: string) => void;

/** A group that takes no writes for a minute has not survived. */
export const RUN_OPTIONS = {
  hasPaths: true,
  hasSmallDisks: true,
  canFreezeDisks: whyNoFreezableDisk() === undefined,
  waitMsMax: 60_000,
};

/** The figures of a run that must be 0. */
export const HARMS = {
  notSurvived: 'faults that were not survived',
  lost: 'acknowledged writes lost on the primary',
  lostInRestore: 'acknowledged writes lost in a pgBackRest restore',
  lostAtSubscriber: 'acknowledged writes lost at the logical subscriber',
  wrongReadiness: 'failures that were not survived although the status said ready',
  failedInAdoption: 'failed writes during adoption',
  slotsLeftBehind: 'slots left behind',
  damage: 'other damage: restarts and unlogged rows in adoption, WAL directory, tablespace, TLS',
};
export type Harm = keyof typeof HARMS;

export interface FaultRun {
  /** The counts of the harms that apply to the database. */
  readonly harms: Partial<Record<Harm, number>>;
  readonly counts: Record<'acknowledged' | 'saidReady' | 'saidNotReady' | 'restores', number>;
  /** For each fault of the schedule, what went wrong in it or in the audit after it. */
  readonly problems: (readonly string[])[];
}

export interface Plan {
  readonly seed: number;
  readonly schedule: readonly FaultName[];
  /** The backup is restored after this many faults, and after the last. */
  readonly auditEvery: number;
  /** Whether the files of a group that came to harm are kept. */
  readonly keepsEvidence: boolean;
}

export function faultsFor(database: Database, progress: Progress): FaultName[] {
  if (database.installation === undefined) return MACHINE_FAULT_NAMES;
  const obstacles = new Map([
    [FULL_DISK, whyNoSmallDisk()],
    [HUNG_DISK, whyNoFreezableDisk()],
  ]);
  for (const [name, reason] of obstacles) if (reason !== undefined) progress(`skipped: ${name}: ${reason}`);
  const administrators = ADMINISTRATOR_FAULT_NAMES.filter((name) => obstacles.get(name) === undefined);
  return [...MACHINE_FAULT_NAMES, ...administrators];
}

/** Draws without replacement, so that every kind occurs about equally often. */
export function drawSchedule<Name>(names: readonly Name[], seed: number, count: number): Name[] {
  const prng = new Prng(seed);
  let left: Name[] = [];
  return Array.from({ length: count }, () => {
    if (left.length === 0) left = [...names];
    return left.splice(prng.below(left.length), 1)[0]!;
  });
}

export const startForFaults = (options: Pick<GroupOptions, 'database' | 'parentDirectory'>): Promise<Cluster> =>
  Cluster.start({ ...options, ...RUN_OPTIONS, sessionTimeoutMs: FASTEST_SESSION_TIMEOUT_MS });

/** A group that comes to harm is replaced with a new one, so that each harm is counted once and the run goes on. */
export async function runFaults(start: () => Promise<Group>, plan: Plan, progress: Progress): Promise<FaultRun> {
  const run: FaultRun = {
    harms: {},
    counts: { acknowledged: 0, saidReady: 0, saidNotReady: 0, restores: 0 },
    problems: [],
  };
  while (run.problems.length < plan.schedule.length) {
    const group = await start();
    try {
      judgeAdoption(run, group, progress);
      let problems: readonly string[] = [];
      while (problems.length === 0 && run.problems.length < plan.schedule.length) {
        problems = await runRound(run, group, plan, progress);
        run.problems.push(problems);
      }
      for (const problem of problems) progress(`  PROBLEM ${problem}`);
      if (problems.length > 0 && plan.keepsEvidence) group.keepsFiles = true;
      if (group.keepsFiles) progress(`  the logs are in ${group.home}`);
      run.counts.acknowledged += group.writer.acknowledged.length;
    } finally {
      await group.stop();
    }
  }
  return run;
}

function add({ harms }: FaultRun, more: FaultRun['harms']): void {
  for (const [harm, count] of Object.entries(more) as [Harm, number][]) harms[harm] = (harms[harm] ?? 0) + count;
}

function judgeAdoption(run: FaultRun, { adoption, home }: Group, progress: Progress): void {
  if (adoption === undefined) return;
  const { failedWrites, lostUnloggedRows, wasRestarted } = adoption;
  add(run, { failedInAdoption: failedWrites, damage: Number(lostUnloggedRows > 0) + Number(wasRestarted) });
  progress(`adopted the database in ${home}: ${JSON.stringify(adoption)}`);
}

async function runRound(run: FaultRun, group: Group, plan: Plan, progress: Progress): Promise<readonly string[]> {
  const { auditEvery, schedule, seed } = plan;
  const round = run.problems.length + 1;
  const name = schedule[round - 1]!;
  // One generator for each round, so that its choices do not depend on how earlier ones went.
  const prng = new Prng(seed + round * 7919);
  const startedAt = new Date();
  const outcome = await inject(group, name, () => prng.next());
  judgeOutcome(run, group, outcome);
  const { outageMs, problems, readiness } = outcome;
  const details = [
    `${((Date.now() - startedAt.getTime()) / 1000).toFixed(1)} s`,
    `outage ${Math.round(outageMs)} ms`,
    ...(readiness === undefined ? [] : [[readiness.state, ...readiness.reasons].join(': ')]),
    ...(problems.length === 0 ? [`${clearDivergedCopies(group)} diverged`] : ['NOT SURVIVED']),
  ];
  progress(`${startedAt.toISOString().slice(11, 19)} ${round}/${schedule.length}: ${name}: ${details.join(', ')}`);
  const isDue = round % auditEvery === 0 || round === schedule.length || problems.length > 0;
  if (group.production === undefined || !isDue) return problems;
  return [...problems, ...(await judgeBackup(run, group, progress))];
}

function judgeOutcome(run: FaultRun, { production }: Group, outcome: Outcome): void {
  add(run, {
    notSurvived: Number(outcome.problems.length > 0),
    lost: outcome.lost.length,
    ...(production?.keepsLogicalSlots === true && { lostAtSubscriber: outcome.lostAtSubscriber.length }),
  });
  if (outcome.readiness === undefined) return;
  add(run, { wrongReadiness: Number(outcome.isReadinessWrong) });
  run.counts[outcome.readiness.state === 'ready' ? 'saidReady' : 'saidNotReady'] += 1;
}

async function judgeBackup(run: FaultRun, group: Group, progress: Progress): Promise<string[]> {
  const sinceMs = performance.now();
  try {
    const { damage, lostInRestore, slotsLeftBehind } = await audit(group);
    add(run, { lostInRestore: lostInRestore.length, slotsLeftBehind: slotsLeftBehind.length, damage: damage.length });
    run.counts.restores += 1;
    progress(`  restored the backup and checked the servers in ${Math.round((performance.now() - sinceMs) / 1000)} s`);
    return [
      ...(lostInRestore.length > 0 ? [`a restore lacks ${lostInRestore.length} acknowledged writes`] : []),
      ...slotsLeftBehind.map((slot) => `the slot ${slot} is left behind`),
      ...damage,
    ];
  } catch (error) {
    add(run, { damage: 1 });
    return [`failed to audit the group: ${String(error)}`];
  }
}

export const isHarmless = ({ harms }: FaultRun): boolean => Object.values(harms).every((count) => count === 0);

export function summaryOf({ counts, harms, problems }: FaultRun): string {
  const rows: [string, number | undefined][] = [
    ['faults', problems.length],
    ['acknowledged writes', counts.acknowledged],
    ['restores of the first base backup', counts.restores],
    ['failures while the status said ready', counts.saidReady],
    ['failures while it did not', counts.saidNotReady],
    ...Object.entries(HARMS).map(([harm, title]): [string, number | undefined] => [title, harms[harm as Harm]]),
  ];
  return rows.map(([title, count]) => `${String(count ?? '-').padStart(8)}  ${title}`).join('\n');
}
