import type { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import type { SubscriberStatus } from '../release-source.js';
import { SoakTimers } from './soak-timers.js';

it('lets a blocked process keep its soak time, but complete it only once it runs again', () => {
  const due: (() => void)[] = [];
  const clock = { after: (_ms: number, run: () => void) => (due.push(run), () => undefined) } as unknown as HostClock;
  const timers = new SoakTimers(clock, () => undefined);
  const follow = (isBlocked: boolean): string[] | undefined => {
    const status = { isBlocked, isHealthy: true, running: { release: 2, defaultsRelease: 0 } } as SubscriberStatus;
    timers.follow([{ key: 'own:2', level: 'own', release: 2, soakMs: 1000 }], status);
    return timers.soaked;
  };
  for (const isBlocked of [false, true]) follow(isBlocked);
  due[0]!();
  expect([due.length, follow(true), follow(false), follow(true)]).toEqual([1, undefined, ['own:2'], ['own:2']]);
});
