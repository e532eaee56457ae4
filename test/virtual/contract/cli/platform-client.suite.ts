/** The timeouts and retries of `PlatformClient`. */
import { beforeEach, expect, it } from '@jest/globals';
import { PlatformClient, PlatformUnreachableError, UnknownOutcomeError } from '@corral/platform-client';
import type { CliStage } from './cli-stage.js';

const INSTANCES = '/v1/registry/services/{service}/instances';

export function platformClientSuite(stage: CliStage): void {
  let client: PlatformClient;
  let service: string;
  /** The client takes the next token from this list for each attempt, and keeps using the last one. */
  let tokens: string[];

  beforeEach(() => {
    const host = stage.newHost();
    service = stage.newName();
    tokens = ['secret-of-ada'];
    client = new PlatformClient({
      urls: stage.platforms.map(({ url }) => url),
      token: () => (tokens.length > 1 ? tokens.shift()! : tokens[0]!),
      timers: host.clock,
      random: host.random,
      createConnection: ({ host: address, port }) => stage.cluster.network.connect(host, { address, port }),
    });
  });

  const read = () => client.request('get', '/v1/registry/services', {});
  const write = () => client.request('post', INSTANCES, { path: { service }, body: { address: '127.0.0.1', port: 1 } });

  /** Resolves with the time that the call takes, and its error if it fails. */
  async function timed(call: () => Promise<unknown>): Promise<[number, unknown?]> {
    const startedMs = stage.nowMs;
    const errors = await stage.result(
      call().then(
        () => [] as const,
        (error: unknown) => [error] as const,
      ),
    );
    return [Math.round(stage.nowMs - startedMs), ...errors];
  }

  it('repeats a read at the next platform after 20 s of silence, and stays there', async () => {
    await timed(read);
    stage.platforms[0]!.freeze();
    expect([await timed(read), await timed(read)]).toEqual([[20_000], [0]]);
  });

  it('repeats a rejected write once, if the token has been replaced', async () => {
    tokens = ['revoked', 'secret-of-ada'];
    expect(await timed(write)).toEqual([0]);
    tokens = ['revoked', 'revoked-too', 'secret-of-ada'];
    expect(await timed(write)).toEqual([0, expect.objectContaining({ kind: 'unauthenticated' })]);
  });

  it('resumes a stream with the current token', async () => {
    const events = client.events('/v1/registry/services/{service}/watch', { path: { service } });
    await stage.result(events.next());
    tokens = ['revoked'];
    stage.cluster.network.silence(stage.platforms[0]!.host);
    const failure = events.next().catch((error: unknown) => error);
    await stage.pass(70_000);
    expect(await stage.result(failure)).toMatchObject({ kind: 'unauthenticated' });
  });

  it('moves a stream off a hanging platform behind a load balancer as soon as a request there times out', async () => {
    const host = stage.newHost();
    let target = new URL(stage.platforms[0]!.url);
    client = new PlatformClient({
      urls: ['http://corral:8181'],
      token: 'secret-of-ada',
      timers: host.clock,
      random: host.random,
      createConnection: () =>
        stage.cluster.network.connect(host, { address: target.hostname, port: Number(target.port) }),
    });
    let openings = 0;
    const onOpen = () => void (openings += 1);
    const events = client.events('/v1/registry/services/{service}/watch', { path: { service }, onOpen });
    await stage.result(events.next());
    const next = events.next();
    // Two reads at once leave an idle connection beside the one that the next read takes.
    await timed(() => Promise.all([read(), read()]));
    stage.platforms[0]!.freeze();
    target = new URL(stage.platforms[1]!.url);
    await timed(() => client.request('get', '/v1/registry/services', { timeoutMs: 1000 }));
    await stage.pass(1000);
    expect(openings).toBe(2);
    await timed(write);
    expect((await stage.result(next)).done).toBe(false);
    client.close();
  });

  it('gets a stream past a hanging platform that a load balancer still uses, and then leaves it alone', async () => {
    const host = stage.newHost();
    const [frozen, healthy] = stage.platforms.map(({ url }) => new URL(url)) as [URL, URL];
    const targets = [healthy, frozen, frozen, healthy, frozen];
    client = new PlatformClient({
      urls: ['http://corral:8181'],
      token: 'secret-of-ada',
      timers: host.clock,
      random: host.random,
      createConnection: () => {
        const { hostname, port } = targets.shift() ?? healthy;
        return stage.cluster.network.connect(host, { address: hostname, port: Number(port) });
      },
    });
    let openings = 0;
    const onOpen = () => void (openings += 1);
    const events = client.events('/v1/registry/services/{service}/watch', { path: { service }, onOpen });
    await stage.result(events.next());
    void events.next().catch(() => undefined);
    stage.platforms[0]!.freeze();
    for (const _ of [1, 2]) {
      await timed(() => client.request('get', '/v1/registry/services', { timeoutMs: 1000 }));
      await stage.pass(4000);
      expect(openings).toBe(2);
    }
    expect(targets).toEqual([]);
    client.close();
  });

  it('ends a running watch when it is closed, and can open another afterwards', async () => {
    const watch = () => client.events('/v1/registry/services/{service}/watch', { path: { service } });
    const events = watch();
    await stage.result(events.next());
    const next = events.next();
    client.close();
    await stage.pass(1000);
    await timed(write);
    expect((await stage.result(next)).done).toBe(true);
    expect((await stage.result(watch().next())).done).toBe(false);
    client.close();
  });

  it('does not repeat a write whose answer is missing', async () => {
    stage.platforms[0]!.freeze();
    expect(await timed(write)).toEqual([20_000, expect.any(UnknownOutcomeError)]);
  });

  it('sends a write elsewhere if it gets no connection within 5 s', async () => {
    stage.cluster.network.silence(stage.platforms[0]!.host);
    expect(await timed(write)).toEqual([5000]);
    stage.cluster.network.silence(stage.platforms[1]!.host);
    expect(await timed(write)).toEqual([10_000, expect.any(PlatformUnreachableError)]);
  });

  it('keeps a quiet stream open, and resumes it elsewhere after 35 s of silence', async () => {
    const seen: string[] = [];
    void (async () => {
      for await (const { event } of client.events('/v1/registry/services/{service}/watch', { path: { service } })) {
        seen.push(event);
      }
    })();
    await stage.pass(70_000);
    stage.cluster.network.silence(stage.platforms[0]!.host);
    await stage.run('platform', `service register ${service} 127.0.0.1:1 --static`);
    // The last comment has arrived 20 s before the silence began.
    await stage.pass(10_000);
    expect(seen).toHaveLength(1);
    await stage.until('the change arrives', () => seen.length === 2, 10_000);
  });
}
