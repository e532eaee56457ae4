/** The command line of the simulated fleet. README.md explains the options. */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { LimitCounts } from './limit-counts.js';
import { mutants } from './mutants/all.js';
import { runInParallel } from './parallel.js';
import { type Outcome, runSeed } from './run-seed.js';
import { storyOf } from './story.js';
import { seedsOf, type Workload, WORKLOADS } from './world/plan.js';

const MUTANT_SEEDS_MAX = 300;
/** Fewer seeds are not worth the start of further processes. */
const PARALLEL_SEEDS_MIN = 20;

const USAGE = `usage: npm run simulate -- fleet [--seed N] [--count N] [--workload NAME] [--jobs N] [--trace] [--logs] [--strict] [--bail]
       npm run simulate -- fleet --mutants [--mutant TEXT]
test/virtual/fleet/README.md explains the options.`;

class UsageError extends Error {}

function readOptions() {
  const flag = { type: 'boolean', default: false } as const;
  const { values } = parseArgs({
    options: {
      seed: { type: 'string', default: '1' },
      count: { type: 'string', default: '1' },
      jobs: { type: 'string', default: String(availableParallelism()) },
      workload: { type: 'string' },
      mutant: { type: 'string' },
      mutants: flag,
      strict: flag,
      bail: flag,
      trace: flag,
      logs: flag,
      help: flag,
    },
  });
  if (values.help) throw new UsageError(USAGE);
  const whole = (name: 'count' | 'jobs' | 'seed', min: number): number => {
    if (/^\d{1,10}$/.test(values[name]) && Number(values[name]) >= min) return Number(values[name]);
    throw new UsageError(
      `--${name} must be a whole number of at least ${min}, with at most ten digits, not "${values[name]}"`,
    );
  };
  const workload = values.workload as Workload | undefined;
  if (workload !== undefined && !WORKLOADS.includes(workload)) {
    throw new UsageError(`--workload must be one of ${WORKLOADS.join(', ')}, not "${workload}"`);
  }
  const chosen = mutants.filter(({ name }) => name.includes(values.mutant ?? ''));
  if (chosen.length === 0) throw new UsageError(`no mutant has "${values.mutant}" in its name; see the folder mutants`);
  return {
    ...values,
    first: whole('seed', 0),
    count: whole('count', 1),
    jobs: Math.min(whole('jobs', 1), values.mutants ? MUTANT_SEEDS_MAX : whole('count', 1)),
    workload,
    chosen,
  };
}

type Options = ReturnType<typeof readOptions>;

/** The search runs in other processes, because the seeds of all mutants together would exhaust the memory of this one. */
async function search({ name, violates, workload }: Options['chosen'][number], { first, jobs }: Options) {
  for await (const outcome of runInParallel(seedsOf(first, MUTANT_SEEDS_MAX, workload), jobs, {}, name))
    if (violates.includes(outcome.failure?.invariant ?? '')) return outcome;
  return undefined;
}

async function findMutants(options: Options): Promise<void> {
  for (const mutant of options.chosen) {
    const outcome = await search(mutant, options);
    const finding = outcome && `seed ${outcome.seed} violates ${outcome.failure!.message}`;
    console.log(`${mutant.name}: ${finding ?? `NOT FOUND in ${MUTANT_SEEDS_MAX} seeds`}`);
    if (finding === undefined) process.exitCode = 1;
  }
}

async function* runHere(seeds: readonly number[], { chosen, logs, mutant, strict }: Options): AsyncIterable<Outcome> {
  if (mutant !== undefined) chosen[0]!.apply();
  for (const seed of seeds) yield await runSeed(seed, { isStrict: strict, keepsLogs: logs });
}

async function runSeeds(options: Options): Promise<void> {
  const { bail, count, first, jobs, logs, mutant, strict, trace, workload } = options;
  const seeds = seedsOf(first, count, workload);
  const isParallel = count >= PARALLEL_SEEDS_MIN && !logs;
  const mutantName = mutant === undefined ? undefined : options.chosen[0]!.name;
  const flags = `${strict ? ' --strict' : ''}${mutantName === undefined ? '' : ` --mutant '${mutantName}'`}`;
  const totals: Record<string, number> = { seeds: 0, failed: 0 };
  const limits = new LimitCounts();
  for await (const outcome of isParallel
    ? runInParallel(seeds, jobs, { isStrict: strict }, mutantName)
    : runHere(seeds, options)) {
    const { counts, facts, failure, history, seed } = outcome;
    for (const [what, more] of Object.entries({ seeds: 1, ...counts })) totals[what] = (totals[what] ?? 0) + more;
    limits.add(outcome);
    if (logs) console.log(outcome.logs);
    if (trace) console.log([`seed ${seed}`, ...facts, ...history].join('\n'));
    if (failure === undefined) continue;
    totals['failed']! += 1;
    console.log(trace ? `seed ${seed} failed: ${failure.message}` : `${storyOf(outcome, flags)}\n`);
    if (bail) break;
  }
  // The Nest module takes an exit code for a sign of a crash, so the code is set only after the last seed.
  if (totals['failed']! > 0) process.exitCode = 1;
  console.log(limits.table());
  console.log(
    Object.entries(totals)
      .map(([what, total]) => `${total} ${what}`)
      .join(', '),
  );
}

try {
  const options = readOptions();
  await (options.mutants ? findMutants(options) : runSeeds(options));
} catch (error) {
  const isUsage =
    error instanceof UsageError || String((error as NodeJS.ErrnoException).code).startsWith('ERR_PARSE_ARGS');
  if (!isUsage) throw error;
  console.error((error as Error).message);
  process.exitCode = 2;
}
// Simulated processes that crashed never close what they had open, such as the real timers of a Nest application.
process.stdout.write('', () => process.exit());
