/** Each mutant lets calls depend on Corral. The lists of instances stay right, so only the judge of calls can notice. */
import { NoInstanceError } from '@corral/registry';
import { ViewPool } from '@corral/registry/internal';
import { type Mutant, replacing } from './mutant.js';

export const callMutants: readonly Mutant[] = [
  {
    name: 'a pool does not use its last list in an outage',
    violates: ['CallsSurviveOutage'],
    apply: replacing(
      ViewPool.prototype,
      'pick',
      (pick) =>
        function (this: ViewPool, options) {
          if (this.isStale) throw new NoInstanceError(this.service, 0);
          return pick.call(this, options);
        },
    ),
  },
];
