import type { Client } from '@corral/client';
import { ConfigStage } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { publish, type PublishDocumentOptions } from './store/publishing/publish.js';
import { subscribe } from './subscription/config-subscription.js';
import type { SubscribeOptions } from './subscription/types.js';
import { ConflictError, InvalidInputError, ParseError } from './values/errors.js';

let stage: ConfigStage;
let client: Client;
let clients: Client[];

beforeEach(async () => {
  stage = new ConfigStage({ memberCount: 3 });
  client = await stage.client();
  clients = [];
});

const run = (values: Parameters<typeof publish>[2], options: PublishDocumentOptions = {}) =>
  stage.run(publish(client, 'shop/cart', values, { clock: stage.clock, ...options }));
const follow = async (options: SubscribeOptions = {}) => {
  const other = await stage.client();
  clients.push(other);
  return stage.run(subscribe(other, 'shop/cart', { clock: stage.clock, ...options }));
};

describe('subscribe', () => {
  it('resolves when the configuration is there', async () => {
    await run({ server: { port: 8080 } });
    await run({ server: { port: 8081 } }, { profile: 'eu' });
    expect((await follow()).get('server.port')).toBe(8080);
    expect((await follow({ profiles: ['eu'] })).get('server.port')).toBe(8081);
  });

  it('resolves without values for an application that has no release, and shows the first one', async () => {
    const config = await follow();
    expect([config.current.release, config.get('server.port')]).toEqual([0, undefined]);
    const seen: unknown[] = [];
    const loop = (async () => {
      for await (const snapshot of config) seen.push(snapshot.get('server.port'));
    })();
    await run({ server: { port: 8080 } });
    await stage.pass(100);
    await stage.run(config.close());
    await stage.run(loop);
    expect(seen).toEqual([undefined, 8080]);
  });

  it('ends with its client, and leaves no timer that would keep the process alive', async () => {
    const config = await follow();
    const loop = (async () => {
      for await (const snapshot of config) void snapshot;
    })();
    await stage.run(Promise.all([...clients, client].map((each) => each.close())));
    await loop;
    expect([config.isStale, stage.ensemble.timers.nextDueMs]).toEqual([true, Infinity]);
  });

  it('rejects when there is no valid configuration in time, and says why', async () => {
    stage.ensemble.cut(client);
    const subscribed = subscribe(client, 'shop/cart', { clock: stage.clock, timeoutMs: 20_000 });
    await expect(stage.runFor(20_000, subscribed)).rejects.toThrow(
      /^subscribe to shop\/cart: timed out after timeoutMs=20000, not connected to .*:2181 \(/,
    );
  });
});

describe('publish', () => {
  it('replaces the document of its name, and keeps the others', async () => {
    await run({ a: 1, b: 1 });
    await run('b: 2\nc: 2\n', { document: 'zone' });
    await run({ a: 3 });
    const config = await follow();
    expect(config.current.values).toEqual({ a: 3, b: 2, c: 2 });
    expect([...config.current.documents.keys()]).toEqual(['main', 'zone']);
  });

  it('rejects options that do not exist, and names the right one', async () => {
    await expect(subscribe(client, 'shop/cart', { profile: 'eu' } as never)).rejects.toThrow(
      'profile is unknown: there is no such option; did you mean profiles?',
    );
    await expect(run({ a: 1 }, { profiles: ['eu'] } as never)).rejects.toThrow('did you mean profile?');
    await expect(run({ a: 1 }, { wait: { timeout: 5 } } as never)).rejects.toThrow('wait.timeout is unknown');
    expect(() => stage.store(client, { key: 1 } as never)).toThrow('did you mean keys?');
    const change = { name: 'main', format: 'yaml', content: 'a: 1', encrypt: true } as const;
    await expect(stage.run(stage.store(client).publish({ scope: 'shop/cart', changes: [change] }))).rejects.toThrow(
      'changes[0].encrypt is unknown: there is no such option; did you mean encrypted?',
    );
    expect((await follow()).current.release).toBe(0);
  });

  it('waits for 95 % of the subscribers, for 30 s, unless told otherwise', async () => {
    await follow({ instanceId: 'cart-1' });
    const published = publish(client, 'shop/cart', { a: 1 }, { clock: stage.clock, wait: {} });
    expect((await stage.runFor(1000, published)).acknowledgement).toMatchObject({ subscribers: 1, reached: true });
  });

  it.each([5, true, null, undefined, ['a']])('does not take %j for a document', async (values) => {
    await expect(run(values as never)).rejects.toThrow('values must be the whole document: an object such as');
  });

  it.each(['port 8080', '5'])('does not take the text %j, which has no names', async (text) => {
    await expect(run(text)).rejects.toThrow('main:1:1: is a single value; write names with values, such as port: 8080');
  });

  it('names what is invalid, and releases nothing', async () => {
    await expect(run({ at: new Date(0) as never })).rejects.toThrow(InvalidInputError);
    await expect(run({ server: { port: undefined as never } })).rejects.toThrow(
      'values/server/port must be a value that JSON can hold, not undefined',
    );
    await expect(run({ id: 2 ** 60 })).rejects.toThrow('values.id must be text: a double does not hold all its digits');
    await expect(run('a: [1')).rejects.toThrow(ParseError);
    expect((await follow()).current.release).toBe(0);
  });

  it('does not overwrite a release that the caller has not seen', async () => {
    const { release } = await run({ a: 1 });
    await run({ a: 2 });
    await expect(run({ a: 3 }, { expectedRelease: release.release })).rejects.toThrow(ConflictError);
  });
});
