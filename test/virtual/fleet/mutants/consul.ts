/** Each mutant takes one rule out of the product. */
import { HostProbes } from '@corral/serving';
import { type Mutant, replacing } from './mutant.js';

export const consulMutants: readonly Mutant[] = [
  {
    name: 'every host counts as reachable',
    violates: ['StaysRegistered', 'DeadInstance'],
    apply: replacing(HostProbes.prototype, 'probe', () => () => Promise.resolve('answered')),
  },
  {
    name: 'no host answers more than once',
    violates: ['Deregistration', 'LiveInstance'],
    apply: replacing(HostProbes.prototype, 'probe', () => {
      const answered = new WeakMap<HostProbes, Set<string>>();
      return function (this: HostProbes, { address }) {
        const addresses = answered.get(this) ?? new Set<string>();
        const outcome = addresses.has(address) ? 'silent' : 'answered';
        answered.set(this, addresses.add(address));
        return Promise.resolve(outcome);
      };
    }),
  },
];
