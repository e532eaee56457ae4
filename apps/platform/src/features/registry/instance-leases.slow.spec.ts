import type { Client } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { LeaseKeeper } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { InstanceLeases } from './instance-leases.js';
import { RegistryFeeds } from './registry-feeds.js';

/** The TTL is shorter than a session, so that a heartbeat does not move the lease. */
const TTL_MS = 5000;
const OTHERS = ['b', 'c'];

describe('a heartbeat', () => {
  let servers: TestEnsemble;
  let operator: Client;
  let keeper: { client: Client; leases: LeaseKeeper };
  let feeds: RegistryFeeds;
  let service: InstanceLeases;

  beforeEach(async () => {
    // Each test gets a new ensemble, because a platform of an earlier test would take its share of the leases.
    servers = new TestEnsemble();
    servers.automatic();
    operator = servers.client().start();
    const platform = (): { client: Client; registry: Registry; leases: LeaseKeeper } => {
      const client = servers.client().start();
      const registry = new Registry(client);
      return { client, registry, leases: new LeaseKeeper(client, registry, { timers: servers.timers }) };
    };
    keeper = platform();
    const { client, registry, leases } = platform();
    await Promise.all([keeper.leases.start(), leases.start()]);
    feeds = new RegistryFeeds(registry, HostClock.system);
    const ensemble = new Ensemble(client, silentLogger);
    service = new InstanceLeases(ensemble, registry, leases, feeds);
  });
  afterEach(() => {
    feeds.close();
    servers.stopAutomatic();
  });

  it('renews a lease while no platform holds its instance', async () => {
    const spec = { service: 'web', address: '127.0.0.1', port: 80 };
    const { leaseId } = await keeper.leases.grant({ ...spec, id: 'a' }, TTL_MS);
    for (const id of OTHERS) await keeper.leases.grant({ ...spec, id }, TTL_MS);
    await service.heartbeat({ service: 'web', id: 'a' });

    // This simulates the end of the keeper's session, before another platform takes the lease over.
    servers.cut(keeper.client);
    await operator.delete('/services/web/a');
    while (feeds.get('web').state?.instances.has('a') !== false) await new Promise((resolve) => setImmediate(resolve));
    expect(await service.heartbeat({ service: 'web', id: 'a' })).toMatchObject({ leaseId });
    // If this caller were told to register again, it would displace the process that holds the lease.
    await expect(service.heartbeat({ service: 'web', id: 'a', leaseId: 'another' })).rejects.toThrow(
      /was registered again/,
    );
    expect((await operator.get('/services/web/a')).data.toString()).toContain(leaseId);
  });

  it('of a batch is dropped if its caller has given up while the platform was still reading the instances', async () => {
    await keeper.leases.grant({ service: 'web', id: 'a', address: '127.0.0.1' }, TTL_MS);
    const batch = [{ service: 'web', id: 'a' }];
    while (service.leases.listedLeaseId(batch[0]!) === undefined) await new Promise((resolve) => setImmediate(resolve));
    const renew = jest.spyOn(service.leases, 'renew');
    jest.spyOn(service.leases, 'renewAllHeld').mockReturnValueOnce(batch);
    const deadline = new AbortController();
    jest.spyOn(Ensemble.prototype, 'deadline').mockReturnValueOnce(deadline.signal);
    jest.spyOn(service.leases, 'loaded').mockImplementationOnce(async () => deadline.abort(new Error('too late')));
    await expect(service.heartbeats(batch)).rejects.toThrow('too late');
    expect(renew).not.toHaveBeenCalled();
    expect(await service.heartbeats(batch)).toEqual({ renewed: 1, gone: [] });
  });

  it('waits for the takeover of a lease whose instance went with the session of its keeper', async () => {
    const { leaseId } = await keeper.leases.grant({ service: 'web', id: 'a', address: '127.0.0.1' }, TTL_MS);
    await service.leases.stop();
    await keeper.leases.stop();
    // Earlier releases wrote the instance as an ephemeral.
    await operator.delete('/services/web/a');
    void service.leases.start();
    expect(await service.heartbeat({ service: 'web', id: 'a' })).toMatchObject({ leaseId });
    await expect(service.heartbeat({ service: 'web', id: 'unknown' })).rejects.toThrow(/register it again/);
  });
});
