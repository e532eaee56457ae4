/** One process of `parallel.ts`. It prints the outcome of each of its seeds as a line of JSON. */
import { mutants } from './mutants/all.js';
import { runSeed, type SeedOptions } from './run-seed.js';

const { mutant, options, seeds } = JSON.parse(process.argv[2]!) as {
  seeds: number[];
  options: SeedOptions;
  mutant?: string;
};
mutants.find(({ name }) => name === mutant)?.apply();
for (const seed of seeds) {
  const outcome = await runSeed(seed, options);
  await new Promise((resolve) => process.stdout.write(`${JSON.stringify(outcome)}\n`, resolve));
}
process.exit(0);
