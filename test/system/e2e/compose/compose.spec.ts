/** What docker-compose.yml describes, as processes: the same commands, the same configuration, on the ports of this machine. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { HttpsApi } from '../https-api.js';
import { describeWith, needsRoot } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import { ComposeProject, variablesOf } from './compose-project.js';

const APP = '/v1/config/namespaces/shop/applications/pricing';
const START_MS_MAX = 120_000;

/** What the storefront answers, as far as it matters here. */
interface Page {
  readonly pricing?: { readonly discountPercent?: number };
}

describeWith('docker-compose.yml', [needsRoot], () => {
  let project: ComposeProject;
  let coordinators: string[];
  let platforms: string[];

  const untilHealthy = (name: string, own?: number) =>
    until(
      `${name} is healthy: ${project.output}`,
      () => project.health(name, own),
      ({ code }) => code === 0,
      START_MS_MAX,
    );
  const toItsEnd = async (name: string): Promise<unknown> => (await project.start(name).ended()).code;
  const api = (name: string): HttpsApi => {
    const token = variablesOf(project.configuration('operator', 'env'))['CORRAL_TOKEN'];
    const ca = project.configuration('operator', 'ca.pem');
    return new HttpsApi(`https://127.0.0.1:${project.port(name, '8181')}`, { ca, token });
  };
  const publish = (name: string, percent: number) =>
    api(name).send('POST', `${APP}/releases`, {
      changes: [{ name: 'discount', format: 'yaml', content: `discount: { percent: ${percent} }` }],
    });

  beforeAll(async () => {
    project = await ComposeProject.open();
    const names = [...project.services.keys()];
    coordinators = names.filter((name) => name.startsWith('coordinator'));
    platforms = names.filter((name) => name.startsWith('platform'));
    expect(await toItsEnd('init')).toBe(0);
    for (const name of [...coordinators, ...platforms]) project.start(name);
    await Promise.all(coordinators.map((name) => untilHealthy(name)));
    expect([await toItsEnd('operator'), project.output]).toEqual([0, expect.anything()]);
  }, 2 * START_MS_MAX);

  afterAll(() => project.close());

  it('publishes ports on loopback only, and has a health check for each service that goes on running', () => {
    const services = [...project.services];
    const ports = services.flatMap(([, { ports: published = [] }]) => published);
    expect(ports.filter((port) => !port.startsWith('127.0.0.1:'))).toEqual([]);
    const unchecked = services.flatMap(([name, { healthcheck }]) => (healthcheck === undefined ? [name] : []));
    expect(unchecked).toEqual(['init', 'operator']);
  });

  it('makes no new certificates when it is started again', async () => {
    const before = project.configuration('operator', 'env');
    expect(await toItsEnd('init')).toBe(0);
    expect(await toItsEnd('operator')).toBe(0);
    expect(project.configuration('operator', 'env')).toBe(before);
  });

  it('comes up healthy: what one platform publishes the other shows', async () => {
    await Promise.all(platforms.map((name) => untilHealthy(name)));
    expect((await publish('platform-1', 10)).status).toBe(201);
    const { body } = await until(
      'the member of the other platform has the release',
      () => api('platform-2').get(`${APP}/effective`),
      (answer) => answer.body.release > 0,
    );
    expect(body.values).toEqual({ discount: { percent: 10 } });
  });

  it('issues a token for a service of its own, and tells a client without TLS what is wrong', async () => {
    const issued = await project.run('operator', ['token', 'issue', 'billing', 'writer:services=billing']);
    expect(issued).toMatchObject({ code: 0 });
    const answer = await fetch(`http://127.0.0.1:${project.port('platform-1', '8181')}/`);
    expect([answer.status, await answer.text()]).toEqual([400, expect.stringContaining('use https://')]);
  });

  it('takes backups, and keeps running', async () => {
    const backups = project.start('backups');
    await backups.untilOutput(/\.backup: .*; checked/, START_MS_MAX);
    await untilHealthy('backups');
    expect(backups.child.exitCode).toBeNull();
    await project.kill('backups');
  });

  it('has the demo among its services, which sells at the published discount', async () => {
    project.start('demo');
    const { body } = await until(
      `the storefront is registered: ${project.output}`,
      () => api('platform-2').get('/v1/registry/services/storefront/instances'),
      (answer) => answer.body.instances?.length === 1,
      START_MS_MAX,
    );
    const { port } = body.instances[0] as { port: number };
    await untilHealthy('demo', port);
    await until(
      `catalog and pricing serve the storefront: ${project.output}`,
      async () => (await (await fetch(`http://127.0.0.1:${port}/products`)).json()) as Page,
      ({ pricing }) => pricing?.discountPercent === 10,
      START_MS_MAX,
    );
  });

  it('is closed: to clients without a certificate, to callers without a token, and to services beyond their own', async () => {
    const stranger = await project.run('demo', ['ls', '/'], { CORRAL_CERT_FILE: '' });
    expect(stranger).toMatchObject({ code: 1, text: expect.stringContaining('wants a certificate of the client') });
    const { base, caller } = api('platform-1');
    expect((await new HttpsApi(base, { ca: caller.ca }).get('/v1/registry/services')).status).toBe(401);
    const denied = { code: 1, text: expect.stringContaining('not permitted') as unknown };
    const paths = ['/corral/config/shop/pricing/x', '/services/checkout/1'];
    const attempts = paths.map((path) => project.run('demo', ['create', path, '{}', '--parents']));
    expect(await Promise.all(attempts)).toMatchObject([denied, denied]);
    expect(await project.run('operator', ['create', '/corral/config/shop/x', 'x'])).toMatchObject({ code: 0 });
  });

  it('goes on without any one of its coordinators', async () => {
    await project.kill('coordinator-2');
    await until(
      'a write goes through',
      () => publish('platform-2', 20),
      ({ status }) => status === 201,
    );
    await until(
      'both platforms agree',
      () => api('platform-1').get(`${APP}/effective`),
      ({ body }) => body.values.discount.percent === 20,
    );
  });

  it('is told to be ill where it is: a coordinator without a quorum, one that is gone, a platform without both', async () => {
    await project.kill('coordinator-3');
    const ill = (name: string, why: RegExp) =>
      until(
        `${name} is ill`,
        () => project.health(name),
        ({ code, text }) => code === 1 && why.test(text),
      );
    await Promise.all([
      ill('coordinator-1', /not ready: the member is/),
      ill('coordinator-2', /silent \(ECONNREFUSED\)/),
      ill('platform-1', /not ready: the ensemble is not reached/),
    ]);
  });
});
