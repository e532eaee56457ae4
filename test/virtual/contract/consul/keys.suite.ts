import { afterAll, describe, expect, it } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TwoPlatforms } from '../support/two-platforms.js';
import { CONSUL_ON, ConsulCaller, type ConsulReply } from './consul-caller.js';

const scope = (application: string): string => `/v1/config/namespaces/shop/applications/${application}`;
const yaml = (content: string, profile?: string): object => ({ name: 'main', format: 'yaml', content, profile });

function valuesOf({ text }: ConsulReply): Record<string, string> {
  const entries = JSON.parse(text) as { Key: string; Value: string | null }[];
  return Object.fromEntries(entries.map(({ Key, Value }) => [Key, atob(Value ?? '')]));
}

describe("keys of Consul's API", () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-consul-keys-'));
  writeFileSync(join(directory, 'keys'), `1:${Buffer.alloc(32, 7).toString('base64')}`);
  afterAll(() => rmSync(directory, { recursive: true }));
  const two = new TwoPlatforms({ ...CONSUL_ON, CORRAL_PLATFORM_CONFIG_KEY_FILE: join(directory, 'keys') });
  const [first, second] = [new ConsulCaller(two), new ConsulCaller(two, { platform: 1 })];
  const publish = async (changes: object[], application = 'till', rollout?: object): Promise<void> => {
    // Some documents have a number such as 1.10, whose spelling Consul's clients get.
    const body = { changes, rollout, force: true };
    const { status } = await two.apis[0].send('POST', `${scope(application)}/releases`, body);
    expect(status).toBe(201);
  };

  it('are the values as written, with the defaults, and a layer for each profile', async () => {
    await publish([yaml('log: info\nrate: 0'), yaml('rate: 9\ncurrency: EUR', 'eu')], '_defaults');
    const main = 'rate: 1.10\ndb: {hosts: [a], pool: 4}';
    await publish([yaml(main), yaml('db.pool: 8', 'eu'), { name: 'motd', format: 'text', content: 'hello' }]);
    expect(valuesOf(await first.get('kv/shop/till/?recurse'))).toEqual({
      'shop/till/db/hosts[0]': 'a',
      'shop/till/db/pool': '4',
      'shop/till/log': 'info',
      'shop/till/motd': 'hello',
      'shop/till/rate': '1.10',
    });
    expect(valuesOf(await first.get('kv/shop/till/db.pool'))).toEqual({ 'shop/till/db.pool': '4' });
    expect(valuesOf(await first.get('kv/shop/till,eu/?recurse'))).toEqual({
      'shop/till,eu/currency': 'EUR',
      'shop/till,eu/db/pool': '8',
      'shop/till,eu/rate': '1.10',
    });
    expect((await first.get('kv/shop/till/main?raw')).text).toBe(main);
    expect((await first.get('kv/shop/till,eu.properties?raw')).text).toBe('currency=EUR\ndb.pool=8\nrate=1.10\n');
    expect(await second.json('kv/shop/?keys&separator=/')).toEqual(['shop/till,eu/', 'shop/till/']);
  });

  it('keep their types in a file, and numbers their spelling', async () => {
    await publish([yaml('debug: false\nrate: 1.10\nproxy: null\nzip: "01"\nports: [80, "81"]\nnone: {}')]);
    const { text } = await first.get('kv/shop/till.yml?raw');
    expect(JSON.parse(text)).toEqual({ debug: false, rate: 1.1, proxy: null, zip: '01', ports: [80, '81'], none: {} });
    expect(text).toContain('1.10');
  });

  it('keep secrets from viewers, and namespaces from strangers', async () => {
    two.tokens.add({ name: 'viewer', grants: [{ role: 'viewer', namespace: 'shop' }] });
    two.tokens.add({ name: 'stranger', grants: [{ role: 'admin', namespace: 'other' }] });
    await two.stage.sleep(1000);
    await publish([yaml('password: "{encrypt}hunter2"')]);
    const [viewer, stranger] = ['viewer', 'stranger'].map((token) => new ConsulCaller(two, { token }));
    for (const path of ['shop/till/password', 'shop/till/main', 'shop/till.yml', 'shop/till/?recurse', '?recurse']) {
      expect(Object.values(valuesOf(await first.get(`kv/${path}`))).join()).toContain('hunter2');
      expect(Object.values(valuesOf(await viewer!.get(`kv/${path}`))).join()).toContain('{encrypted}');
      expect((await stranger!.get(`kv/${path}`)).status).toBe(path === '?recurse' ? 404 : 403);
    }
  });

  it("wake each of Spring's contexts at a release, missing ones too", async () => {
    await publish([yaml('a: 1\nb: 1')]);
    const waiting = [];
    for (const context of ['till', 'till,eu', 'application', 'application,eu']) {
      const path = `kv/shop/${context}/?recurse`;
      waiting.push(second.start(`${path}&wait=55s&index=${(await second.get(path)).index}`));
    }
    await two.stage.sleep(1000);
    await publish([yaml('a: 2\nc: 2')]);
    expect(await two.timeOf(Promise.all(waiting))).toBeLessThan(100);
    const replies = await Promise.all(waiting);
    expect(replies.map(({ status }) => status)).toEqual([200, 404, 404, 404]);
    expect(valuesOf(replies[0]!)).toEqual({ 'shop/till/a': '2', 'shop/till/c': '2' });
  });

  it('come from one release while a connection loads its contexts', async () => {
    const socket = two.stage.cluster.connect(`http://${two.platforms[0].address}:8500`);
    const read = async (context: string): Promise<unknown> => {
      socket.write(`GET /v1/kv/shop/${context}.properties?raw&token=team HTTP/1.1\r\nHost: localhost\r\n\r\n`);
      await two.stage.sleep(100);
      // Since Node.js 26, `read` returns one chunk at a time.
      let text = '';
      for (let chunk; (chunk = socket.read() as Buffer | null) !== null;) text += String(chunk);
      return text.trim().split('\n').at(-1);
    };
    await publish([yaml('a: 1'), yaml('b: 1', 'eu')]);
    expect(await read('till')).toBe('a=1');
    await publish([yaml('a: 2'), yaml('b: 2', 'eu')]);
    expect([await read('till,eu'), await read('till'), await read('till,eu')]).toEqual(['b=1', 'a=2', 'b=2']);
  });

  describe('in a rollout', () => {
    /** A program that polls both platforms in turn, and whose check fails while its value is `bad`. Returns the values that it gets. */
    async function startProgram(token: string, ID: string): Promise<string[]> {
      const callers = ([0, 1] as const).map((platform) => new ConsulCaller(two, { token, platform }));
      const values: string[] = [];
      const run = async (): Promise<never> => {
        for (let [turn, index] = [0, 0n]; ; turn++) {
          const caller = callers[turn % 2]!;
          const reply = await caller.start(`kv/shop/till/a?raw&wait=1m&index=${index}`);
          if (reply.index > index && reply.text !== values.at(-1)) values.push(reply.text);
          index = reply.index;
          const report = `agent/check/${values.at(-1) === 'bad' ? 'fail' : 'pass'}/service:${ID}?note=broken`;
          two.stage.clock.setTimeout(() => void caller.start(report, 'PUT'), 3000);
        }
      };
      await callers[0]!.register({ ID, Check: { TTL: '1h' } });
      void run();
      await two.stage.sleep(5000);
      return values;
    }

    it.each([
      ['good', 'applied', /^completed.*delivered/, ['old', 'good'], ['old', 'good']],
      ['bad', 'applied', /canary rejected it.*broken/, ['old', 'bad', 'old'], ['old']],
      ['good', 'confirmed', /no evidence/, ['old', 'good', 'old'], ['old']],
    ])('a %s release meets the gate %s', async (value, gate, outcome, ofCanary, ofOthers) => {
      await publish([yaml('a: old')]);
      const seen = [];
      for (const token of ['team@canary', 'team@other', 'team']) seen.push(await startProgram(token, 'web'));
      const stage = { select: { labels: { node: 'canary' } }, soakMs: 45_000, gate };
      await publish([yaml(`a: ${value}`)], 'till', { stages: [stage] });
      await two.stage.sleep(60_000);
      const { lastRollout } = (await two.apis[0].get(`${scope('till')}/status`)).body;
      expect(`${lastRollout.outcome}: ${lastRollout.reason}`).toMatch(outcome);
      expect(seen).toEqual([ofCanary, ofOthers, ofOthers]);
    });
  });
});
