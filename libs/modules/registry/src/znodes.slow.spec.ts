/** Every znode that this package keeps is listed in its README, and may be damaged: consumers keep their instances, and registrations go on. */
import { DAMAGES, damageZnode, listedZnodes, znodesFrom } from '@corral/client/testing';
import { type Actor, collect, RegistryStage } from '@corral/registry/testing';
import { HealthChecker, LeaseKeeper, VanishedInstanceProber } from '@corral/serving';
import { changeAvailability } from '@corral/serving/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { LeaseNotFoundError } from './errors.js';

const LISTED = listedZnodes(readFileSync(new URL('../README.md', import.meta.url), 'utf8'), 'Registry znodes');
const TTL_MS = 600_000;
const spec = (id: string) => ({ service: 'web', id, address: '127.0.0.1', port: 80 });

let stage: RegistryStage;
let consumer: Actor;
let platform: Actor;
let leases: LeaseKeeper;
let leaseId: string;

const everything = async (): Promise<string[]> =>
  (await Promise.all(['/corral', '/services'].map((root) => stage.result(znodesFrom(consumer.client, root))))).flat();
const idsOf = async (): Promise<string[]> =>
  (await stage.result(consumer.registry.instances('web'))).map(({ id }) => id).sort();

/** A lease without a record cannot be renewed: its service is told to register again. */
const isTold = (error: unknown): void => {
  if (!(error instanceof LeaseNotFoundError)) throw error;
};

/** An ensemble that holds a znode of every kind. */
beforeEach(async () => {
  stage = new RegistryStage({ memberCount: 1 });
  [consumer, platform] = [await stage.actor(), await stage.actor()];
  const { client, registry } = platform;
  const { timers } = stage.ensemble;
  registry.localCallers.relayFor({ callersOf: () => ({}) as never, edges: () => [] });
  leases = new LeaseKeeper(client, registry, { timers });
  const probes = { http: () => Promise.resolve(), tcp: () => Promise.resolve() };
  const checker = new HealthChecker(client, registry, { timers, probes });
  const prober = new VanishedInstanceProber(client, registry, { timers, probes });
  await stage.result(Promise.all([leases.start(), checker.start(), prober.start()]));
  const owner = await stage.actor();
  const check = { kind: 'tcp', intervalMs: 1000 } as const;
  await stage.result(owner.registry.register({ ...spec('session'), check }));
  ({ leaseId } = await stage.result(leases.grant(spec('lease'), TTL_MS)));
  await stage.result(changeAvailability(client, registry, spec('session'), { weight: 2 }, () => undefined));
  const leaving = await stage.result(owner.registry.register(spec('leaving')));
  await stage.result(leaving.leave());
  const crowd = await stage.actor();
  for (const id of ['x', 'y', 'z']) await stage.result(crowd.registry.register({ ...spec(id), service: 'crowd' }));
  collect(consumer.registry.watch('crowd'));
  collect(consumer.registry.watch('web'));
  await stage.ensemble.pass(3000);
  stage.ensemble.cut(crowd.client);
  stage.ensemble.expire(crowd.client);
  await stage.ensemble.pass(8000);
});

it('every znode is listed, and every one listed is kept', async () => {
  const paths = (await everything()).filter((path) => path !== '/corral');
  expect(paths.filter((path) => !LISTED.some(({ includes }) => includes(path)))).toEqual([]);
  expect(LISTED.filter(({ includes }) => !paths.some(includes)).map(({ path }) => path)).toEqual([]);
});

describe.each(LISTED.map(({ path, includes }) => [path, includes] as const))('%s', (_listed, includes) => {
  it.each(DAMAGES)('may be %s', async (damage) => {
    expect(await idsOf()).toEqual(['lease', 'session']);
    const paths = (await everything()).filter(includes);
    const path = paths.find((each) => each.includes('web')) ?? paths[0]!;
    await stage.result(damageZnode(consumer.client, path, damage));
    await stage.ensemble.pass(20_000);
    expect(await idsOf()).toEqual(['lease', 'session']);
    await stage.result(leases.renew(leaseId).then(() => undefined, isTold));
    const late = await stage.actor();
    const registration = await stage.result(late.registry.register(spec('late')));
    await stage.result(leases.grant(spec('late-lease'), TTL_MS));
    await stage.ensemble.pass(1000);
    expect(await idsOf()).toEqual(['late', 'late-lease', 'lease', 'session']);
    await stage.result(registration.leave());
    await stage.ensemble.pass(1000);
    expect(await idsOf()).toEqual(['late-lease', 'lease', 'session']);
  });
});
