import { CallTimeoutError } from '@corral/client';
import { silentLogger } from '@corral/primitives';
import { RegistryStage } from '@corral/registry/testing';
import { platformOn } from '@corral/serving/testing';
import { expect, it } from '@jest/globals';
import { CheckReports } from './check-reports.js';

it.each([
  ['keeps', 0],
  ['has lost', 30],
])('a report that waits at a cut-off platform, which %s its session, overwrites no later one', async (_, seconds) => {
  const stage = new RegistryStage();
  const withReports = async () => {
    const platform = await platformOn(stage, {}, 12_000);
    return { ...platform, reports: new CheckReports(platform.client, platform.registry, silentLogger) };
  };
  const [cutOff, other] = [await withReports(), await withReports()];
  const checks = [{ name: 'self', kind: 'ttl', ttlMs: 120_000 } as const];
  const spec = { service: 'web', id: 'a', address: '127.0.0.1', port: 80, checks };
  const { instance } = await stage.result(other.leases.grant(spec, 120_000));
  await stage.ensemble.settle();

  stage.ensemble.cut(cutOff.client);
  await stage.ensemble.pass(seconds * 1000);
  const late = cutOff.reports.report(instance, 'self', { health: 'passing' })!.catch((error: unknown) => error);
  await stage.ensemble.pass(3000);
  await stage.result(other.reports.report(instance, 'self', { health: 'failing' })!);
  await stage.ensemble.pass(3000);
  stage.ensemble.heal(cutOff.client);
  await stage.ensemble.pass(10_000);

  expect(other.registry.view('web').instance('a')?.health).toBe('failing');
  expect(await late).toBeInstanceOf(CallTimeoutError);
});
