/** A service that speaks only gRPC can do all that one can over HTTP. */
import { afterEach, describe, expect, it } from '@jest/globals';
import type { GrpcApi, GrpcDialogue } from '../support/grpc-client.js';
import type { Body } from '../support/http-api.js';
import { TwoPlatforms } from '../support/two-platforms.js';

const APP = '/v1/config/namespaces/shop/applications/till';
const INSTANCE = '/v1/registry/services/shop-till/instances/one';
const instance = { service: 'shop-till', id: 'one', address: '127.0.0.1', port: 80, incarnation: 'first' };
const changes = (workers: number): object[] => [{ name: 'main', format: 'json', content: JSON.stringify({ workers }) }];

describe('a service over gRPC', () => {
  const clients: GrpcApi[] = [];
  afterEach(() => clients.splice(0).forEach((client) => client.close()));
  const two = new TwoPlatforms();
  const read = async (path: string): Promise<Body> => (await two.apis[1].get(path)).body;

  function open(service: string, method: string, first: object): GrpcDialogue {
    const name = service.toLowerCase();
    const [file, address] = [`corral/${name}/v1/${name}.proto`, two.platforms[0].grpcAddress];
    clients.push(two.stage.grpc(address, file, `corral.${name}.v1.${service}`, 'team'));
    const stream = clients.at(-1)!.duplex(method);
    stream.write(first);
    return stream;
  }

  const subscribe = (name: string, more: object = {}): GrpcDialogue =>
    open('Config', 'Subscribe', {
      target: { namespace: 'shop', application: 'till', instance: name },
      incarnation: 'first',
      ...more,
    });

  /** Starts two subscribers that reject 0 workers, fail their requests with 13, and never confirm the soak time of 7. */
  async function startFleet(): Promise<void> {
    await two.apis[0].send('POST', `${APP}/releases`, { changes: changes(1) });
    for (const name of ['one', 'two']) {
      const stream = subscribe(name, { answersQuestions: true });
      const applied: Body = { abilities: { countsRequests: true, validates: true } };
      let workers = 0;
      stream.onMessage(({ preflight, revision, soak, valuesJson }) => {
        if (preflight)
          applied.preflight = {
            id: preflight.id,
            error: preflight.config.valuesJson === '{"workers":0}' ? 'no workers' : '',
          };
        else if (soak) {
          applied.soaked = workers === 7 ? [] : (soak.soaks as { key: string }[]).map(({ key }) => key);
          applied.counts = (soak.counts as object[]).map((each) => ({
            ...each,
            total: 200,
            failed: workers === 13 ? 100 : 0,
          }));
        } else [applied.revision, workers] = [revision, JSON.parse(String(valuesJson)).workers];
        stream.write({ applied });
      });
    }
    await two.stage.until(
      'both run',
      () => read(`${APP}/releases/1/acknowledgement`),
      ({ acknowledged }) => acknowledged === 2,
    );
  }

  it('gets a status when it closes its streams, and has left by then', async () => {
    const streams = [
      open('Registry', 'Register', { instance }),
      subscribe('one'),
      subscribe('two', { answersQuestions: true }),
    ];
    for (const stream of streams) {
      await stream.next();
      stream.end();
      expect(await stream.status()).toMatchObject({ code: 0 });
    }
    expect((await two.apis[1].get(INSTANCE)).status).toBe(404);
    expect(await read(`${APP}/subscribers`)).toMatchObject({
      subscribers: [],
      ended: [{ ending: 'left' }, { ending: 'left' }],
    });
  });

  it('reports its activity, which does not end a drain', async () => {
    const stream = open('Registry', 'Register', { instance: { ...instance, drain: { activity: 'unknown' } } });
    await stream.next();
    await two.apis[1].send('PATCH', `${INSTANCE}/availability`, { status: 'DRAINING' });
    stream.write({ instance: { ...instance, drain: { activity: 'idle' } } });
    const shown = { status: 'DRAINING', drain: { activity: 'idle' } };
    const answer = await stream.next();
    await two.stage.sleep(1000);
    expect([answer.instance, await read(INSTANCE)]).toMatchObject([shown, shown]);
  });

  it('answers preflights', async () => {
    await startFleet();
    const ask = async (workers: number): Promise<Body> =>
      (await two.apis[1].send('POST', `${APP}/preflight`, { changes: changes(workers) })).body;
    expect(await ask(0)).toMatchObject({ rejected: [{ error: 'no workers' }, { error: 'no workers' }] });
    expect(await ask(2)).toMatchObject({ accepted: [{}, {}], unknown: [] });
  });

  it.each([
    [2, { outcome: 'completed' }],
    [13, { outcome: 'rolled-back', reason: expect.stringContaining('failed 50.0 %') }],
    [7, { outcome: 'rolled-back', reason: expect.stringContaining('confirm') }],
  ])('decides a stage by its counts and its soak time, with %d workers', async (workers, expected) => {
    await startFleet();
    const stages = [{ select: { percent: 50 }, soakMs: 5000, gate: 'requests', gateTimeoutMs: 40_000 }];
    await two.apis[0].send('POST', `${APP}/releases`, { changes: changes(workers), rollout: { stages } });
    const status = await two.stage.until(
      'the rollout ends',
      () => read(`${APP}/status`),
      (seen) => 'lastRollout' in seen,
    );
    expect(status.lastRollout).toMatchObject(expected);
  });

  it('needs an incarnation to answer questions, and may say that it has no ability', async () => {
    const nameless = subscribe('one', { answersQuestions: true, incarnation: '' });
    expect(await nameless.failure()).toMatchObject({ code: 3, details: expect.stringContaining('incarnation') });
    const stream = subscribe('one', { answersQuestions: true });
    stream.write({ applied: { revision: (await stream.next()).revision, abilities: {} } });
    stream.end();
    expect(await stream.status()).toMatchObject({ code: 0 });
  });
});
