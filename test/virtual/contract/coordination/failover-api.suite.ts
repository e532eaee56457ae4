/** Failover groups over HTTP, as `corral failover` has them. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Client } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import type { GrpcApi } from '../support/grpc-client.js';
import type { HttpApi } from '../support/http-api.js';
import { VirtualStage } from '../support/virtual-stage.js';

const PATH = '/v1/failover/orders-db';

describe('failover groups through a platform', () => {
  let stage: VirtualStage;
  let api: HttpApi;
  let grpc: GrpcApi;
  const clients: Client[] = [];

  beforeAll(async () => {
    stage = new VirtualStage();
    const platform = await stage.startPlatform();
    api = stage.http(platform.url);
    grpc = stage.grpc(platform.grpcAddress, 'corral/failover/v1/failover.proto', 'corral.failover.v1.Failover');
  });

  afterAll(async () => {
    grpc?.close();
    await Promise.all(clients.map((client) => client.close()));
    await stage?.stop();
  });

  /** Starts a candidate, and waits until the group shows it. The first one is active then. */
  async function takePart(id: string): Promise<void> {
    const client = stage.connectClient();
    clients.push(client);
    const group = new FailoverGroup(client, 'orders-db', { id, address: `${id}:5432` });
    const untilStopped = ({ signal }: { readonly signal: AbortSignal }): Promise<void> =>
      new Promise((end) => {
        signal.addEventListener('abort', () => end());
      });
    // It ends with the client.
    group.run(untilStopped).catch(() => undefined);
    await stage.until(
      `${id} takes part`,
      () => api.get(PATH),
      ({ body }) => body.active !== undefined && JSON.stringify(body.candidates).includes(`"${id}"`),
    );
  }

  it('shows a group, replaces its active, and says why it does not', async () => {
    expect((await api.get(PATH)).status).toBe(404);
    expect((await api.send('POST', `${PATH}/failover`, {})).status).toBe(404);
    await takePart('db-1');
    const events = await api.events(`${PATH}/watch`);
    expect((await events.next())?.data).toMatchObject({ group: 'orders-db', active: { id: 'db-1' } });
    const reason = 'db-3 is not a candidate; there are db-1';
    for (const action of ['switchover', 'failover']) {
      const answer = await api.send('POST', `${PATH}/${action}`, { to: 'db-3' });
      expect(answer).toMatchObject({ status: 409, body: { detail: expect.stringContaining(reason) } });
    }
    const forced = { group: 'orders-db', to: 'db-3', force: true };
    await expect(grpc.call('Switchover', forced)).rejects.toThrow(reason);
    await takePart('db-2');
    const switched = await api.send('POST', `${PATH}/switchover`, { askedBy: 'ada' });
    expect(switched.body).toMatchObject({ from: 'db-1', to: 'db-2', cause: 'switchover', askedBy: 'ada' });
    const { body } = await api.get(PATH);
    expect(body).toMatchObject({ active: { id: 'db-2', address: 'db-2:5432' }, candidates: [{}, {}] });
    expect((body.transitions as unknown[]).at(-1)).toEqual(switched.body);
    for (let id; id !== 'db-2'; id = (await events.next())?.data.active?.id as string | undefined);
    events.close();
    expect((await api.send('POST', `${PATH}/failover`, { to: 'db-1' })).body).toMatchObject({ cause: 'failover' });
    expect((await api.send('POST', `${PATH}/confirm-fenced`)).body.detail).toContain('db-1 holds its grant');
    expect((await api.get('/v1/failover')).body).toEqual({ groups: ['orders-db'] });
    const group = { group: 'orders-db' };
    const watch = grpc.open('Watch', group);
    expect(await watch.next()).toMatchObject({ active: { id: 'db-1' }, candidates: [{ id: 'db-1' }, { id: 'db-2' }] });
    expect(await grpc.call('Switchover', { ...group, askedBy: 'bob' })).toMatchObject({ to: 'db-2', askedBy: 'bob' });
    expect(await grpc.call('Get', group)).toMatchObject({ active: { id: 'db-2', address: 'db-2:5432' } });
    watch.cancel();
    await grpc.call('Pause', group);
    await stage.until(
      'it is paused',
      () => grpc.call('Get', group),
      ({ paused }) => paused != null,
    );
    await grpc.call('Resume', group);
    await stage.until(
      'it is resumed',
      () => api.get(PATH),
      (answer) => answer.body.paused === undefined,
    );
    expect((await api.send('POST', `${PATH}/switchover`, { acceptDataLoss: true })).body.detail).toContain('forced');
    expect((await api.send('POST', '/v1/failover/nothing/pause')).status).toBe(404);
  });
});
