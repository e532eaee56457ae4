/** Subscribers in other languages: a release waits for them, and names those that lag or refuse it. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type GrpcApi, problemIn } from '../support/grpc-client.js';
import type { Answer, HttpApi } from '../support/http-api.js';
import { type VirtualPlatform, VirtualStage } from '../support/virtual-stage.js';

const scope = (application: string): string => `/v1/config/namespaces/shop/applications/${application}`;

describe('acknowledgements over HTTP and gRPC', () => {
  let stage: VirtualStage;
  let host: VirtualPlatform;
  let api: HttpApi;
  let other: HttpApi;
  let grpc: GrpcApi;

  beforeAll(async () => {
    stage = new VirtualStage();
    const platforms = await Promise.all([stage.startPlatform(), stage.startPlatform()]);
    [host] = platforms;
    [api, other] = [stage.http(platforms[0].url), stage.http(platforms[1].url)];
    grpc = stage.grpc(host.grpcAddress, 'corral/config/v1/config.proto', 'corral.config.v1.Config');
  });

  afterAll(async () => {
    grpc?.close();
    await stage?.stop();
  });

  const publish = (application: string, x: number, timeoutMs = 30_000): Promise<Answer> =>
    other.send('POST', `${scope(application)}/releases`, {
      changes: [{ name: 'a', format: 'yaml', content: `x: ${x}` }],
      wait: { share: 1, timeoutMs },
    });
  const acknowledge = (at: HttpApi, application: string, body: object): Promise<Answer> =>
    at.send('POST', `${scope(application)}/subscribers/php-1/acknowledgement`, body);
  const subscribers = async (application: string): Promise<unknown[]> =>
    (await other.get(`${scope(application)}/subscribers`)).body.subscribers as unknown[];

  it('counts a watcher, who says at any platform what came of a release', async () => {
    const query = 'acknowledge=true&instance=php-1&profiles=eu&labels=zone:eu';
    const events = await api.events(`${scope('watched')}/watch?${query}`);
    await events.next();
    const lagging = await publish('watched', 1, 1);
    expect(lagging.body.acknowledgement).toMatchObject({ subscribers: 1, reached: false, lagging: ['php-1'] });
    const first = await events.next();
    const applied = publish('watched', 2);
    const second = await events.next();
    const body = { profiles: ['eu'], revision: second?.id };
    expect((await acknowledge(other, 'watched', body)).status).toBe(204);
    expect((await applied).body.acknowledgement).toMatchObject({ acknowledged: 1, reached: true });
    const refused = publish('watched', 3);
    const third = await events.next();
    await acknowledge(api, 'watched', { ...body, revision: third?.id, error: 'x must be at most 2' });
    expect((await refused).body.acknowledgement).toMatchObject({
      reached: false,
      failed: [{ instanceId: 'php-1', error: 'x must be at most 2' }],
    });
    expect(await subscribers('watched')).toMatchObject([{ release: 2, labels: { zone: 'eu' }, lags: true }]);
    events.close();
    await stage.until(
      'no subscriber is waited for',
      () => subscribers('watched'),
      (seen) => seen.length === 0,
    );
    expect(first?.data.values).toEqual({ x: 1 });
  });

  it.each([
    ['in fields', 'fields', { error: 'later', needsRestart: true, waitingKeys: ['x'] }],
    ['only in its text, as one of 0.6.0 does', 'prose', { error: 'needs a restart to apply x' }],
    ['with a list that is null', 'unset', { error: 'later', needsRestart: true, waitingKeys: null }],
  ])('shows that a watcher waits for a restart, if it says so %s', async (_how, application, said) => {
    await publish(application, 1);
    const events = await api.events(`${scope(application)}/watch?acknowledge=true&instance=php-1`);
    expect((await acknowledge(api, application, { revision: (await events.next())?.id, ...said })).status).toBe(204);
    const waiting = application === 'unset' ? {} : { waitingKeys: ['x'] };
    const failed = { release: 1, defaultsRelease: 0, error: said.error, needsRestart: true, ...waiting };
    // The list is read where the report was written, because the member of the other platform may lag.
    const { body } = await api.get(`${scope(application)}/subscribers`);
    expect(body.subscribers).toEqual([expect.objectContaining({ failed })]);
    events.close();
  });

  it('sends a watcher again what it has seen and not acknowledged', async () => {
    const path = `${scope('again')}/watch?acknowledge=true&instance=php-1`;
    await publish('again', 1);
    const events = await api.events(path);
    const seen = await events.next();
    const resume = { 'Last-Event-ID': seen?.id ?? '' };
    // The other platform takes the subscriber over while the first still has its stream.
    const elsewhere = await other.events(path, resume);
    expect((await elsewhere.next())?.id).toBe(seen?.id);
    await acknowledge(api, 'again', { revision: seen?.id });
    const acknowledged = await api.events(path, resume);
    await publish('again', 2, 1);
    expect((await acknowledged.next())?.data.values).toEqual({ x: 2 });
    for (const stream of [events, elsewhere, acknowledged]) stream.close();
  });

  it('counts who polls, for a while after each poll', async () => {
    const path = `${scope('polled')}/effective?acknowledge=true&instance=php-1`;
    const index = (await api.get(path)).headers.get('X-Corral-Index') ?? '';
    const poll = api.get(`${path}&index=${index}&wait=30s`);
    const published = publish('polled', 1);
    const revision = (await poll).headers.get('X-Corral-Index');
    await acknowledge(api, 'polled', { revision });
    expect((await published).body.acknowledgement).toMatchObject({ acknowledged: 1, reached: true });
  });

  it('counts who has a gRPC stream open', async () => {
    const stream = grpc.duplex('Subscribe');
    const target = { namespace: 'shop', application: 'streamed', instance: 'rs-1' };
    stream.write({ target });
    expect(await stream.next()).toMatchObject({ revision: '0.0' });
    const applied = publish('streamed', 1);
    const { revision } = await stream.next();
    stream.write({ applied: { revision } });
    expect((await applied).body.acknowledgement).toMatchObject({ acknowledged: 1, reached: true });
    const refused = publish('streamed', 2);
    stream.write({ applied: { revision: (await stream.next()).revision, error: 'no' } });
    expect((await refused).body.acknowledgement).toMatchObject({ failed: [{ instanceId: 'rs-1', error: 'no' }] });
    const delivered = publish('streamed', 3);
    stream.write({ applied: { revision: (await stream.next()).revision, unconfirmed: true } });
    expect((await delivered).body.acknowledgement).toMatchObject({ acknowledged: 1, delivered: 1 });
    stream.end();
    await stage.until(
      'it is gone',
      () => subscribers('streamed'),
      (seen) => seen.length === 0,
    );
  });

  it('starts new subscribers on what the others run, if they have all rejected the current release', async () => {
    const target = { namespace: 'shop', application: 'rejected' };
    const at = (route: string, instance: string): string =>
      `${scope('rejected')}/${route}?acknowledge=true&instance=${instance}`;
    const answer = (instance: string, body: object): Promise<Answer> =>
      other.send('POST', `${scope('rejected')}/subscribers/${instance}/acknowledgement`, body);
    await publish('rejected', 1);
    const running = await other.events(at('watch', 'running'));
    await answer('running', { revision: (await running.next())?.id });
    await publish('rejected', 2, 1);
    await answer('running', { revision: (await running.next())?.id, error: 'cannot connect' });
    const current = () => api.get(`${scope('rejected')}/effective`);
    await stage.until('the platform has it', current, ({ body }) => body.release === 2);

    expect((await api.get(at('effective', 'poller'))).body.values).toEqual({ x: 1 });
    const watcher = await api.events(at('watch', 'watcher'));
    const [fresh, resumed] = [grpc.duplex('Subscribe'), grpc.duplex('Subscribe')];
    fresh.write({ target: { ...target, instance: 'fresh' } });
    resumed.write({ target: { ...target, instance: 'resumed' }, revision: '2.0' });
    const first = [(await watcher.next())?.id, (await fresh.next()).revision, (await resumed.next()).revision];
    expect(first).toEqual(['1.0', '1.0', '2.0']);

    // With a configuration to keep, they can try the release like any other change.
    for (const instance of ['poller', 'watcher']) await answer(instance, { revision: '1.0' });
    fresh.write({ applied: { revision: '1.0' } });
    expect([(await watcher.next())?.id, (await fresh.next()).revision]).toEqual(['2.0', '2.0']);
    expect((await api.get(`${at('effective', 'poller')}&index=1.0`)).body.release).toBe(2);
    await answer('watcher', { revision: '2.0' });
    expect((await other.get(at('effective', 'late'))).body.release).toBe(2);
    for (const stream of [running, watcher]) stream.close();
    for (const stream of [fresh, resumed]) stream.end();
  });

  it('says what is wrong with an acknowledgement', async () => {
    expect(await acknowledge(api, 'watched', { revision: '1.0' })).toMatchObject({ status: 404 });
    expect(await acknowledge(api, 'watched', { revision: 'latest' })).toMatchObject({
      status: 400,
      body: { errors: [{ field: 'revision', message: 'must be a revision as it was read, such as 12.3' }] },
    });
    expect(await acknowledge(api, 'watched', { revision: '99.0' })).toMatchObject({
      status: 400,
      body: { detail: expect.stringContaining('the newest is') },
    });
    expect(await api.get(`${scope('watched')}/watch?acknowledge=true`)).toMatchObject({
      status: 400,
      body: { errors: [{ field: 'query.instance' }] },
    });
    const stream = grpc.duplex('Subscribe');
    stream.write({ target: { namespace: 'shop', application: 'streamed' } });
    expect(problemIn(await stream.failure())).toMatchObject({ errors: [{ field: 'target.instance' }] });
  });

  it('does not wait for subscribers of a platform that has died', async () => {
    const events = await api.events(`${scope('orphaned')}/watch?acknowledge=true&instance=php-1`);
    await events.next();
    expect(await subscribers('orphaned')).toHaveLength(1);
    await host.stop('SIGKILL');
    await stage.until(
      'its session is over',
      () => subscribers('orphaned'),
      (seen) => seen.length === 0,
    );
  });
});
