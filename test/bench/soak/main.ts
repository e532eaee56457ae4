/**
 * Long fault runs with fresh seeds: `npm run soak -- [--minutes 60] [--seed N] [--only TEXT] [--faults 33] [--seeds 3000]`.
 * Rounds repeat until the time is over; one always runs. Each step prints the command that repeats it,
 * and `--only` selects the steps whose command contains the text.
 * `--only fleet [--instances 10000] [--pace 1]` runs one fleet under churn for the whole time instead, and is not part of the rounds.
 */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { repositoryRoot } from '../../harness/repository.js';
import { soakFleet } from './fleet/soak-fleet.js';

interface Step {
  /** Selects the specs by their paths. */
  readonly pattern: string;
  readonly variables: Readonly<Record<string, number>>;
}

const SEED_MAX = 2 ** 30;
const SEEDS_PER_ROUND = 600;

/** Steps that are programs of their own, below `test/dist`. */
const programsOf = (seed: number, { faults, seeds }: { readonly faults: string; readonly seeds: string }): string[] => [
  ...[
    'soak.js postgres-15',
    'soak.js postgres-18',
    'soak.js redis',
    'against-patroni.js 15',
    'against-sentinel.js log',
    'against-sentinel.js snapshots',
  ].map((run) => `ecosystem/databases/${run} ${seed} ${faults}`),
  'ecosystem/databases/situations.js',
  `bench/soak/rollouts/main.js ${seed}`,
  'virtual/fleet/main.js --mutants',
  `virtual/fleet/main.js --seed ${seed} --count ${seeds}`,
];

const stepsOf = (seed: number): Step[] => [
  {
    pattern: 'virtual/simulation/.*(replicas|members|unfit-member)',
    variables: { CORRAL_SIMULATION_FIRST: seed, CORRAL_SIMULATION_SEEDS: SEEDS_PER_ROUND },
  },
  { pattern: 'foreign/config-server', variables: { IMPORT_SEED: seed, IMPORT_REPOSITORIES: 60 } },
  {
    pattern: 'src/.*two-primaries',
    variables: { CORRAL_SIMULATION_FIRST: seed, CORRAL_SIMULATION_SEEDS: 30 },
  },
  { pattern: 'releases-model', variables: { MODEL_SEED: seed, MODEL_SEEDS: 30 } },
  { pattern: 'scenarios/.*required-canary', variables: { CANARY_RELEASES: 50 } },
  { pattern: 'any-process', variables: { WITH_SPRING: 1, DRAIN_MS: 5000 } },
  ...['solr', 'baseplate', 'kafka-utils', 'exhibitor', 'aries'].map((name) => ({
    pattern: `projects/on-demand/${name}`,
    variables: {},
  })),
  {
    pattern: 'libs/\\w+/(model|primitives|sharding|storage|wire)/|src/.*(-model|active-log|dns-message|session-parts)',
    variables: { PROPERTY_SEED: seed },
  },
  { pattern: '(virtual|chaos)/fuzz/', variables: { FUZZ_SEED: seed } },
  { pattern: 'real-disk/kill-9', variables: { CHAOS_SEED: seed, CHAOS_CYCLES: 50 } },
  { pattern: 'chaos/ensemble/ensemble', variables: { CHAOS_SEED: seed, CHAOS_SECONDS: 120 } },
  // Long enough for the znodes of empty services to be deleted.
  { pattern: 'chaos/regions/regions', variables: { REGIONS_CUT_SECONDS: 180, REGIONS_HOME: seed % 2 } },
];

/** Returns the command if it failed. */
function run(command: string): string | undefined {
  console.log(`\n== ${command}`);
  return spawnSync(command, { shell: true, cwd: repositoryRoot(), stdio: 'inherit' }).status === 0
    ? undefined
    : command;
}

function commandOf({ pattern, variables }: Step): string {
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  const jest = `npm run -s jest -- --forceExit --testPathPatterns '${pattern}'`;
  return [...assignments, jest].join(' ');
}

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '60' },
    seed: { type: 'string' },
    only: { type: 'string', default: '' },
    faults: { type: 'string', default: '33' },
    seeds: { type: 'string', default: '3000' },
    instances: { type: 'string', default: '10000' },
    pace: { type: 'string', default: '1' },
  },
});
if (![values.minutes, values.faults, values.seeds, values.seed ?? '0'].every((text) => /^\d+$/.test(text))) {
  console.error('soak: --minutes, --faults, --seeds and --seed require a whole number');
  process.exit(2);
}
if (values.only === 'fleet') {
  const [minutes, instances, pace] = [Number(values.minutes), Number(values.instances), Number(values.pace)];
  if (!(minutes > 0 && instances > 0 && instances % 500 === 0 && pace > 0)) {
    console.error('soak: --minutes and --pace must be above 0, and --instances a multiple of 500');
    process.exit(2);
  }
  const seed = Number(values.seed ?? randomInt(SEED_MAX));
  process.exit((await soakFleet({ minutes, instances, pace, seed })) ? 0 : 1);
}
const endMs = performance.now() + Number(values.minutes) * 60_000;
const failed: string[] = [];
const seeds: number[] = [];
do {
  const seed = values.seed === undefined ? randomInt(SEED_MAX) : Number(values.seed) + seeds.length * SEEDS_PER_ROUND;
  seeds.push(seed);
  const commands = [
    ...stepsOf(seed).map(commandOf),
    ...programsOf(seed, values).map((program) => `node test/dist/${program}`),
  ].filter((command) => command.includes(values.only));
  if (commands.length === 0) {
    console.error(`soak: no step contains "${values.only}"`);
    process.exit(2);
  }
  failed.push(...commands.flatMap((command) => run(command) ?? []));
} while (performance.now() < endMs);
console.log(`\nsoak: seeds ${seeds.join(', ')}; ${failed.length} steps failed`);
for (const command of failed) console.log(`  ${command}`);
process.exitCode = failed.length === 0 ? 0 : 1;
