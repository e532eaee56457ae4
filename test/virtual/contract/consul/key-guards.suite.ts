import { describe, expect, it } from '@jest/globals';
import { Replicas } from '../config/replicas.js';
import { ConsulCaller } from './consul-caller.js';
import { KeyStage, yaml } from './key-stage.js';

describe("writes to keys of Consul's API keep", () => {
  const { config, entries, first, publish, remove, set, transact, two, values } = new KeyStage({ isShared: true });
  const own = (key: string): string => `${two.namespace}/${key}`;
  const refusal = (status: number, words: string) => ({ status, text: expect.stringContaining(words) });
  const effective = async (): Promise<unknown> => (await config('till/effective')).values;
  const properties = (content: string) => ({ name: 'properties', format: 'properties', content });
  const addViewer = async (): Promise<ConsulCaller> => {
    two.tokens.add({ name: 'viewer', grants: [{ role: 'viewer', namespace: two.namespace }] });
    await two.stage.sleep(1000);
    return new ConsulCaller(two, { token: 'viewer' });
  };
  const SCHEMA = {
    $defs: { count: { type: 'integer' } },
    properties: {
      port: { type: 'integer' },
      debug: { type: 'boolean' },
      name: { type: 'string' },
      db: { type: 'object', properties: { pool: { $ref: '#/$defs/count' } } },
      weights: { type: 'array', items: { type: 'number' } },
    },
  };

  it.each([
    ['the defaults', '_defaults', yaml('pin: "{encrypt}s3cret"')],
    ['another document', 'till', yaml('pin: "{encrypt}s3cret"', 'more')],
    ['defaults that are encrypted as a whole', '_defaults', { ...yaml('pin: s3cret'), encrypted: true }],
    ['a document that is encrypted as a whole', 'till', { ...yaml('pin: s3cret', 'more'), encrypted: true }],
  ])('a secret of %s out of a file that is written back', async (_name, application, secret) => {
    const viewer = await addViewer();
    await publish([secret], application);
    await publish([yaml('workers: 4'), { ...yaml('workers: 5'), profile: 'eu' }]);
    for (const key of [`kv/${two.namespace}/till.yml`, `kv/${two.namespace}/till.properties`]) {
      const { text } = await first.get(`${key}?raw`);
      expect(text).toContain('s3cret');
      expect(await first.put(key, text.replace('4', '8'))).toMatchObject(refusal(400, 'encrypted values'));
      expect((await viewer.get(`${key}?raw`)).text).not.toContain('s3cret');
    }
    await set(own('till,eu.yml'), 'workers: 6');
  });

  it.each([
    ['a new value', 'till', 'till/pin', 'second', 'second'],
    ['a value that overrides the defaults', '_defaults', 'till/pin', 'second', 'second'],
    ['a value that looks like a mark', 'till', 'till/pin', '{unencrypted}x', '{unencrypted}x'],
    ['the mask', 'till', 'till/pin', '{encrypted}', 'first'],
    ['the mask of an inherited key', '_defaults', 'till/pin', '{encrypted}', 'first'],
  ])('a key secret if they write %s', async (_what, application, key, value, expected) => {
    await publish([yaml('name: till', 'more')]);
    await publish([yaml('pin: "{encrypt}first"')], application);
    await set(own(key), value);
    const masked = (await config('till/effective?secrets=masked')).values as unknown;
    expect([masked, await effective()]).toMatchObject([{ pin: '{encrypted}' }, { pin: expected }]);
  });

  it.each([
    ['till/pin', 'second'],
    ['till.yml', 'pin: second'],
  ])("a key of the defaults' keys secret if the new key %s overrides it", async (key, value) => {
    await set(own('application/pin'), 'plain');
    await publish([properties('pin={encrypt}first')], '_defaults');
    await set(own(key), value);
    expect(JSON.stringify(await config('till/effective?secrets=masked'))).not.toContain('second');
    expect(await effective()).toEqual({ pin: 'second' });
  });

  it('a required strategy, and wait for its rollout', async () => {
    const fleet = new Replicas(two, 'remote');
    await fleet.publish(1);
    const replicas = [await fleet.start('a'), await fleet.start('b')];
    await two
      .as('root')
      .send('PUT', `${fleet.namespacePath}/policy`, { requiredStrategy: 'canary', requireApproval: false });
    await first.put(`kv/${two.namespace}/cart/limit`, '2');
    expect((await first.put(`kv/${two.namespace}/cart/limit`, '3')).status).toBe(409);
    await two.stage.sleep(2000);
    expect(replicas.map(({ seen }) => seen.at(-1)).sort()).toEqual([1, 2]);
    fleet.crashAll();
  });

  it('the encryption of a key that is deleted and written again', async () => {
    const viewer = await addViewer();
    await set(own('till/token'), 'plain');
    await publish([properties('token={encrypt}t0'), yaml('pin: "{encrypt}p0"\nname: till')]);
    const before = await values(own('till/'));
    await remove(own('till/?recurse'));
    expect(await values(own('till/'))).toEqual({});
    for (const [key, value] of Object.entries(before)) await set(key, value);
    expect(await values(own('till/'))).toEqual(before);
    expect(Object.values(await values(own('till/'), viewer))).toEqual(['till', '{encrypted}', '{encrypted}']);
  });

  it('an unmarked password from viewers, and give it back byte for byte', async () => {
    const viewer = await addViewer();
    for (const password of ['tea-4-two', 'tea-4-three']) {
      const written = {
        [own('till/db/password')]: password,
        [own('till/db/host')]: 'db',
        [own('cart/data')]: `# the cart\ndb:\n  password: ${password}\n`,
      };
      for (const [key, value] of Object.entries(written)) await set(key, value);
      expect(await values(own(''))).toMatchObject(written);
      const seen = await values(own(''), viewer);
      expect([seen[own('till/db/host')], JSON.stringify(seen).includes('tea-4')]).toEqual(['db', false]);
    }
  });

  it('away from a rollout, even if they leave the stable release as it is', async () => {
    await set(own('till/mode'), 'old');
    const stages = [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' }];
    await publish([properties('mode=bad\nnew.key=1')], 'till', { rollout: { stages } });
    const running = refusal(409, 'release 2 is being rolled out');
    expect(await first.put(`kv/${two.namespace}/till/mode`, 'old')).toMatchObject(running);
    expect(await remove(own('till/new/key'))).toMatchObject(running);
    expect(await remove(own('till/new/?recurse'))).toMatchObject(running);
    const setOther = ['set', own('cart/a'), '1'] as const;
    expect(await transact([setOther, ['set', own('till/mode'), 'old']])).toMatchObject(running);
    expect((await transact([setOther, ['get', own('till/mode')]])).status).toBe(200);
  });

  it('a value that equals the inherited one when the default changes', async () => {
    const defaults = (n: number) => [
      yaml(`db: {host: db-${n}}`),
      { name: 'more', format: 'json', content: `{"pool": ${n}}` },
      { name: 'banner', format: 'text', content: `hello ${n}` },
    ];
    await publish(defaults(1), '_defaults');
    await publish([yaml('workers: 4')]);
    const before = await entries(own('till/?recurse'));
    const pinned = await values(own('till/'));
    const file = (await first.get(`kv/${two.namespace}/cart.yml?raw`)).text;
    await set(own('cart.yml'), file);
    for (const [key, value] of [...Object.entries(pinned), ...Object.entries(pinned)]) await set(key, value);
    expect([await entries(own('till/?recurse')), (await config('till/status')).lastRelease]).toEqual([before, 4]);
    await publish(defaults(2), '_defaults');
    expect(await values(own('till/'))).toEqual(pinned);
    expect(await effective()).toEqual({ db: { host: 'db-1' }, pool: 1, workers: 4 });
    expect((await first.get(`kv/${two.namespace}/cart.yml?raw`)).text).toBe(file);
  });

  it('to the schema of a document when they add a key', async () => {
    await set(own('till/debug'), 'true');
    await publish([yaml('port: 80\ndb: {pool: 5}')], 'till', { schemas: { main: SCHEMA } });
    await remove(own('till/port'));
    expect(await first.put(`kv/${two.namespace}/till/port`, 'http')).toMatchObject(
      refusal(422, 'main at /port: must be integer'),
    );
    expect(await first.put(`kv/${two.namespace}/till,eu/port`, 'http')).toMatchObject(refusal(422, 'must be integer'));
    expect(await first.put(`kv/${two.namespace}/till/db`, 'x')).toMatchObject(refusal(400, 'the schema main'));
    expect(await first.put(`kv/${two.namespace}/till/debug`, 'maybe')).toMatchObject(refusal(422, 'must be boolean'));
    await publish([yaml('port: 1', 'base')], '_defaults');
    expect(await first.put(`kv/${two.namespace}/till/port`, 'http')).toMatchObject(refusal(422, 'must be integer'));
    await set(own('till/debug'), 'false');
    await set(own('till/other?flags=7'), '1');
    expect(await effective()).toEqual({ port: 1, debug: false, db: { pool: 5 }, other: '1' });
    expect(await entries(own('till/other'))).toMatchObject([{ Flags: 7 }]);
  });

  it('to a schema whose document they cannot write', async () => {
    await set(own('till.yml'), 'port: 80');
    await publish([], 'till', { schemas: { main: SCHEMA } });
    expect(await first.put(`kv/${two.namespace}/till/port`, 'http')).toMatchObject(refusal(400, 'the schema main'));
    await publish([yaml('port: 80', 'base')], 'cart', { schemas: { base: SCHEMA } });
    expect(await first.put(`kv/${two.namespace}/cart.yml`, 'port: http')).toMatchObject(
      refusal(400, 'the schema base'),
    );
  });

  it.each(['main', '*'])('the types that the schema %s gives, when a tree is written anew', async (name) => {
    const typed = { port: 80, debug: false, name: '7', db: { pool: 5 }, weights: [0.5, 2] };
    await publish([yaml(JSON.stringify(typed))], 'till', { schemas: { [name]: SCHEMA } });
    const before = await values(own('till/'));
    await remove(own('till/?recurse'));
    for (const [key, value] of Object.entries(before)) await set(key, value);
    expect([await effective(), await values(own('till/'))]).toEqual([typed, before]);
  });

  it.each([
    ['delete-tree', 'till/', {}],
    ['delete-tree', 'till/', { main: SCHEMA }],
    ['delete', 'till/main', {}],
  ])('a value that a transaction writes after a %s of %s', async (verb, deleted, schemas) => {
    await publish([yaml('port: 80\nold: 1\nlog: {level: info}')], 'till', { schemas });
    for (let run = 0; run < (verb === 'delete' ? 1 : 3); run++) {
      const writes = [
        ['set', own('till/port'), '80'],
        ['set', own('till/log.level'), 'info'],
      ] as const;
      expect((await transact([[verb, own(deleted)], ...writes])).status).toBe(200);
      expect(await effective()).toEqual({ port: 80, log: { level: 'info' } });
    }
  });

  it.each([
    ['till.yml', 'port: 81'],
    ['till/port', '81'],
  ])('the key %s writable after a file with a schema was deleted', async (key, value) => {
    await set(own('till.yml'), 'port: 80');
    await publish([], 'till', { schemas: { main: SCHEMA } });
    await remove(own('till.yml'));
    expect(await entries(own('till.yml'))).toEqual([]);
    await set(own(key), value);
    expect([await effective(), await values(own('till'))]).toEqual([{ port: 81 }, { [own(key)]: value }]);
  });

  it('both values of two keys that stand for one value of a document, by refusing them', async () => {
    await publish([yaml('log: {level: info}')]);
    const twins = [
      ['set', own('till/log.level'), 'dot'],
      ['set', own('till/log/level'), 'slash'],
    ] as const;
    expect(await transact(twins)).toMatchObject(refusal(400, 'write only one of them'));
  });

  it('to the schema of a nested value in JSON', async () => {
    await publish([{ name: 'main', format: 'json', content: '{"port": 80}' }], 'till', { schemas: { main: SCHEMA } });
    expect(await first.put(`kv/${two.namespace}/till/db/pool`, 'many')).toMatchObject(
      refusal(422, '/db/pool: must be integer'),
    );
  });

  it('the type of a value that ends with a line break', async () => {
    await publish([yaml('port: 80\ndebug: false\nname: a')]);
    for (const [key, value] of Object.entries({ port: '81\n', debug: 'true\r\n', name: '1\n' }))
      await set(`${two.namespace}/till/${key}`, value);
    expect(await effective()).toEqual({ port: 81, debug: true, name: '1\n' });
  });
});
