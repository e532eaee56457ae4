import { RegistryStage } from '@corral/registry/testing';
import { expect, it } from '@jest/globals';
import { checkPoolOptions } from '../check-options.js';
import { ViewPool } from '../pool/instance-pool.js';
import { PoolCaller } from './pool-caller.js';

function failEvery(gapMs: number, count: number) {
  const clock = { nowMs: 1e6, wallClockMs: () => clock.nowMs };
  const caller = new PoolCaller(clock, true);
  const reports: (number | undefined)[] = [];
  caller.onEvidence = () => reports.push(caller.failingUntilMs && caller.failingUntilMs - clock.nowMs);
  for (let at = 0; at < count; at += 1, clock.nowMs += gapMs) caller.failed();
  return { caller, reports };
}

it('reports that all calls fail twice a minute, until one succeeds', () => {
  const { caller, reports } = failEvery(200, 300);
  caller.succeeded();
  caller.failed();
  expect(reports).toEqual([60_000, 60_000, undefined]);
});

it.each([
  ['a short burst', 1, 1000],
  ['a few calls', 1000, 9],
  ['rare calls', 3_600_000, 20],
])('does not report %s', (_name, gapMs, count) => {
  expect(failEvery(gapMs, count).reports).toEqual([]);
});

it('withdraws the report when a new instance serves, until a call fails again', async () => {
  const stage = new RegistryStage();
  const { client, registry } = await stage.actor();
  const register = async (id: string): Promise<void> => {
    await stage.result(registry.registerStatic({ service: 'web', address: '127.0.0.1', port: 80, id }));
    await stage.ensemble.pass(1000);
  };
  await register('old');
  const { caller } = failEvery(200, 20);
  const timers = client.lifetime.host.clock;
  const parts = { timers, random: () => 0, closed: new AbortController().signal, reach: registry.reach };
  const pool = new ViewPool(registry.observe('web'), checkPoolOptions({}), parts, caller);
  await stage.result(pool.ready());
  pool.pick().done('failure');
  expect(caller.failingUntilMs).toBeDefined();
  await register('new');
  expect(caller.failingUntilMs).toBeUndefined();
  pool.pick().done('failure');
  expect(caller.failingUntilMs).toBeDefined();
});
