/** The link on a WebSocket keeps the rules of the long poll, and a process polls wherever a socket does not work. */
import { remoteApi } from '@corral/api';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { withoutUpgrades } from '../support/without-upgrades.js';
import { ApiStage } from './api-stage.js';

const STOCK = '/v1/registry/services/shop-stock/instances';
const FOLLOWS = [{ key: 'stock', kind: 'service', request: { service: 'shop-stock' } }];

let stage: ApiStage;
beforeEach(async () => void (stage = await new ApiStage().start()));
afterEach(() => stage.stop());

const http = (at = 0) => stage.http(stage.platforms[at]!.url, 'colleague');
const addStock = (id: string) => http(1).send('POST', STOCK, { id, address: '127.0.9.2', ttlMs: 300_000 });
const metric = async (name: string, at = 0) =>
  Number(new RegExp(`^corral_platform_${name} (\\d+)`, 'm').exec((await http(at).get('/metrics')).body as string)![1]);

function changeTeamToken(change: (entry: object) => object[]): void {
  const { tokens } = JSON.parse(readFileSync(stage.tokenFile, 'utf8')) as { tokens: object[] };
  writeFileSync(stage.tokenFile, JSON.stringify({ tokens: [...change(tokens[0]!), ...tokens.slice(1)] }));
}

