/** Each mutant takes one rule out of the product. */
import { Client } from '@corral/client';
import { TreeCache } from '@corral/recipes';
import { GrantLeases, InstanceChecks, LeaseClock, LeaseKeeper, Presence } from '@corral/serving';
import { type Mutant, replacing } from './mutant.js';

const AVAILABILITIES = '/corral/registry/availability';

export const instanceMutants: readonly Mutant[] = [
  {
    name: 'a check that has passed once cannot fail',
    violates: ['FailingInstance'],
    apply: replacing(
      InstanceChecks.prototype,
      'follow',
      (follow) =>
        function (this: InstanceChecks, instance, duty) {
          const check = instance.check && { ...instance.check, fall: Number.MAX_SAFE_INTEGER };
          follow.call(this, { ...instance, ...(check && { check }) }, duty);
        },
    ),
  },
  {
    name: 'consumers drop an instance while its new znode is read',
    violates: ['LiveInstance'],
    apply: replacing(TreeCache.prototype, 'isCaughtUp', () => () => true),
  },
  {
    name: 'a drain ends with its registration',
    violates: ['Drain'],
    // The record of the drain is stored, but the next registration of the instance finds none.
    apply: replacing(
      Client.prototype,
      'getOrUndefined',
      (get) =>
        async function (this: Client, path, call) {
          return path.startsWith(`${AVAILABILITIES}/`) ? undefined : get.call(this, path, call);
        },
    ),
  },
  {
    name: 'an instance has no owner that could be revoked',
    violates: ['Revocation'],
    apply: replacing(
      LeaseKeeper.prototype,
      'grant',
      (grant) =>
        function (this: LeaseKeeper, spec, ttlMs) {
          return grant.call(this, spec, ttlMs);
        },
    ),
  },
  {
    name: 'a platform keeps no record of the heartbeats that it confirms',
    violates: ['LiveInstance', 'TimelineIsTrue'],
    apply: replacing(Presence.prototype, 'hear', () => () => undefined),
  },
  {
    name: 'the leases of a dead platform are no longer timed',
    violates: ['DeadInstance', 'RightService'],
    apply: replacing(LeaseClock.prototype, 'adopt', () => () => false),
  },
  {
    name: 'a lock ends before its holder has noticed',
    violates: ['OneHolder'],
    apply: replacing(
      GrantLeases.prototype,
      'renew',
      (renew) =>
        async function (this: GrantLeases, lease, holder) {
          const version = await renew.call(this, lease, holder);
          await this.release(lease);
          return version;
        },
    ),
  },
];
