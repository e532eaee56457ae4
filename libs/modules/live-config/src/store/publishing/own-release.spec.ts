/** `publish` never takes its own release for that of another publisher. */
import { ConnectionLossError } from '@corral/client';
import { intercept, SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { client, stage, store } from '../../store-stage.fake.js';
import { ConflictError } from '../../values/errors.js';
import type { ConfigClient } from '../../znodes/client-port.js';

const change = (name: string, a: number) =>
  ({ scope: SCOPE, changes: [{ name, format: 'yaml', content: `${name}: ${a}\n` }] }) as const;

beforeEach(async () => {
  await stage.run(store.publish(change('a', 1)));
});

/** A member that shows the state of a moment ago until the client asks it to catch up. */
function lagging(): ConfigClient {
  const stale = new Map<string, unknown>();
  let isBehind = false;
  return new Proxy<ConfigClient>(client, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name, target);
      if (typeof member !== 'function') return member;
      return async (...args: unknown[]) => {
        const key = `${String(name)} ${String(args[0])}`;
        const isRead = ['getOrUndefined', 'exists', 'children'].includes(String(name));
        if (isRead && isBehind && stale.has(key)) return stale.get(key);
        if (name === 'sync') isBehind = false;
        try {
          const result: unknown = await (member as (...args: unknown[]) => Promise<unknown>).apply(target, args);
          if (isRead) stale.set(key, result);
          return result;
        } finally {
          if (name === 'multi') isBehind = true;
        }
      };
    },
  });
}

describe('a publisher whose answer is lost', () => {
  it('finds its release although its member lags behind', async () => {
    const member = lagging();
    const losing = intercept(member, 'multi', async (multi) => {
      await multi();
      throw new ConnectionLossError('multi', undefined);
    });
    const { release } = await stage.run(stage.store(losing).publish({ ...change('a', 2), expectedRelease: 1 }));
    expect(release.release).toBe(2);
    expect((await stage.run(store.status(SCOPE))).lastRelease).toBe(2);
  });

  it('finds its release below that of another publisher', async () => {
    const losing = intercept(client, 'multi', async (multi) => {
      await multi();
      await store.publish(change('a', 9));
      throw new ConnectionLossError('multi', undefined);
    });
    const { release } = await stage.run(stage.store(losing).publish(change('a', 2)));
    expect([release.release, (await stage.run(store.status(SCOPE))).release]).toEqual([2, 3]);
  });
});

it('a publisher on a member that lags behind builds on the release that stands', async () => {
  const member = lagging();
  const behind = stage.store(member);
  await stage.run(behind.publish(change('a', 2)));
  await stage.run(store.publish(change('b', 1)));
  expect((await stage.run(behind.publish({ ...change('a', 3), expectedRelease: 3 }))).release.release).toBe(4);
  await expect(stage.run(behind.publish({ ...change('a', 4), expectedRelease: 3 }))).rejects.toThrow(ConflictError);
});