describe('a socket', () => {
  async function open(headers: Record<string, string> = { authorization: 'Bearer team' }) {
    const { url } = stage.platforms[0]!;
    const raw = stage.cluster.connect(url);
    const socket = new WebSocket(`${url}/v1/link`, { headers, createConnection: () => raw });
    const seen = { frames: [] as (number | { events: { revision: string }[] })[], closeCode: 0 };
    socket.on('message', (data: Buffer, isBinary) =>
      seen.frames.push(
        isBinary ? data.readUIntBE(0, 6) : (JSON.parse(data.toString()) as (typeof seen.frames)[number]),
      ),
    );
    socket.on('close', (code) => (seen.closeCode = code)).on('error', () => undefined);
    await stage.wait(once(socket, 'open'));
    const send = (sequence: number, more: object = {}) =>
      socket.send(JSON.stringify({ process: '0123456789abcdef', sequence, follows: FOLLOWS, ...more }));
    const repeat = (sequence: number) => socket.send(Buffer.from([0, 0, 0, 0, 0, sequence]));
    return { raw, repeat, seen, send, socket };
  }

  /** The second message waits, and the third will be a repetition. */
  async function openAtRest() {
    await addStock('a');
    const link = await open();
    link.send(1);
    await stage.sleep(100);
    const { revision } = (link.seen.frames[0] as { events: { revision: string }[] }).events[0]!;
    link.send(2, { follows: [{ ...FOLLOWS[0], revision }] });
    return link;
  }

  it('answers a repetition with its number alone, until there is news', async () => {
    const { repeat, seen } = await openAtRest();
    await stage.sleep(5000);
    repeat(3);
    await stage.sleep(5000);
    repeat(4);
    await addStock('b');
    await stage.sleep(100);
    expect(seen.frames.slice(1)).toMatchObject([{ sequence: 2, events: [] }, 3, { sequence: 4, events: [{}] }]);
    expect([await metric('link_sockets'), await metric('link_socket_repeats_total')]).toEqual([1, 2]);
  });

  it('is refused without a valid token, and for a page of another origin', async () => {
    const authorization = 'Bearer team';
    await expect(open({})).rejects.toThrow('401');
    await expect(open({ authorization: 'Bearer stranger' })).rejects.toThrow('401');
    await expect(open({ authorization, origin: 'http://elsewhere.example' })).rejects.toThrow('403');
    await expect(open({ authorization, host: 'elsewhere.example' })).rejects.toThrow(/4\d\d/);
    await open({ authorization, origin: stage.platforms[0]!.url });
  });

  it('ends when its token is revoked, as soon as a poll that waits beside it', async () => {
    const { seen } = await openAtRest();
    const message = { process: 'fedcba9876543210', sequence: 1 };
    const team = stage.http(stage.platforms[0]!.url, 'team');
    await team.send('POST', '/v1/link', message);
    changeTeamToken(() => []);
    expect((await team.send('POST', '/v1/link', { ...message, sequence: 2 })).status).toBe(401);
    await stage.sleep(10);
    expect([seen.closeCode, seen.frames.length]).toEqual([1008, 1]);
  });

  it('serves no frame after its token has expired', async () => {
    const expires = new Date(stage.platforms[0]!.simulated.host.clock.wallClockMs() + 12_000).toISOString();
    changeTeamToken((entry) => [{ ...entry, expires }]);
    const { repeat, seen } = await openAtRest();
    for (const sequence of [3, 4, 5, 6]) await stage.sleep(5000).then(() => repeat(sequence));
    expect(seen.closeCode).toBe(1008);
    expect(seen.frames.length).toBeLessThanOrEqual(4);
    expect(seen.frames[2]).toBe(3);
  });

  it('is closed for each kind of bad frame, and when it stays silent', async () => {
    type Link = Awaited<ReturnType<typeof open>>;
    const faults: [(link: Link) => unknown, number][] = [
      [({ socket }) => socket.send('{'), 1008],
      [({ repeat }) => repeat(1), 1008],
      [({ send }) => send(1, { waitMs: -1 }), 1008],
      [({ send }) => [send(5), send(5)], 1008],
      [({ send }) => [send(6), send(7, { process: 'fedcba9876543210' })], 1008],
      [({ send, socket }) => [send(8), socket.send(Buffer.alloc(7))], 1008],
      [({ socket }) => socket.send(' '.repeat(20 * 2 ** 20)), 1009],
      [() => stage.sleep(10_000), 1001],
    ];
    const codes = [];
    for (const [commit] of faults) {
      const link = await open();
      await commit(link);
      await stage.sleep(1500);
      codes.push(link.seen.closeCode);
    }
    expect(codes).toEqual(faults.map(([, code]) => code));
    expect(await metric('link_sockets')).toBe(0);
  });

  it('is closed when it asks for more than it reads, and when another takes its link', async () => {
    const metadata = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`key${at}`, 'x'.repeat(200)]));
    await http().send('POST', STOCK, { id: 'a', address: '127.0.9.2', ttlMs: 300_000, metadata });
    const first = await open();
    first.send(1);
    await stage.sleep(100);
    const { raw, send } = await open();
    raw.pause();
    for (let sequence = 2; sequence < 150; sequence += 1) await stage.sleep(5).then(() => send(sequence));
    expect([first.seen.closeCode, await metric('link_sockets')]).toEqual([1001, 0]);
    raw.destroy();
  });

  it('is told to move when its platform stops', async () => {
    const { seen } = await openAtRest();
    await stage.platforms[0]!.simulated.stop();
    await stage.sleep(10);
    expect(seen.closeCode).toBe(1012);
  });

  it('leaves other offers of an upgrade to the ordinary routes', async () => {
    const { url } = stage.platforms[0]!;
    const headers = {
      authorization: 'Bearer team',
      connection: 'Upgrade',
      upgrade: 'h2c',
      'content-type': 'application/json',
    };
    const sent = request(url + STOCK, { method: 'POST', headers, createConnection: () => stage.cluster.connect(url) });
    sent.end(JSON.stringify({ id: 'a', address: '127.0.9.2' }));
    expect((await stage.wait(once(sent, 'response')))[0].statusCode).toBe(201);
  });
});

