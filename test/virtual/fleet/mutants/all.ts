import type { Workload } from '../world/plan.js';
import { callMutants } from './calls.js';
import { consulMutants } from './consul.js';
import { instanceMutants } from './instances.js';
import type { Mutant } from './mutant.js';
import { rolloutMutants } from './rollouts.js';
import { timelineMutants } from './timeline.js';

const searchedIn = (workload: Workload, some: readonly Mutant[]) => some.map((each) => ({ ...each, workload }));

/** Each mutant, with the workload whose seeds must find it. */
export const mutants: readonly (Mutant & { readonly workload: Workload })[] = [
  ...searchedIn('releases', rolloutMutants),
  ...searchedIn('deployments', callMutants),
  ...searchedIn('discovery', instanceMutants),
  ...searchedIn('timeline', timelineMutants),
  ...searchedIn('consul', consulMutants),
];
