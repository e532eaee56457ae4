/** The sample services of docs/integrations/protocol.md, as two replicas of one service. */
import { beforeAll, expect, it } from '@jest/globals';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DEFAULT_PORT_RANGE, takeFreePorts, TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { TeamCluster } from './team-cluster.js';
import { needsClientTools, needsProgram, PYTHON, run } from './tools.js';

const SERVICES = join(repositoryRoot(), 'docs/integrations/services');
const wait = { share: 1, timeoutMs: 60_000 };
const both = <T>(each: T): T[] => [each, each];

describeWith('the sample services', [needsCorral, needsClientTools, needsProgram('go'), needsProgram('nginx')], () => {
  const cluster = new TeamCluster();
  let services: TestProcess[];
  let ports: readonly number[];
  const greetings = (): Promise<unknown[]> =>
    Promise.all(ports.map(async (port) => (await fetch(`http://127.0.0.1:${port}/greeting`)).json()));
  const untilBoth = (wanted: string) =>
    until(
      `both are ${wanted}`,
      () => cluster.instances('greeter'),
      (all) => all.filter(({ status }) => status === wanted).length === 2,
    );

  beforeAll(async () => {
    const program = join(cluster.folder, 'greeter');
    // With the flags of the mesh's tools, Go reuses the standard library that it has compiled for those.
    await run(['go', 'build', '-buildvcs=false', '-gcflags=all=-N -l', '-o', program], {
      cwd: join(SERVICES, 'go'),
      environment: { CGO_ENABLED: '0' },
    });
    const [closed, ...own] = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
    ports = own;
    const variables = { CORRAL_URL: `http://127.0.0.1:${closed},${cluster.url}`, CORRAL_TOKEN: 'team' };
    services = [[program], [PYTHON, '-B', join(SERVICES, 'python/main.py')]].map(
      ([command, ...args], at) =>
        new TestProcess(command!, args, { environment: { ...variables, PORT: `${ports[at]}` } }),
    );
    await untilBoth('UP');
  });

  it('apply a release, and reject a bad one', async () => {
    const greeting = `grüß\u2028dich ${'!'.repeat(70_000)}`;
    expect((await cluster.publish('greeter', greeting, { wait })).acknowledgement).toMatchObject({ acknowledged: 2 });
    await cluster.publish('greeter', '', { force: true });
    await until(
      'both reject it',
      () => cluster.config('greeter/releases/2/acknowledgement'),
      ({ failed }) => failed.length === 2,
    );
    expect(await greetings()).toEqual(both({ greeting }));
  });

  it('serve through an outage, and follow releases after it', async () => {
    const before = await greetings();
    await cluster.server.kill();
    expect(await greetings()).toEqual(before);
    await cluster.start();
    expect((await cluster.publish('greeter', 'back', { wait })).acknowledgement).toMatchObject({ acknowledged: 2 });
    expect(await greetings()).toEqual(both({ greeting: 'back' }));
  });

  it('register again after they have lost their leases, and stay for longer than any time to live', async () => {
    for (const { id } of await cluster.instances('greeter'))
      expect((await cluster.api.send('DELETE', `/v1/registry/services/greeter/instances/${id}`)).status).toBe(204);
    const registered = await untilBoth('UP');
    await delay(45_000);
    expect(await cluster.instances('greeter')).toEqual(registered);
    expect(await cluster.config('greeter/subscribers')).toMatchObject({ subscribers: both({}), ended: [] });
  });

  it('pass the stage of a rollout', async () => {
    await cluster.publish('greeter', 'staged', {
      rollout: { stages: [{ select: { percent: 100 }, soakMs: 1000, gate: 'applied' }] },
    });
    const status = await until(
      'the rollout ends',
      () => cluster.config('greeter/status'),
      (seen) => 'lastRollout' in seen,
    );
    expect(status.lastRollout).toMatchObject({ outcome: 'completed' });
  });

  it('answer while they drain, and then leave', async () => {
    const before = await greetings();
    const stopped = Promise.all(services.map((service) => service.stop()));
    await untilBoth('DRAINING');
    expect(await greetings()).toEqual(before);
    await stopped;
    expect(await cluster.instances('greeter')).toEqual([]);
    expect(await cluster.config('greeter/subscribers')).toMatchObject({
      subscribers: [],
      ended: both({ ending: 'left' }),
    });
  });
});