describe('a process', () => {
  async function start(urls: string[], through = (connection: Duplex) => connection) {
    const { caller } = stage.cluster;
    const createConnection = ({ host, port }: { host: string; port: number }) =>
      through(stage.cluster.connect(`http://${host}:${port}`));
    const client = stage.platformClient({ urls, token: 'team', createConnection });
    const api = remoteApi(client, caller);
    const registration = await stage.wait(api.registry.register({ service: 'shop-cart', address: '127.0.9.1' }));
    const { leaseId } = registration.instance.lease!;
    await stage.sleep(12_000);
    const hasKeptLease = () =>
      (registration as { isRegistered?: boolean }).isRegistered === true &&
      registration.instance.lease!.leaseId === leaseId;
    return { hasKeptLease, close: () => stage.wait(api.close().finally(() => client.close())) };
  }
  const urls = () => stage.platforms.map(({ url }) => url);

  it('repeats its message at rest, and keeps its lease that way', async () => {
    const { close, hasKeptLease } = await start(urls());
    const before = await metric('link_socket_messages_total');
    await stage.sleep(60_000);
    expect([hasKeptLease(), await metric('link_socket_messages_total')]).toEqual([true, before]);
    await close();
  });

  it('polls behind a proxy that refuses upgrades, and asks again once in a minute', async () => {
    const { close, hasKeptLease } = await start(urls(), withoutUpgrades);
    await stage.sleep(100_000);
    const refusals = await metric('http_request_duration_seconds_count{method="GET",route="none",status="405"}');
    expect([hasKeptLease(), await metric('link_sockets'), refusals]).toEqual([true, 0, 2]);
    await close();
  });

  it.each([1, 2])('keeps its lease behind a proxy that upgrades and then drops idle frames: %i URLs', async (count) => {
    let droppedCount = 0;
    const dropRepeats = (connection: Duplex) => {
      const write = connection._write.bind(connection);
      let isDropping = false;
      connection._write = (chunk: Buffer, encoding, done) => {
        if (!isDropping && chunk[0] === 0x82) droppedCount += Number((isDropping = true));
        return isDropping ? done() : write(chunk, encoding, done);
      };
      return connection;
    };
    const { close, hasKeptLease } = await start(urls().slice(0, count), dropRepeats);
    await stage.sleep(190_000);
    expect([hasKeptLease(), droppedCount]).toEqual([true, 2]);
    await close();
  });

  it('replaces its socket within 40 minutes, so that the old worker of a proxy can end', async () => {
    const connections: Duplex[] = [];
    const { close, hasKeptLease } = await start(urls(), (each) => connections[connections.push(each) - 1]!);
    const first = [...connections];
    const { clock } = stage.cluster.caller;
    const nowMs = clock.nowMs.bind(clock);
    jest.spyOn(clock, 'nowMs').mockImplementation(() => nowMs() + 38 * 60_000);
    await stage.sleep(20_000);
    expect([hasKeptLease(), await metric('link_sockets'), first.every((each) => each.destroyed)]).toEqual([
      true,
      1,
      true,
    ]);
    await close();
  });

  it('has a socket again after one poll, if a proxy has refused the dial that followed a lost platform', async () => {
    let refusalsLeft = 0;
    const { close } = await start(urls(), (each) => (refusalsLeft-- > 0 ? withoutUpgrades(each) : each));
    refusalsLeft = 2;
    stage.platforms[0]!.simulated.crash();
    await stage.sleep(15_000);
    expect(await metric('link_sockets', 1)).toBe(1);
    await close();
  });

  it('returns to its own platform after an outage, although another one opens first', async () => {
    const processes = [];
    for (let count = 0; count < 6; count += 1) processes.push(await start(urls()));
    const [own, other] = stage.platforms.map(({ simulated }) => simulated);
    other!.crash();
    own!.crash();
    await stage.sleep(300);
    await other!.start();
    await stage.sleep(700);
    await own!.start();
    await stage.sleep(10_000);
    expect([await metric('link_sockets', 0), await metric('link_sockets', 1)]).toEqual([6, 0]);

    own!.crash();
    other!.crash();
    await stage.sleep(5000);
    await other!.start();
    await stage.sleep(5000);
    expect(await metric('link_sockets', 1)).toBe(6);
    for (const { close } of processes) await close();
  });

  it('moves its socket when the platforms rebalance', async () => {
    await stage.platforms[1]!.simulated.stop();
    const clients = Array.from({ length: 110 }, () => stage.platformClient({ urls: urls(), token: 'team' }));
    const apis = clients.map((client) => remoteApi(client, stage.cluster.caller));
    await stage.wait(
      Promise.all(
        apis.map((api, at) => api.registry.register({ service: 'shop-cart', address: '127.0.9.1', port: at + 1 })),
      ),
    );
    await stage.sleep(11_000);
    expect(await metric('link_sockets')).toBe(110);
    await stage.platforms[1]!.simulated.start();
    await stage.sleep(40_000);
    const [left, moved] = [await metric('link_sockets', 0), await metric('link_sockets', 1)];
    expect([moved > 5, left + moved]).toEqual([true, 110]);
    for (const client of clients) client.close();
  });
});
