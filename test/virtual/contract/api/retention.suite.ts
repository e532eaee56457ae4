/** What has ended goes away. A year passes as jumps of all wall clocks, each followed by the time for one round of every cleanup. */
import { Failover, FailoverGroup } from '@corral/failover';
import { describe, expect, it } from '@jest/globals';
import { silentLogger } from '@corral/primitives';
import { TwoPlatforms } from '../support/two-platforms.js';

const DAY_MS = 86_400_000;
const ROUND_MS = 610_000;

describe('a cluster without an operator', () => {
  const two = new TwoPlatforms({ CORRAL_PLATFORM_EVENTS_ENABLED: 'false' });
  const send = async (method: string, path: string, body?: object) => {
    const answer = await two.as('root').send(method, path, body);
    expect(answer.status < 300 ? 'ok' : answer.body).toBe('ok');
  };
  const application = (namespace: string) => `/v1/config/namespaces/${namespace}/applications/web`;
  const release = (namespace: string) =>
    send('POST', `${application(namespace)}/releases`, {
      changes: [{ name: 'main', format: 'yaml', content: 'a: 1' }],
    });

  async function passDays(days: number) {
    const { cluster } = two.stage;
    cluster.ensemble.timers.wallClockStepMs += days * DAY_MS;
    for (const { host } of two.platforms) host.wallClockOffsetMs += days * DAY_MS;
    await two.stage.sleep(ROUND_MS);
  }

  async function paths(path = '/'): Promise<string[]> {
    const names = await two.stage.wait(two.stage.client.children(path));
    const found = [path];
    for (const name of names) found.push(...(await paths(`${path === '/' ? '' : path}/${name}`)));
    return found;
  }

  async function runGroup(group: string, ending: 'crash' | 'leave') {
    const { cluster, wait } = { cluster: two.stage.cluster, wait: two.stage.wait.bind(two.stage) };
    const host = cluster.host();
    const client = cluster.client({}, host);
    const candidate = new FailoverGroup(client, group, { id: 'a', logger: silentLogger });
    const run = candidate.run(() => (ending === 'crash' ? new Promise(() => undefined) : undefined));
    if (ending === 'leave') return wait(run.then(() => client.close()));
    run.catch(() => undefined);
    await two.stage.sleep(5000);
    cluster.crash(host);
  }

  /** A preview environment has a configuration, a service whose instance vanishes, a job and a failover group. */
  async function runPreview(name: string) {
    const { client } = two.stage;
    await release(name);
    await send('DELETE', application(name));
    await two.stage.wait(client.create(`/corral/registry/records/${name}/vanished/a`, '{}', { createParents: true }));
    await two.stage.wait(client.ensurePath(`/corral/registry/departures/${name}`));
    await two.stage.wait(
      client.create(`/corral/config/${name}-unreleased/web/endings/a`, '{}', { createParents: true }),
    );
    await runGroup(name, 'leave');
  }

  it('keeps nothing of the preview environments of a year, and all that is in use', async () => {
    const { client } = two.stage;
    await release('shop');
    await runGroup('unfenced', 'crash');
    await two.stage.wait(client.create('/corral/jobs/yearly', '1', { createParents: true }));
    for (let month = 0; month < 12; month += 1) {
      await runPreview(`preview-${month}`);
      await passDays(31);
    }
    expect(await paths('/corral/jobs')).toContain('/corral/jobs/yearly');
    await passDays(31);
    expect((await paths()).filter((path) => /preview|yearly/.test(path))).toEqual([]);
    expect((await two.apis[1].get(`${application('shop')}/effective`)).body.values).toEqual({ a: 1 });
    expect(await two.stage.wait(new Failover(client).groups())).toEqual(['unfenced']);
    await release('preview-0');
    const again = (await two.as('root', 1).get(`${application('preview-0')}/effective`)).body;
    expect(again.values).toEqual({ a: 1 });
    // A watcher may still resume from the numbers of the deleted application.
    expect(again.release).toBeGreaterThan(2);
  });

  it('deletes nothing by the clocks of platforms that the members do not confirm', async () => {
    const { client } = two.stage;
    await release('shop');
    await send('DELETE', application('shop'));
    await two.stage.wait(client.create('/corral/jobs/yearly', '1', { createParents: true }));
    for (const { host } of two.platforms) host.wallClockOffsetMs += 500 * DAY_MS;
    await two.stage.sleep(2 * ROUND_MS);
    for (const { host } of two.platforms) host.wallClockOffsetMs -= 500 * DAY_MS;
    expect(await paths('/corral/jobs')).toContain('/corral/jobs/yearly');
    await send('POST', `${application('shop')}/releases/1/rollback`, {});
    expect((await two.apis[0].get(`${application('shop')}/effective`)).body.values).toEqual({ a: 1 });
  });

  it('can bring a removed application back for 30 days', async () => {
    await release('shop');
    await passDays(100);
    await send('DELETE', application('shop'));
    await passDays(29);
    await send('POST', `${application('shop')}/releases/1/rollback`, {});
    expect((await two.apis[0].get(`${application('shop')}/effective`)).body.values).toEqual({ a: 1 });
  });
});
