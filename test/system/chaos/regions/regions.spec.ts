/**
 * The topology of docs/integrations/regions.md, through one cut. The tests are the steps of one story, and run in order.
 * REGIONS_CUT_SECONDS prolongs the cut, and REGIONS_HOME=1 puts all voters into one region.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CallTimeoutError, type Client } from '@corral/client';
import { type ConfigSubscription, FileCopy, publish, subscribe } from '@corral/live-config';
import { LiveConfigService } from '@corral/nest';
import { silentLogger } from '@corral/primitives';
import { Mutex } from '@corral/recipes';
import { type InstancePool, Registry } from '@corral/registry';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startApplication } from '../../e2e/nest/application-context.js';
import { corral } from '../../e2e/platform/command-in-process.js';
import { GrpcApi, type GrpcMessages } from '../../../virtual/contract/support/grpc-client.js';
import { type Body, HttpApi } from '../../../virtual/contract/support/http-api.js';
import { eventually } from '../support/eventually.js';
import { lookUp, prioritiesOf, Sidecar } from './consumers.js';
import { type Region, REGIONS, ThreeRegions } from './three-regions.js';

const WAIT_MS = 90_000;
const CUT_MS = Number(process.env['REGIONS_CUT_SECONDS'] ?? 0) * 1000;
const LAYOUT = process.env['REGIONS_HOME'] === '1' ? 'home' : 'spread';
/** The payload consists of this many random bytes, so compression cannot shrink it. */
const PAYLOAD_BYTES = 100_000;
const SUBSCRIBERS_PER_REGION = 15;
const STEADY = { sessionTimeoutMs: 40_000 };
const APPLICATIONS = '/v1/config/namespaces/shop/applications';
const SERVICES = '/v1/registry/services';

const until = (what: string, condition: () => boolean | Promise<boolean>): Promise<void> =>
  eventually(what, async () => (await condition()) || delay(200, false), WAIT_MS);
const addressOf = (region: Region, host = 1): string => `127.0.${REGIONS.indexOf(region) + 1}.${host}`;
const idsOf = (instances: unknown): string[] => (instances as { id: string }[]).map(({ id }) => id).sort();

