import { describe, expect, it } from '@jest/globals';
import { ConsulCaller } from './consul-caller.js';
import { KeyStage, yaml } from './key-stage.js';

describe("writes to keys of Consul's API", () => {
  const { config, entries, first, publish, remove, second, set, transact, two, values } = new KeyStage();
  const root = new ConsulCaller(two, { token: 'root' });
  const releaseOf = async (application: string): Promise<number> =>
    Number((await config(`${application}/status`)).lastRelease);
  const contentOf = async (document: string): Promise<string> =>
    String((await config(`till/documents/${document}`)).content);
  const refusal = (status: number, words: string) => ({ status, text: expect.stringContaining(words) });
  const setPolicy = async (policy: object): Promise<void> =>
    expect((await two.as('root').send('PUT', '/v1/config/namespaces/shop/policy', policy)).status).toBe(200);

  it('may be YAML that only the parser of their client reads as meant', async () => {
    for (const text of ['a: 1', 'version: 1.0\ndebug: off']) {
      await set('shop/spelling.yml', text);
      expect(await values('shop/spelling', root)).toEqual({ 'shop/spelling.yml': text });
    }
  });

  it('come back byte for byte, under their own names', async () => {
    const keys = {
      foo: 'no namespace',
      '_odd/name': 'no valid namespace',
      'shop/': '',
      'shop/rate': '1.10',
      'shop/application/region': 'eu',
      'shop/till.yml': '# as written\ndebug: off\n',
      'shop/till,eu.yml': 'not: [valid',
      'shop/till/': '',
      'shop/till/db': 'also a prefix',
      'shop/till/db/host': ' a\\b\r\n\0 ',
      'shop/till/log.level': 'dot',
      'shop/till/log/level': 'slash',
      'shop/till/store.jks': '\xff\xfe\x00\x80',
      'shop/till/marked': '{encrypt}text',
      'shop/till/token': '{aes-gcm:1}AAAA',
      'shop/till/__proto__': 'x',
      'shop/till/consul-keys': 'x',
      'shop/till/empty': '',
    };
    const operations = Object.entries(keys).map(([key, value]) => ['set', key, Buffer.from(value, 'latin1')] as const);
    expect((await transact(operations, root)).status).toBe(200);
    expect(await values('', root)).toEqual(keys);
    for (const [key, value] of Object.entries(keys))
      expect(await entries(key, root)).toMatchObject([{ Key: key, Value: btoa(value) || null }]);
    for (const key of ['shop/till/region', 'shop/till/db.host', 'shop/till/main', 'shop/till.properties'])
      expect([key, await entries(key)]).toEqual([key, []]);
    await set('shop/till/db?flags=18446744073709551615', 'also a prefix');
    expect((await second.get('kv/shop/till/db')).text).toContain('"Flags":18446744073709551615,');
    await remove('?recurse', root);
    expect(await values('', root)).toEqual({});
    expect((await config('till/documents')).documents).toEqual([]);
  });

  it("are releases that Corral's own clients read, change and roll back", async () => {
    await set('shop/application/region', 'eu');
    await set('shop/till/db/host', 'db-1');
    await set('shop/till/db/host', 'db-1');
    await set('shop/till/data', 'debug: false');
    expect((await config('till/effective')).values).toEqual({ region: 'eu', db: { host: 'db-1' }, debug: false });
    expect((await config('till/releases')).releases).toMatchObject([
      { release: 2, author: 'team', comment: `set "shop/till/data" through Consul's API` },
      { release: 1 },
    ]);
    await set('shop/till/data', 'debug: [typo');
    expect((await config('till/effective')).values.debug).toBe(false);
    expect((await values('shop/till/'))['shop/till/data']).toBe('debug: [typo');
    await publish([{ name: 'properties', format: 'properties', content: 'db.host=db-2' }, yaml('debug: true')]);
    expect(await values('shop/till/')).toEqual({ 'shop/till/db/host': 'db-2', 'shop/till/data': 'debug: true' });
    await config('till/releases/1/rollback', {});
    expect(await values('shop/till/')).toEqual({ 'shop/till/db/host': 'db-1' });
  });

  it('lose nothing when two platforms write one application at once, and let one cas win', async () => {
    const callerOf = (index: number): ConsulCaller => (index % 2 === 0 ? first : second);
    const all = (path: (index: number) => string) =>
      two.stage.wait(
        Promise.all(
          Array.from(
            { length: 20 },
            async (_, index) => (await callerOf(index).start(path(index), 'PUT', `${index}!`)).text,
          ),
        ),
      );
    expect(new Set(await all((index) => `kv/shop/till/k${index}`))).toEqual(new Set(['true']));
    expect(await entries('shop/till/?recurse')).toHaveLength(20);
    const [{ ModifyIndex } = { ModifyIndex: 0 }] = await entries('shop/till/k3');
    const answers = await all(() => `kv/shop/till/k3?cas=${ModifyIndex}&flags=1`);
    expect(answers.filter((text) => text === 'true')).toHaveLength(1);
    expect((await second.get('kv/shop/till/k3?raw')).text).toBe(`${answers.indexOf('true')}!`);
  });

  it('are read at once on a platform that lags', async () => {
    await set('shop/till/a', 'old');
    expect(await values('shop/till/a')).toEqual({ 'shop/till/a': 'old' });
    two.platforms[1].freeze();
    await set('shop/till/a', 'new');
    const reading = second.start('kv/shop/till/a?raw');
    two.platforms[1].resume();
    expect((await two.stage.wait(reading)).text).toBe('new');
  });

  it('change several applications together, or none', async () => {
    await publish([], 'cart', { schemas: { '*': { properties: { size: { pattern: '^\\d+$' } } } } });
    const change = (size: string, ...more: (readonly [string, string])[]) =>
      transact([['set', 'shop/till/a', size], ['set', 'shop/rate', size], ['set', 'shop/cart/size', size], ...more]);
    expect(await change('big')).toMatchObject(refusal(422, '/size: must match pattern'));
    expect(await change('1', ['get', 'shop/other/missing'])).toMatchObject(refusal(409, '"OpIndex":3'));
    expect(await change('1', ['set', 'shop/application/region'])).toMatchObject(refusal(400, 'shop/cart has a schema'));
    expect(await values('shop')).toEqual({});
    const { Results } = JSON.parse((await change('1', ['check-not-exists', 'shop/other/missing'])).text);
    const [{ ModifyIndex } = { ModifyIndex: 0 }, ...others] = await entries('shop/?recurse');
    const written = { ModifyIndex, CreateIndex: ModifyIndex };
    expect([others, Results]).toMatchObject([[written, written], Array(3).fill({ KV: written })]);
    expect((await remove('shop/?recurse')).text).toBe('true');
    expect([await values('shop'), await releaseOf('till'), await releaseOf('cart')]).toEqual([{}, 2, 3]);
  });

  it('require the writer role on the namespace of every key', async () => {
    two.tokens.add({ name: 'reader', grants: [{ role: 'reader', namespace: 'shop' }] });
    await two.stage.sleep(1000);
    const reader = new ConsulCaller(two, { token: 'reader' });
    await set('shop/till/a', '1');
    await set('shopping/till/a', '1', root);
    expect((await first.get('kv/foo')).status).toBe(404);
    await set('foo', '1', root);
    expect(await first.get('kv/foo')).toMatchObject(refusal(403, 'namespace "consul"'));
    expect(await first.put('kv/foo', '2')).toMatchObject(refusal(403, 'writer on namespace "consul"'));
    for (const prefix of ['shop', '']) {
      const reply = await remove(`${prefix}?recurse`);
      expect(reply).toMatchObject(refusal(403, 'writer on every namespace that has keys with this prefix'));
      expect(reply.text).not.toContain('shopping');
    }
    expect(await reader.put('kv/shop/till/a', '2')).toMatchObject(refusal(403, 'writer'));
    expect(await transact([['get', 'shopping/till/a']])).toMatchObject(refusal(403, 'shopping'));
    expect(JSON.parse((await transact([['get-tree', 's']], reader)).text).Results).toMatchObject([
      { KV: { Key: 'shop/till/a' } },
    ]);
    expect(Object.keys(await values('', root))).toEqual(['foo', 'shop/till/a', 'shopping/till/a']);
  });

  it('cannot list a key of another namespace through an edited table', async () => {
    const content = JSON.stringify({ consulKeys: 1, hidden: [], keys: [{ key: 'bank/safe/code', text: 'forged' }] });
    const changes = [{ name: 'consul-keys', format: 'text', content }];
    await two.as('root').send('POST', '/v1/config/namespaces/consul/applications/root-keys/releases', { changes });
    expect(await values('', root)).toEqual({});
  });

  it('name the policy or the rollout that stops them', async () => {
    await set('shop/till/a', '1');
    const stages = [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' }];
    await publish([yaml('b: 1')], 'till', { rollout: { stages } });
    expect(await first.put('kv/shop/till/a', '2')).toMatchObject(refusal(409, 'release 2 is being rolled out'));
    expect(JSON.parse((await transact([['set', 'shop/till/a', '2']])).text).Errors[0].What).toContain(
      'promote or abort',
    );
    await config('till/rollout/abort', { reason: 'test' });
    await setPolicy({ requireApproval: true });
    expect(
      await transact([
        ['set', 'shop/till/a'],
        ['set', 'shop/cart/a'],
      ]),
    ).toMatchObject(refusal(403, 'requires approval'));
    const proposed = await first.put('kv/shop/till/a', '2');
    expect(proposed).toMatchObject(refusal(409, 'corral config approve shop'));
    const approve = (token: string) =>
      two.as(token).send('POST', `/v1/config/namespaces/shop/approvals/${proposed.text.split(' ').at(-1)}/approve`, {});
    expect([(await approve('team')).status, await values('shop/till/')]).toEqual([403, { 'shop/till/a': '1' }]);
    await approve('root');
    expect(await values('shop/till/')).toEqual({ 'shop/till/a': '2' });
  });

  it('do not get around a schema', async () => {
    await set('shop/till.yml', 'port: 80');
    await publish([], 'till', { schemas: { main: { required: ['port'], properties: { port: { type: 'integer' } } } } });
    expect(await first.put('kv/shop/till.yml', 'port: http')).toMatchObject(
      refusal(422, 'main at /port: must be integer'),
    );
    expect(await first.put('kv/shop/till.yml', 'port: [')).toMatchObject(refusal(400, 'the schema main of shop/till'));
    expect(await first.put('kv/shop/till.yaml', 'port: http')).toMatchObject(refusal(400, 'the schema main'));
    expect(await remove('shop/till.yml')).toMatchObject(refusal(422, 'port'));
  });

  it('edit the document that supplies a key, and keep its types and comments', async () => {
    await publish([yaml('retries: 1\nzones: [a]')], '_defaults');
    const json = { name: 'more', format: 'json', content: '{"x": {"y": 1.10, "z": true}}' };
    await publish([yaml('# till\ndb: {pool: 4} # small\nname: till\nhosts: [a, b]\nold: 1\n'), json]);
    for (const [key, value] of Object.entries({ 'db/pool': '8', name: '007', retries: '3', 'hosts[1]': 'off' }))
      await set(`shop/till/${key}`, value);
    for (const key of ['old', 'x/z']) await remove(`shop/till/${key}`);
    expect(await contentOf('main')).toMatch(/^# till\n.*# small\n/);
    expect((await config('till/effective')).values).toEqual({
      db: { pool: 8 },
      name: '007',
      retries: 3,
      hosts: ['a', 'off'],
      zones: ['a'],
      x: { y: 1.1 },
    });
    expect(await remove('shop/till/hosts[0]')).toMatchObject(refusal(400, 'without changing other values'));
    expect(await remove('shop/till/zones[0]')).toMatchObject(refusal(400, "inherited from the namespace's defaults"));
    expect(await first.put('kv/shop/till/main', 'a: [')).toMatchObject({ status: 422 });
    await set('shop/application/retries', '5');
    await remove('shop/till/?recurse');
    expect(await values('shop/')).toEqual({
      'shop/application/retries': '5',
      'shop/till/retries': '5',
      'shop/till/zones[0]': 'a',
    });
  });

  it('keep a secret encrypted, and from viewers', async () => {
    two.tokens.add({ name: 'viewer', grants: [{ role: 'viewer', namespace: 'shop' }] });
    await two.stage.sleep(1000);
    await set('shop/till/token', 'plain');
    await publish([
      { name: 'properties', format: 'properties', content: 'token={encrypt}t0' },
      yaml('pin: "{encrypt}p0"'),
    ]);
    await set('shop/till/token', 'new token');
    await set('shop/till/pin', 'new pin');
    expect(await values('shop/till/')).toEqual({ 'shop/till/pin': 'new pin', 'shop/till/token': 'new token' });
    for (const name of ['main', 'properties', 'consul-keys']) expect(await contentOf(name)).not.toContain('new ');
    const viewer = new ConsulCaller(two, { token: 'viewer' });
    expect(Object.values(await values('shop/till/', viewer))).toEqual(['{encrypted}', '{encrypted}']);
    expect((await transact([['get', 'shop/till/pin']], viewer)).text).toContain(btoa('{encrypted}'));
    expect(await transact([['set', 'shop/till/token', Buffer.of(255)]])).toMatchObject(refusal(400, 'is encrypted'));
    for (const key of ['shop/till/main', 'shop/till.yml'])
      expect(await first.put(`kv/${key}`, 'pin: new pin!')).toMatchObject(
        refusal(400, 'would replace the encrypted values'),
      );
  });

  it('refuse bad input and sessions', async () => {
    expect(await first.put('kv/shop/till/a', 'x'.repeat(512 * 1024 + 1))).toMatchObject({ status: 413 });
    expect(await first.put('kv/shop/till/a?flags=18446744073709551616')).toMatchObject(refusal(400, 'flags'));
    expect(await transact([['set', 'shop/till/a', '', { Value: '*' }]])).toMatchObject(refusal(400, 'base64'));
    expect(await transact([['lock', 'shop/till/a']])).toMatchObject(refusal(501, 'corral lock'));
    expect(await first.put('txn', [{ Node: { Verb: 'set' } }])).toMatchObject({ status: 501 });
    expect(await releaseOf('till')).toBe(0);
  });
});
