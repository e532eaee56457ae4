import { describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller } from './consul-caller.js';

const SERVICE = '/v1/registry/services/shop-web';
const SECRET = 'Bearer secret-of-check';
const HIDDEN = { Authorization: '{hidden}' };

describe("the value of a check's header", () => {
  const two = new TwoPlatforms(CONSUL_ON);
  const caller = new ConsulCaller(two, { from: '127.0.0.2' });
  const Check = { HTTP: 'http://127.0.0.2/', Interval: '1s', Header: { Authorization: [SECRET] } };
  const native = { address: '127.0.0.2', port: 80, check: { kind: 'http', headers: { Authorization: SECRET } } };

  it('is hidden from reads and watches', async () => {
    two.tokens.add({ name: 'viewer', grants: [{ role: 'viewer', services: '*', namespace: '*' }] });
    await two.stage.sleep(40_000);
    const viewer = two.as('viewer', 1);
    await caller.register({ Check });
    const events = await viewer.events(`${SERVICE}/watch`);
    const full = await two.stage.wait(events.next());
    const lease = await two.apis[0].send('POST', `${SERVICE}/instances`, { ...native, id: 'leased' });
    expect(lease.body.instance.check).toMatchObject(native.check);
    await two.stage.sleep(3000);
    const seen: unknown[] = [full, await two.stage.wait(events.next()), await two.stage.wait(events.next())];
    events.close();
    for (const path of ['instances', 'instances?healthy=false', 'instances/leased', 'instances/web@127.0.0.2'])
      seen.push((await viewer.get(`${SERVICE}/${path}`)).body);
    expect(seen.slice(-2)).toMatchObject([{ check: { headers: HIDDEN } }, { checks: [{ headers: HIDDEN }] }]);
    for (const path of ['health/service/shop-web', 'agent/checks', 'agent/service/web'])
      seen.push(await caller.json(path));
    expect(JSON.stringify(seen)).not.toContain(SECRET);
  });

  it('is still sent after its instance was read and written back', async () => {
    const server = createServer(({ headers }, response) =>
      response.writeHead(headers.authorization === SECRET ? 200 : 401).end(),
    );
    two.stage.cluster.serve(server, { address: '127.0.0.2', port: 80 });
    await caller.register({ Check });
    for (const isEnabled of [true, false]) await caller.put(`agent/service/maintenance/web?enable=${isEnabled}`);
    const { address, checks, metadata, port } = (await two.apis[1].get(`${SERVICE}/instances/web@127.0.0.2`)).body;
    const copy = { address, port, metadata, checks, weight: 2 };
    expect((await two.apis[1].send('PUT', `${SERVICE}/static-instances/web@127.0.0.2`, copy)).status).toBe(200);
    await two.stage.sleep(5000);
    expect(await caller.health()).toEqual(['127.0.0.2 passing']);

    await two.apis[1].send('POST', `${SERVICE}/instances`, { ...native, id: 'leased' });
    for (const [method, path, body] of [
      ['PUT', 'static-instances/other', copy],
      ['POST', 'instances', copy],
      ['PATCH', 'instances/leased', { checks }],
    ] as const)
      expect(await two.apis[1].send(method, `${SERVICE}/${path}`, body)).toMatchObject({
        body: { detail: expect.stringContaining('send the real value') },
      });
  });
});