describe('three regions, 80 ms of round trip apart', () => {
  const world = new ThreeRegions(LAYOUT);
  const directory = mkdtempSync(join(tmpdir(), 'corral-regions-'));
  const closers: (() => unknown)[] = [];
  const sidecars = new Map<string, Sidecar>();
  /** `island` is the region that is cut off, and it has the leader if the voters are spread. `mainland` keeps the quorum. */
  let [island, mainland]: [Region, Region] = ['ap', 'eu'];
  let publisher: Client;
  let running: { client: Client; config: ConfigSubscription; pool: InstancePool; watch: GrpcMessages };
  let started: { config: ConfigSubscription; pool: InstancePool; nest: LiveConfigService };
  let cutAtMs: number;
  /** The island's instances that were ever missing from a list read on the island. */
  const missed: string[] = [];

  const http = (region: Region): HttpApi => new HttpApi(world.platform(region).url);
  const listed = async (region: Region, service = 'pricing'): Promise<string[]> =>
    idsOf((await http(region).get(`${SERVICES}/${service}/instances`)).body.instances ?? []);
  const ownIds = (): string[] => [`${island}-1`, `${island}-2`, `${island}-leased`];
  const ownAddresses = (): string[] => [1, 2, 3].map((host) => addressOf(island, host));
  const rendered = (name: string): string =>
    existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'utf8') : '';

  function registryIn(region: Region, client: Client): Registry {
    const registry = new Registry(client, { region, logger: silentLogger });
    closers.push(() => registry.close());
    return registry;
  }

  function grpc(name: 'Config' | 'Registry'): GrpcApi {
    const lower = name.toLowerCase();
    const file = `corral/${lower}/v1/${lower}.proto`;
    const api = new GrpcApi(world.platform(island).grpcAddress, file, `corral.${lower}.v1.${name}`);
    closers.push(() => api.close());
    return api;
  }

  function picks(pool: InstancePool, exclude: readonly string[] = []): string[] {
    const picked = Array.from({ length: 30 }, () => pool.pick({ exclude: new Set(exclude) }));
    for (const { done } of picked) done('success');
    return [...new Set(idsOf(picked.map(({ instance }) => instance)))];
  }

  function watchOwnInstances(name: string, pool: InstancePool): void {
    pool.onChange(() => {
      const ids = idsOf(pool.instances);
      missed.push(...ownIds().flatMap((id) => (ids.includes(id) ? [] : [`${name}: ${id}`])));
    });
  }

  function runSidecar(name: string, ...flags: string[]): void {
    const output = ['--config', 'shop/cart', '--template', `${join(directory, 'template')}:${join(directory, name)}`];
    sidecars.set(name, new Sidecar([...output, '--region', island, '--wait', `${WAIT_MS}`, ...flags]));
  }

  beforeAll(async () => {
    await world.start();
    if (LAYOUT === 'spread') island = world.regionOf(await world.ensemble.leader());
    mainland = REGIONS.find((region) => region !== island)!;
    publisher = world.client(mainland, STEADY);
    writeFileSync(
      join(directory, 'template'),
      'vat={{ config.vat }} {% for each in services.pricing %}{{ each.id }} {% endfor %}',
    );
    const scopes = ['cart', 'unread', 'large'].map((name) => publish(publisher, `shop/${name}`, { vat: 19 }));
    const instances = REGIONS.flatMap((region) => {
      // The island's clients keep the default session timeout, so that their sessions expire during the cut.
      const registry = registryIn(region, world.client(region, region === island ? {} : STEADY));
      const register = (service: string, host: number, zone: string): Promise<unknown> =>
        registry.register({ service, id: `${region}-${host}`, address: addressOf(region, host), port: 80, zone });
      return [register('pricing', 1, 'a'), register('pricing', 2, 'b'), register(`only-${region}`, 1, 'a')];
    });
    await Promise.all([...scopes, ...instances]);
    const leased = ['--service', 'pricing', '--id', `${island}-leased`, '--address', addressOf(island, 3)];
    runSidecar('running', '--url', world.platform(island).url, ...leased, '--port', '80', '--check', 'none');
    for (const region of REGIONS) await until('all are listed', async () => (await listed(region)).length === 7);
  });

  afterAll(async () => {
    await Promise.all([...sidecars.values()].map((sidecar) => sidecar.kill()));
    world.mend();
    await Promise.allSettled(closers.map(async (close) => close()));
    await world.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  it.each([1, SUBSCRIBERS_PER_REGION])('sends a release once to each member, for %i subscribers', async (count) => {
    const clients = REGIONS.flatMap((region) => Array.from({ length: count }, () => world.client(region, STEADY)));
    const options = { acknowledge: false, timeoutMs: WAIT_MS };
    const all = await Promise.all(clients.map((client) => subscribe(client, 'shop/large', options)));
    const leader = await world.ensemble.leader();
    const source = world.client(world.regionOf(leader), STEADY);
    const blob = randomBytes(PAYLOAD_BYTES).toString('base64');
    const traffic = await world.trafficOf(async () => {
      await publish(source, 'shop/large', { blob });
      await until('all have the release', () => all.every((each) => each.get('blob') === blob));
      for (const region of REGIONS) {
        const read = async (): Promise<Body> => (await http(region).get(`${APPLICATIONS}/large/effective`)).body;
        await until('the platform has it', async () => (await read()).values.blob === blob);
      }
    });
    const copies = traffic.map(({ received }) => Math.round(received / PAYLOAD_BYTES));
    expect(copies).toEqual(world.ensemble.ids.map((id) => Number(world.regionOf(id) !== world.regionOf(leader))));
    await Promise.all(clients.map((client) => client.close()));
  });

  it('sends callers to their own zone, then their own region, then the others', async () => {
    const pool = registryIn(mainland, publisher).pool('pricing', { strategy: { kind: 'zone-first' }, zone: 'a' });
    await pool.ready();
    const [first, second] = [`${mainland}-1`, `${mainland}-2`];
    expect([picks(pool), picks(pool, [first]), picks(pool, [first, second]).length]).toEqual([[first], [second], 5]);

    const near = [addressOf(mainland, 1), addressOf(mainland, 2)];
    expect(await lookUp(world.dnsPort(mainland), 'pricing')).toEqual({ addresses: near, isStale: false });
    expect((await lookUp(world.dnsPort(mainland), `only-${island}`)).addresses).toEqual([addressOf(island)]);
    const priorities = Object.entries(await prioritiesOf(world.platform(mainland).grpcAddress, 'pricing'));
    expect(priorities.flatMap(([address, priority]) => (priority === 0 ? [address] : []))).toEqual(near);
    expect(priorities).toHaveLength(7);
    await until('the template lists its region', () => rendered('running') === `vat=19 ${ownIds().join(' ')} `);
  });

  it('marks what running processes have as stale when their region is cut off, and goes on elsewhere', async () => {
    const client = world.client(island);
    const localCopy = { store: new FileCopy(join(directory, 'cart.copy')) };
    running = {
      client,
      config: await subscribe(client, 'shop/cart', { localCopy, logger: silentLogger }),
      pool: registryIn(island, client).pool('pricing'),
      watch: grpc('Registry').open('Watch', { service: 'pricing' }),
    };
    await running.pool.ready();
    watchOwnInstances('running', running.pool);
    expect((await running.watch.next()).stale).toBe(false);

    world.cut(island);
    cutAtMs = performance.now();
    await until('the libraries say so', () => running.config.isStale && running.pool.isStale);
    await until('the platform, always ready, has a read-only member', async () => {
      const { body, status } = await http(island).get('/health/ready');
      expect(status).toBe(200);
      return body.ensemble === 'read-only';
    });
    await until('corral run says so', () => sidecars.get('running')!.log.includes('may be stale'));
    await until('the stream says so', async () => (await running.watch.next()).stale === true);
    expect([running.config.get('vat'), picks(running.pool)]).toEqual([19, ownIds()]);
    const publishing = (): Promise<unknown> => publish(publisher, 'shop/cart', { vat: 7 });
    await until('the others have a leader', () => publishing().then(Boolean, () => false));
  });

  async function expectStaleAnswers(): Promise<void> {
    const api = http(island);
    await until('the platform is ready', async () => (await api.get('/health/ready')).body.ensemble === 'read-only');
    const read = async (path: string): Promise<Body> => {
      await until(`${path} is served`, async () => (await api.get(path)).status === 200);
      const { body, headers } = await api.get(path);
      expect([path, headers.get('X-Corral-Stale')]).toEqual([path, 'true']);
      return body;
    };
    expect((await read(`${APPLICATIONS}/unread/effective`)).values).toEqual({ vat: 19 });
    expect((await read(`${APPLICATIONS}/cart/effective?instance=new&acknowledge=true`)).values).toEqual({ vat: 19 });
    expect((await read(SERVICES)).services).toContain(`only-${island}`);
    expect(idsOf((await read(`${SERVICES}/only-${island}/instances`)).instances)).toEqual([`${island}-1`]);
    expect((await read(`${SERVICES}/pricing/instances`)).instances).toHaveLength(7);
    const config = await grpc('Config').call('Get', { namespace: 'shop', application: 'unread' });
    expect(config).toMatchObject({ valuesJson: '{"vat":19}', stale: true });
    expect(await grpc('Registry').call('List', { service: 'pricing' })).toMatchObject({ stale: true });
    expect(await lookUp(world.dnsPort(island), 'pricing')).toEqual({ addresses: ownAddresses(), isStale: true });
    const priorities = await prioritiesOf(world.platform(island).grpcAddress, 'pricing');
    expect(
      Object.keys(priorities)
        .filter((address) => priorities[address] === 0)
        .sort(),
    ).toEqual(ownAddresses());
  }

  it('serves what no process there had asked for, marked as stale', expectStaleAnswers);

  it('lets commands print that with --read-only, and a warning', async () => {
    const flags = ['--url', world.platform(island).url, '--read-only', '--output', 'json'];
    const config = await corral(['config', 'get', 'shop/unread', ...flags]);
    const status = await corral(['service', 'status', `only-${island}`, ...flags]);
    expect([JSON.parse(config.stdout), idsOf(JSON.parse(status.stdout))]).toEqual([{ vat: 19 }, [`${island}-1`]]);
    for (const ran of [config, status])
      expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining('stale') });
  });

  it('warns as well when a command reads instances from the observer', async () => {
    const list = ['service', 'list', '--server', world.connect(island), '--read-only'];
    let ran!: Awaited<ReturnType<typeof corral>>;
    await until('the observer answers', async () => (ran = await corral(list)).code === 0);
    expect([ran.stdout, ran.stderr]).toEqual([expect.stringContaining('pricing'), expect.stringContaining('stale')]);
  });

  it('serves documents as they were published, through the platform and the observer', async () => {
    const get = ['config', 'get', 'shop/unread', 'main', '--read-only', '--output', 'json'];
    for (const target of [
      ['--url', world.platform(island).url],
      ['--server', world.connect(island)],
    ]) {
      let ran!: Awaited<ReturnType<typeof corral>>;
      await until(`${target[0]} answers`, async () => (ran = await corral([...get, ...target])).code === 0);
      expect([JSON.parse((JSON.parse(ran.stdout) as { content: string }).content), ran.stderr]).toEqual([
        { vat: 19 },
        expect.stringContaining('stale'),
      ]);
    }
    // The platform cannot answer 404, because the document may have been published since the cut.
    expect((await http(island).get(`${APPLICATIONS}/unread/documents/other`)).status).toBe(503);
  });

  it('serves the same after its observer and its platform were killed', async () => {
    const observer = world.observerOf(island);
    await Promise.all([world.ensemble.stopMember(observer, 'SIGKILL'), world.platform(island).stop('SIGKILL')]);
    await Promise.all([world.ensemble.startMember(observer), world.startPlatform(island)]);
    await expectStaleAnswers();
  });

  it('starts libraries, NestJS and corral run without a local copy', async () => {
    runSidecar('by-platform', '--url', world.platform(island).url, '--id', 'by-platform');
    runSidecar('by-member', '--server', world.connect(island), '--id', 'by-member');
    const client = world.client(island, { staleReads: true });
    const application = await startApplication({
      connect: world.connect(island),
      staleReads: true,
      config: { namespace: 'shop', application: 'cart', readyTimeoutMs: WAIT_MS },
    });
    closers.push(() => application.close());
    started = {
      config: await subscribe(client, 'shop/cart', { timeoutMs: WAIT_MS }),
      pool: registryIn(island, client).pool('pricing'),
      nest: application.get(LiveConfigService),
    };
    await started.pool.ready({ timeoutMs: WAIT_MS });
    watchOwnInstances('started', started.pool);
    expect([started.config.get('vat'), started.nest.get('vat'), picks(started.pool)]).toEqual([19, 19, ownIds()]);
    expect([started.config.isStale, started.nest.isStale, started.pool.isStale]).toEqual([true, true, true]);
    for (const name of ['by-platform', 'by-member']) {
      await until(`${name} has rendered`, () => rendered(name) === `vat=19 ${ownIds().join(' ')} `);
      await until(`${name} says so`, () => sidecars.get(name)!.log.includes('may be stale'));
    }
  });

  it('grants no lock there, and reports nothing of a read-only member as current', async () => {
    const lock = new Mutex(world.client(island, { staleReads: true }), '/locks/a');
    const [hosted] = await Promise.all([
      http(island).send('POST', '/v1/locks/a/leases', { id: 'me', ttlMs: 10_000 }),
      expect(lock.acquire({ timeoutMs: 2000 })).rejects.toThrow(CallTimeoutError),
    ]);
    expect(hosted.status).toBe(503);
    const reader = world.client(island, { readOnly: true });
    const config = await subscribe(reader, 'shop/cart', { acknowledge: false, timeoutMs: WAIT_MS });
    const pool = registryIn(island, reader).pool('pricing');
    await pool.ready();
    expect([reader.state, config.isStale, pool.isStale]).toEqual(['read-only', true, true]);
  });

  it('catches up after its sessions and leases have expired, and never lacks its own instances', async () => {
    await until('the others have dropped the island', async () => (await listed(mainland)).length === 4);
    await delay(Math.max(0, cutAtMs + CUT_MS - performance.now()));
    const heartbeat = await http(island).send('PUT', `${SERVICES}/pricing/instances/${island}-leased/heartbeat`);
    expect([heartbeat.status, heartbeat.headers.get('Retry-After')]).toEqual([503, '1']);
    const watch = grpc('Registry').open('Watch', { service: 'pricing' });
    await watch.next();
    const removals = (async () => {
      for (;;) {
        const removed = ((await watch.next()).delta?.removed ?? []) as string[];
        missed.push(...removed.map((id) => `platform: ${id}`));
      }
    })();
    removals.catch(() => undefined);

    // The client reconnects before it receives the release that it missed.
    const marks: boolean[] = [];
    running.client.onState((state) => {
      if (state === 'connected') marks.push(running.config.isStale);
    });

    world.mend();
    await until('the others list the island again', async () => {
      const { addresses } = await lookUp(world.dnsPort(island), `only-${island}`);
      if (addresses.length === 0) missed.push('DNS');
      return (await listed(mainland)).length === 7;
    });
    for (const { config, pool } of [running, started]) {
      await until('the libraries are current', () => !config.isStale && !pool.isStale && config.get('vat') === 7);
      await until('none is only preserved', () => pool.instances.every(({ preserved }) => preserved !== true));
    }
    await until('NestJS is current', () => !started.nest.isStale && started.nest.get('vat') === 7);
    for (const [name, sidecar] of sidecars) {
      await until(`${name} has the release`, () => rendered(name) === `vat=7 ${ownIds().join(' ')} `);
      await until(`${name} says so`, () => sidecar.log.includes('current again'));
    }
    await until('all have acknowledged', async () => {
      const { subscribers } = (await http(mainland).get(`${APPLICATIONS}/cart/subscribers`)).body;
      return (subscribers as Body[]).filter(({ release }) => release >= 2).length === sidecars.size + 3;
    });
    const { body, headers } = await http(island).get(`${APPLICATIONS}/cart/effective`);
    expect([body.values, headers.get('X-Corral-Stale')]).toEqual([{ vat: 7 }, null]);
    expect([missed, marks[0]]).toEqual([[], true]);
  });
});
