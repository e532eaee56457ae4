import { afterEach, describe, expect, it } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { FakeLink, FakePool } from '../clients/service-client.fake.js';
import { ManualTimers } from '../clients/manual-timers.fake.js';
import { ServiceClient } from '../clients/service-client.js';
import type { ServicePool } from '../clients/service-pool.js';
import { startExample, stopExamples } from '../examples/example.fake.js';
import { ServeShards } from './serve-shards.decorator.js';
import { setImmediate as turn } from 'node:timers/promises';

afterEach(stopExamples);

describe('@ServeShards', () => {
  it('rejects options of a group that are invalid, when the class is defined', () => {
    expect(() => ServeShards('indexer', { shards: 0 })).toThrow(
      'shards: must be a whole number from 1 to 100000, not 0',
    );
    expect(() => ServeShards('shop/indexer')).toThrow("@ServeShards('shop/indexer'): a name has letters");
  });

  it('rejects a second method for the same group', async () => {
    @Injectable()
    class Twice {
      @ServeShards('indexer') one(): void {}
      @ServeShards('indexer') two(): void {}
    }
    await expect(startExample({ providers: [Twice] })).rejects.toThrow(
      "@ServeShards('indexer') is on Twice.two and on another method",
    );
  });
});

describe('a message during a hand-off', () => {
  function build() {
    const pool: ServicePool & FakePool = new FakePool();
    const links: FakeLink[] = [];
    const timers = new ManualTimers();
    let arrive = (): void => undefined;
    pool.ownerReady = (_key, { signal }) =>
      new Promise((resolve, reject) => {
        arrive = resolve;
        signal.addEventListener('abort', () => reject(signal.reason as Error));
      });
    const makeLink = (where: FakeLink['where']): FakeLink => {
      links.push(new FakeLink(where));
      return links.at(-1)!;
    };
    const settings = { timeoutMs: 500, keyOf: (_pattern: unknown, data: unknown) => String(data) };
    const client = new ServiceClient('indexer', pool, settings, { makeLink, timers });
    pool.set({ id: 'a', address: '127.0.0.1', port: 4000 });
    return { arrive: () => arrive(), client, links, timers };
  }

  it('is sent when its shard has an owner again', async () => {
    const { arrive, client, links } = build();
    client.send('index', 'a').subscribe();
    await turn();
    expect(links).toEqual([]);
    arrive();
    await turn();
    expect(links.map(({ requests }) => requests.length)).toEqual([1]);
  });

  it('fails when that takes too long', async () => {
    const { client, timers } = build();
    const outcome = new Promise((resolve) => client.send('index', 'a').subscribe({ error: resolve }));
    await turn();
    timers.pass(500);
    expect(await outcome).toMatchObject({
      name: 'NoShardOwnerError',
      message: 'no registered instance of indexer has owned the shard of "a" within 500 ms',
    });
  });
});
