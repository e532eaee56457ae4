/** Today's platform uses what a platform of a release has stored about the fleet, after a restart of everything. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type RunningServer, startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import type { BuiltRelease } from '../build-release.js';
import { isSince } from '../releases.js';
import type { Origin } from './origin.js';

const LEASED = { address: '127.0.0.1', port: 80, ttlMs: 600_000 };
/** This instance's lease expires during the test, so that only the operator's own record can still say that it is drained. */
const OVERRIDDEN = { ...LEASED, id: 'a', incarnation: 'first', ttlMs: 5000 };
const CHECKS = ['export', 'import'].map((name) => ({ name, kind: 'ttl', ttlMs: 600_000 }));
const CONSUL_SERVICE = {
  ID: 'shop-1',
  Name: 'shop',
  Address: '127.0.0.1',
  Port: 81,
  Tags: ['eu'],
  Meta: { track: 'stable' },
};

interface EventPage {
  readonly events: readonly { readonly kind: string; readonly subject: { readonly name: string } }[];
  readonly cursor: string;
  readonly isRecording: boolean;
}

export function fleetDataSuite(origin: Origin): void {
  const { beside } = origin;
  /** Whether the release stores readiness, hosts' addresses, approved stops and keys that Consul's clients write. */
  const storesStops = isSince(origin.release, 'd1a46699');
  describe("with a fleet, and then today's server and platform on its files", () => {
    let directory: string;
    let server: RunningServer | undefined;
    let platform: PlatformProcess | undefined;
    let oldTimeline: EventPage;
    let oldEvacuations: unknown;

    async function request(url: string, method: string, body?: object, headers = {}): Promise<unknown> {
      const response = await fetch(url, {
        method,
        headers: { ...headers, ...(body && { 'content-type': 'application/json' }) },
        ...(body && { body: JSON.stringify(body) }),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${text}`);
      return text === '' ? undefined : JSON.parse(text);
    }

    const send = (method: string, path: string, body?: object): Promise<unknown> =>
      request(`${platform!.url}/v1/${path}`, method, body);
    const sendAsNode = (node: string, method: string, path: string, body?: object): Promise<unknown> =>
      request(`http://${platform!.consulAddress}/v1/${path}`, method, body, { 'x-corral-node': node });
    const register = (service: string, instance: object): Promise<unknown> =>
      send('POST', `registry/services/${service}/instances`, instance);
    const report = (check: string, body: object): Promise<unknown> =>
      send('PUT', `registry/services/reports/instances/a/checks/${check}`, body);
    const readTimeline = async (query = ''): Promise<EventPage> => (await send('GET', `events${query}`)) as EventPage;
    const hasEvent = ({ events }: EventPage, kind: string, name: string): boolean =>
      events.some((event) => event.kind === kind && event.subject.name === name);

    const untilMatches = (what: string, read: () => Promise<unknown>, expected: object): Promise<void> =>
      until(
        `${what} matches ${JSON.stringify(expected)}`,
        async () => expect({ seen: await read() }).toMatchObject({ seen: expected }),
        () => true,
      );
    const untilListed = (service: string, instances: readonly object[]): Promise<void> =>
      untilMatches(service, () => send('GET', `registry/services/${service}/instances`), { instances });

    async function start(mainFile?: string): Promise<void> {
      server = await startCorral({ directory, ...(mainFile !== undefined && { mainFile }) });
      platform = await PlatformProcess.start({
        mainFile,
        commandLine: ['platform', '--server', `127.0.0.1:${server.clientPort}`],
        environment: { ...ANY_PORTS, CORRAL_PLATFORM_CONSUL_ENABLED: 'true', CORRAL_PLATFORM_CONSUL_PORT: '0' },
      });
      await until('the timeline is recording', readTimeline, ({ isRecording }) => isRecording);
    }

    async function stop(signal: NodeJS.Signals): Promise<void> {
      await platform?.stop(signal);
      await server?.stop(signal);
    }

    async function store({ mainFile }: BuiltRelease) {
      await start(mainFile);

      await register('pricing', OVERRIDDEN);
      await send('PATCH', 'registry/services/pricing/instances/a/availability', { status: 'DRAINING', weight: 0.5 });

      await register('reports', { ...LEASED, id: 'a', checks: CHECKS });
      await report('export', { health: 'warning', reason: 'the disk is nearly full' });
      await report('import', { health: 'passing' });
      await untilListed('reports', [{ checkResults: [{ health: 'warning' }, { health: 'passing' }] }]);

      await sendAsNode('node-1', 'PUT', 'agent/service/register', { ...CONSUL_SERVICE, Check: { TTL: '10m' } });
      await sendAsNode('node-1', 'PUT', 'agent/check/pass/service:shop-1');
      await untilListed('shop', [{ health: 'passing' }]);

      if (storesStops) {
        await register('slow', { ...LEASED, id: 'a', incarnation: 'first', status: 'DOWN' });
        await send('PATCH', 'registry/services/slow/instances/a/availability', { status: 'DRAINING' });
        await register('pair', {
          ...LEASED,
          id: 'pair-1',
          address: '127.0.0.8',
          host: 'web-8',
          hostAddresses: ['127.0.8.8'],
        });
        await register('pair', { ...LEASED, id: 'pair-2', address: '127.0.0.9', host: 'web-9' });
        expect(await send('POST', 'stops/pair-1', { reserveMs: 600_000 })).toMatchObject({ mayStop: true });
        await sendAsNode('node-1', 'PUT', 'kv/config/shop/limits?flags=7', { rate: 5 });
      }

      // The host has an address of its own, because an evacuation also covers the servers at the addresses of its instances.
      await register('web', { ...LEASED, id: 'a', address: '127.0.0.7', host: 'web-7' });
      // Release 0.3.0 refuses without `force`, because the other instances name no host.
      await send('PUT', 'evacuations/web-7', { minHealthy: 0, ...(storesStops && { force: true }) });
      const timeline = await until('the evacuation is complete', readTimeline, (page) =>
        hasEvent(page, 'evacuation.completed', 'web-7'),
      );
      const evacuations = await send('GET', 'evacuations');

      await stop('SIGTERM');
      return { timeline, evacuations };
    }

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      ({ evacuations: oldEvacuations, timeline: oldTimeline } = await origin.fill('fleet', directory, store));
      await start();
    });

    afterAll(async () => {
      await stop('SIGKILL');
      rmSync(directory, { recursive: true });
    });

    it('keeps its timeline, and continues it from a cursor that it gave out', async () => {
      expect(hasEvent(oldTimeline, 'instance.registered', 'pricing')).toBe(true);
      expect((await readTimeline()).events.slice(0, oldTimeline.events.length)).toMatchObject([...oldTimeline.events]);
      await register('later', { ...LEASED, id: 'a' });
      const next = await until(
        'the new instance has an event',
        () => readTimeline(`?cursor=${encodeURIComponent(oldTimeline.cursor)}`),
        (page) => hasEvent(page, 'instance.registered', 'later'),
      );
      expect(hasEvent(next, 'instance.registered', 'pricing')).toBe(false);
    });

    it("keeps an operator's drain and weight when the same process registers again, but not for its successor", async () => {
      await untilListed('pricing', []);
      await register('pricing', { ...OVERRIDDEN, ...LEASED });
      await untilListed('pricing', [{ status: 'DRAINING', weight: 0.5 }]);
      await register('pricing', { ...OVERRIDDEN, ...LEASED, incarnation: 'second' });
      await untilListed('pricing', [{ incarnation: 'second', status: 'UP' }]);
    });

    it('keeps its named checks and their results', async () => {
      const checkResults = [
        { name: 'export', health: 'warning', reason: 'the disk is nearly full' },
        { name: 'import', health: 'passing' },
      ];
      await untilListed('reports', [{ checks: CHECKS, checkResults, health: 'warning' }]);
      await report('export', { health: 'passing' });
      await untilListed('reports', [{ health: 'passing' }]);
    });

    it("keeps a registration from Consul's API, whose node can still report for it and remove it", async () => {
      const { Name, ...rest } = CONSUL_SERVICE;
      const entry = { Node: { Node: 'node-1' }, Service: { Service: Name, ...rest } };
      const passing = (): Promise<unknown> => sendAsNode('node-2', 'GET', 'health/service/shop?passing');
      await untilMatches("Consul's view", passing, [entry]);
      await sendAsNode('node-1', 'PUT', 'agent/check/fail/service:shop-1');
      await untilListed('shop', [{ health: 'failing' }]);
      await sendAsNode('node-1', 'PUT', 'agent/service/deregister/shop-1');
      await untilListed('shop', []);
    });

    if (beside !== undefined) {
      it("shares Consul's registrations with a platform of that release, which keeps the fields that it does not know", async () => {
        const earlier = await PlatformProcess.start({
          mainFile: beside().mainFile,
          commandLine: ['platform', '--server', `127.0.0.1:${server!.clientPort}`],
          environment: { ...ANY_PORTS, CORRAL_PLATFORM_CONSUL_ENABLED: 'true', CORRAL_PLATFORM_CONSUL_PORT: '0' },
        });
        try {
          const askEarlier = (method: string, path: string): Promise<unknown> =>
            request(`http://${earlier.consulAddress}/v1/${path}`, method, undefined, { 'x-corral-node': 'node-1' });
          const Weights = { Passing: 5, Warning: 2 };
          const TaggedAddresses = { wan: { Address: '127.0.9.9', Port: 443 } };
          const service = { ...CONSUL_SERVICE, Weights, TaggedAddresses, Check: { TTL: '10m' } };
          await sendAsNode('node-1', 'PUT', 'agent/service/register', service);
          await askEarlier('PUT', 'agent/check/pass/service:shop-1');
          for (const isEnabled of [true, false])
            await askEarlier('PUT', `agent/service/maintenance/shop-1?enable=${isEnabled}`);
          const path = 'health/service/shop?passing';
          await untilMatches('the earlier view', () => askEarlier('GET', path), [{ Service: { Weights } }]);
          await untilMatches("today's view", () => sendAsNode('node-2', 'GET', path), [
            { Service: { Weights, TaggedAddresses } },
          ]);
          await askEarlier('PUT', 'agent/service/deregister/shop-1');
          await untilListed('shop', []);
        } finally {
          await earlier.stop();
        }
      });
    }

    if (storesStops) {
      it("keeps a process's readiness apart from an operator's drain", async () => {
        await untilListed('slow', [{ status: 'DRAINING', ownStatus: 'DOWN' }]);
        await send('PATCH', 'registry/services/slow/instances/a/availability', { status: 'UP' });
        await untilListed('slow', [{ status: 'DOWN' }]);
      });

      it('keeps its approved stop, so the only peer may not stop too', async () => {
        expect(await send('POST', 'stops/pair-2', { reserveMs: 0 })).toMatchObject({ mayStop: false, isKnown: true });
      });

      it('finds a host by an address that its instance has reported', async () => {
        const plan = await send('PUT', 'evacuations/127.0.8.8', { dryRun: true });
        expect(JSON.stringify(plan)).toContain('pair-1');
      });

      it("keeps a key that one of Consul's clients has written", async () => {
        const stored = await sendAsNode('node-1', 'GET', 'kv/config/shop/limits');
        expect(stored).toMatchObject([{ Flags: 7, Value: btoa('{"rate":5}') }]);
      });
    }

    it('keeps its host evacuated until the evacuation is undone', async () => {
      expect(oldEvacuations).toMatchObject({ evacuations: [{ host: 'web-7' }] });
      expect({ seen: await send('GET', 'evacuations') }).toMatchObject({ seen: oldEvacuations });
      await register('web', { ...LEASED, id: 'b', address: '127.0.0.7', port: 81, host: 'web-7' });
      await untilListed('web', [{ status: 'DRAINING' }, { status: 'DRAINING' }]);
      await send('DELETE', 'evacuations/web-7');
      await untilListed('web', [{ status: 'UP' }, { status: 'UP' }]);
    });
  });
}
