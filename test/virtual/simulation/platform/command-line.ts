/**
 * The command line of a simulation: `--seed N [--count M] [--trace] [--logs] [--mutant TEXT]` runs seeds, and prints those that fail.
 * `--mutants` runs each mutant until a seed finds it.
 */
import { parseArgs } from 'node:util';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import type { Mutant } from './mutant.js';

const MUTANT_SEEDS_MAX = 300;

export interface Outcome {
  readonly failure: Error | undefined;
  readonly history: readonly string[];
  /** The logs of the platforms. */
  readonly logs: readonly string[];
  /** How much the seed has exercised, by what is counted. */
  readonly counts: Readonly<Record<string, number>>;
}

export interface Simulation {
  /** The npm script that runs it. */
  readonly script: string;
  readonly mutants: readonly Mutant[];
  readonly run: (seed: number) => Promise<Outcome>;
}

export async function runCommandLine(simulation: Simulation): Promise<void> {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string', default: '1' },
      count: { type: 'string', default: '1' },
      trace: { type: 'boolean', default: false },
      logs: { type: 'boolean', default: false },
      mutant: { type: 'string' },
      mutants: { type: 'boolean', default: false },
    },
  });
  const [first, count] = [Number(values.seed), Number(values.count)];
  if (!Number.isInteger(first) || !Number.isInteger(count) || count < 1) {
    throw new Error('--seed and --count require whole numbers, and --count must be at least 1');
  }
  const mutants = simulation.mutants.filter(({ name }) => name.includes(values.mutant ?? ''));
  if (values.mutant !== undefined && mutants.length === 0) {
    throw new Error(`no mutant has "${values.mutant}" in its name; see mutants.ts`);
  }
  if (values.mutants) {
    for (const mutant of mutants) await find(simulation, mutant, first);
    return;
  }
  if (values.mutant !== undefined) mutants[0]!.apply();

  const totals: Record<string, number> = { failed: 0 };
  for (let seed = first; seed < first + count; seed += 1) {
    const { counts, failure, history, logs } = await simulation.run(seed);
    for (const [what, more] of Object.entries(counts)) totals[what] = (totals[what] ?? 0) + more;
    if (values.logs) console.log(logs.join('\n'));
    if (values.trace) console.log(history.join('\n'));
    if (failure === undefined) continue;
    totals['failed']! += 1;
    process.exitCode = 1;
    console.log(`seed ${seed} failed: ${failure instanceof InvariantViolationError ? failure.message : failure.stack}`);
    if (!values.trace) console.log(`  repeat with its history: ${replayOf(simulation, seed)}`);
  }
  console.log([`${count} seeds`, ...Object.entries(totals).map(([what, total]) => `${total} ${what}`)].join(', '));
}

export function replayOf({ script }: Simulation, seed: number): string {
  return `npm run ${script} -- --seed ${seed} --trace`;
}

async function find({ run }: Simulation, { apply, name, violates }: Mutant, first: number): Promise<void> {
  const restore = apply();
  try {
    for (let seed = first; seed < first + MUTANT_SEEDS_MAX; seed += 1) {
      const { failure } = await run(seed);
      if (failure instanceof InvariantViolationError && violates.includes(failure.invariant)) {
        return console.log(`${name}: seed ${seed} violates ${failure.message}`);
      }
    }
    console.log(`${name}: NOT FOUND in ${MUTANT_SEEDS_MAX} seeds`);
    process.exitCode = 1;
  } finally {
    restore();
  }
}
