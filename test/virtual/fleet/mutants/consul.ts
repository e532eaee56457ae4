/** Each mutant takes one rule out of the product. */
import { HostProbes } from '@corral/registry/internal';
import { type Mutant, replacing } from './mutant.js';

export const consulMutants: readonly Mutant[] = [
  {
    name: 'every host counts as reachable',
    violates: ['StaysRegistered', 'DeadInstance'],
    apply: replacing(HostProbes.prototype, 'probe', () => () => Promise.resolve('answered')),
  },
  {
    name: 'no host counts as reachable',
    violates: ['Deregistration', 'LiveInstance'],
    apply: replacing(HostProbes.prototype, 'probe', () => () => Promise.resolve('silent')),
  },
];
