/** A platform takes the report of a process that knows more facts than it does, and refuses a command with a field that it does not know. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ApiStage } from './api-stage.js';

const CART = '/v1/config/namespaces/shop/applications/cart';
const INSTANCES = '/v1/registry/services/shop-cart/instances';
const INSTANCE = { address: '127.0.9.1', ttlMs: 300_000 };

describe('fields that a platform does not know', () => {
  let stage: ApiStage;
  const send = (method: string, path: string, body?: object) =>
    stage.http(stage.platforms[0]!.url, 'team').send(method, path, body);
  const ignoredBy = async (method: string, path: string, body: object) => {
    const { headers, status } = await send(method, path, body);
    return [status, headers.get('x-corral-ignored-fields')];
  };
  const subscriber = async (name: string): Promise<unknown> =>
    ((await send('GET', `${CART}/subscribers`)).body.subscribers as { instanceId: string }[]).find(
      ({ instanceId }) => instanceId === name,
    );

  beforeAll(async () => {
    stage = await new ApiStage().start();
    await send('POST', `${CART}/releases`, { changes: [{ name: 'main', format: 'yaml', content: 'n: 1' }] });
  });
  afterAll(() => stage.stop());

  it('are left out of an acknowledgement at every depth, and named in a header', async () => {
    await send('GET', `${CART}/effective?instance=polling&acknowledge=true`);
    const path = `${CART}/subscribers/polling/acknowledgement`;
    const abilities = { countsRequests: false, validates: true, dreams: true };
    expect(await ignoredBy('POST', path, { revision: '1.0', mood: 'fine', abilities })).toEqual([
      204,
      'mood, abilities.dreams',
    ]);
    expect(await subscriber('polling')).toMatchObject({ release: 1 });
    expect(await ignoredBy('POST', path, { revision: '1.0' })).toEqual([204, null]);
    expect((await send('POST', path, { revision: '1.0', mood: 'fine', restarting: 'yes' })).status).toBe(400);
  });

  it('are named for each part of a link, in every answer, while the rest of its report counts', async () => {
    const request = { namespace: 'shop', application: 'cart', instance: 'linked', incarnation: 'first' };
    const follows = [
      { key: 'cart', kind: 'subscription', request, report: { revision: '1.0', mood: 'fine' } },
      { key: 'stock', kind: 'service', request: { service: 'shop-stock' }, caller: 'id=k3x9', report: { luck: 1 } },
    ];
    const exchange = async (sequence: number, parts: readonly object[]): Promise<unknown> =>
      (await send('POST', '/v1/link', { process: '5f0c3e9a7b1d4c28', sequence, isUrgent: true, follows: parts })).body;
    const ignored = [
      { key: 'cart', fields: ['mood'] },
      { key: 'stock', fields: ['luck'] },
    ];
    for (const sequence of [1, 2]) expect(await exchange(sequence, follows)).toMatchObject({ errors: [], ignored });
    expect(await subscriber('linked')).toMatchObject({ release: 1 });
    expect(await exchange(3, [{ ...follows[0], report: { revision: '1.0' } }])).not.toHaveProperty('ignored');
  });

  it("are left out of an instance's drain, but refused in the rest of its registration", async () => {
    const drain = { activity: 'unknown', queued: 3 };
    expect(await ignoredBy('POST', INSTANCES, { ...INSTANCE, id: 'a', drain })).toEqual([201, 'drain.queued']);
    const busy = { activity: 'busy', hasOnlyConnections: true };
    expect(await ignoredBy('PATCH', `${INSTANCES}/a`, { drain: { ...busy, queued: 3 } })).toEqual([
      200,
      'drain.queued',
    ]);
    expect((await send('GET', INSTANCES)).body.instances).toEqual([expect.objectContaining({ drain: busy })]);
    expect((await send('POST', INSTANCES, { ...INSTANCE, id: 'b', chek: { kind: 'tcp' } })).status).toBe(400);
  });

  it("are refused in an operator's command, even in a drain", async () => {
    const instance = { address: '127.0.9.2', drain: { minMS: 5000 } };
    const { body, status } = await send('PUT', '/v1/registry/services/shop-db/static-instances/a', instance);
    expect([status, body.errors]).toMatchObject([400, [{ field: 'drain.minMS' }]]);
  });

  it('cannot break the header, however many they are and whatever they are called', async () => {
    const run = { dueAtMs: 1, state: 'finished', attempt: 1, process: 'a', beganAtMs: 1 };
    const names = Array.from({ length: 200 }, (_, index) => `\r\nSet-Cookie: é${'x'.repeat(100)}${index}`);
    const body = { ...run, ...Object.fromEntries(names.map((name) => [name, 1])) };
    const name = `??Set-Cookie???${'x'.repeat(49)}`;
    expect(await ignoredBy('PUT', '/v1/jobs/shop-export/runs', body)).toEqual([
      204,
      new Array(20).fill(name).join(', '),
    ]);
    expect((await send('GET', '/v1/jobs/shop-export')).body.runs).toEqual([run]);
  });
});
