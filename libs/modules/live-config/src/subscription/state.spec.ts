import { describe, expect, it } from '@jest/globals';
import { toDetails } from '../records/acknowledgement.js';
import { currentSnapshot, deriveStatus, initialState, type SubscriptionEvent, transition } from './state.js';
import type { ConfigSnapshot } from './types.js';

const numbers = (release: number) => ({ release, defaultsRelease: 0 });
const [one, two, three] = [1, 2, 3].map(numbers) as [ConfigSnapshot, ConfigSnapshot, ConfigSnapshot];
const shown = (snapshot: ConfigSnapshot) =>
  ({ kind: 'shown', snapshot, rejected: undefined, isUnconfirmed: false, hasRunPrevious: true }) as const;
const after = (...events: SubscriptionEvent<string>[]) => events.reduce(transition, initialState<string>(false));
const program = { isBlocked: false, isAlwaysUnconfirmed: false, validates: true, countsRequests: false };
const statusAfter = (...events: SubscriptionEvent<string>[]) => deriveStatus(after(...events), program, {}, undefined);

describe('the phases of a subscription', () => {
  it('let handlers read a snapshot before it is reported, and take it back if one fails', () => {
    const events = [shown(one), { kind: 'notify-began', snapshot: two }] as const;
    expect([currentSnapshot(after(...events)), statusAfter(...events).running]).toEqual([two, one]);
    expect(currentSnapshot(after(...events, { kind: 'notify-failed' }))).toBe(one);
  });

  it('report the restart of a canary only while that release is being applied', () => {
    const events = [shown(one), { kind: 'apply-began', snapshot: two }] as const;
    const restarts = { kind: 'canary-restarts', snapshot: two } as const;
    const ended = { kind: 'apply-ended', isApplied: false } as const;
    expect(statusAfter(...events, restarts).remarks.restarting).toBe(true);
    expect(statusAfter(...events, restarts, ended).remarks.restarting).toBeUndefined();
    const next = { kind: 'apply-began', snapshot: three } as const;
    expect(statusAfter(...events, ended, next, restarts).remarks.restarting).toBeUndefined();
  });

  it('never fall back on a release that has done harm', () => {
    expect(statusAfter(shown(one), shown(two), shown(three)).replaced).toEqual(two);
    expect(statusAfter(shown(one), shown(two), { kind: 'harmed', numbers: two }, shown(three)).replaced).toEqual(one);
  });

  it('count a process as starting until it has been healthy once', () => {
    const health = (isHealthy: boolean) => ({ kind: 'health-changed', isHealthy }) as const;
    expect(statusAfter(shown(one), health(false)).isStarting).toBe(true);
    expect(statusAfter(shown(one), health(true), health(false))).toMatchObject({ isStarting: false, isHealthy: false });
  });
});

it('stores no field of an acknowledgement that it does not know', () => {
  const said = { soaked: ['own:2'], restarting: true, values: { password: 'secret' } };
  expect(JSON.stringify(toDetails(said))).toBe('{"soaked":["own:2"],"isStarting":true}');
});
