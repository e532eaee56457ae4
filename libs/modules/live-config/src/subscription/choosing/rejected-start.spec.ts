import type { Client } from '@corral/client';
import { ConfigStage, intercept, MemoryCopy, SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import type { ConfigStore } from '../../store/config-store.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import type { SnapshotValidator } from '../types.js';

let stage: ConfigStage;
let writer: Client;
let reader: Client;
let store: ConfigStore;

beforeEach(async () => {
  stage = new ConfigStage({ memberCount: 3 });
  writer = await stage.client();
  reader = await stage.client();
  store = stage.store(writer);
});

const validators: SnapshotValidator[] = [
  (snapshot) => (Number(snapshot.get('port')) > 0 ? [] : [{ path: '/port', message: 'must be above 0' }]),
];
const publishDefaults = (content: string) =>
  stage.run(store.publish({ scope: { namespace: 'shop' }, changes: [{ name: 'base', format: 'yaml', content }] }));

describe('a subscriber that starts while its validators reject the current release', () => {
  it('runs with the newest release that they accept, reports the other, and takes the next', async () => {
    for (const port of [1, 2, 0, -1]) await stage.publish(store, `port: ${port}\n`);
    const lines: unknown[] = [];
    const subscription = stage.subscribe(reader, {
      instanceId: 'cart-1',
      validators,
      logger: (_level, message, fields) => void lines.push([message, fields]),
    });
    expect(await stage.run(subscription.ready())).toMatchObject({
      release: 2,
      values: { port: 2 },
      isCandidate: false,
    });
    const rejected = { release: 4, defaultsRelease: 0, error: '/port: must be above 0' };
    expect([subscription.lastFailure, subscription.isStale]).toEqual([rejected, false]);
    expect(lines).toContainEqual(['rejected configuration release', { ...rejected, running: 2 }]);
    await stage.pass(1000);
    expect(await stage.run(store.subscribers(SCOPE))).toMatchObject([{ release: 2, failed: rejected }]);
    const report = await stage.run(store.acknowledgement(SCOPE, 4));
    expect(report.failed).toEqual([{ instanceId: 'cart-1', error: '/port: must be above 0' }]);

    await stage.publish(store, 'port: 5\n');
    await stage.pass(1000);
    expect([subscription.get('port'), subscription.lastFailure]).toEqual([5, undefined]);
  });

  it('goes back to what was in force then, in the defaults of the namespace too', async () => {
    await publishDefaults('port: 1\n');
    await stage.publish(store, 'a: 1\n');
    await stage.pass(10);
    await publishDefaults('port: 0\n');
    await stage.pass(10);
    await stage.publish(store, 'a: 2\n');
    const subscription = stage.subscribe(reader, { validators });
    expect(await stage.run(subscription.ready())).toMatchObject({ release: 1, defaultsRelease: 1 });
    expect(subscription.lastFailure).toMatchObject({ release: 2, defaultsRelease: 2 });
  });

  it('keeps the defaults that were published first by a clock that is ahead', async () => {
    const ahead = stage.store(writer, { clock: stage.clockAhead(Date.UTC(2050, 0)) });
    const changes = [{ name: 'base', format: 'yaml', content: 'region: eu\n' } as const];
    await stage.run(ahead.publish({ scope: { namespace: 'shop' }, changes }));
    for (const port of [1, 0]) await stage.publish(store, `port: ${port}\n`);
    const subscription = stage.subscribe(reader, { validators });
    expect((await stage.run(subscription.ready())).values).toEqual({ port: 1, region: 'eu' });
  });

  it('takes back a candidate before younger defaults', async () => {
    await stage.publish(store, 'port: 1\n');
    const rollout = { stages: [{ select: { percent: 100 }, soakMs: 60_000 }] };
    const changes = [{ name: 'main', format: 'yaml', content: 'port: 0\n' } as const];
    await stage.run(store.publish({ scope: SCOPE, changes, rollout }));
    await stage.pass(10);
    await publishDefaults('region: eu\n');
    const subscription = stage.subscribe(reader, { validators });
    expect(await stage.run(subscription.ready())).toMatchObject({ release: 1, defaultsRelease: 1 });
  });

  it('does the same for a release that it cannot decrypt', async () => {
    await stage.publish(store, 'port: 1\n');
    const keys = new KeyRing([{ id: 'k', key: randomBytes(32) }]);
    await stage.publish(stage.store(writer, { keys }), 'port: "{encrypt}2"\n');
    const subscription = stage.subscribe(reader);
    expect((await stage.run(subscription.ready())).release).toBe(1);
    expect(subscription.lastFailure?.error).toContain('needs the key "k"');
  });

  it('prefers an earlier release to its local copy, and the copy to no release that it accepts', async () => {
    const copy = new MemoryCopy();
    const localCopy = { store: copy };
    await stage.publish(store, 'port: 1\n');
    const first = stage.subscribe(reader, { localCopy });
    await stage.run(first.ready());
    await stage.pass(100);
    await stage.run(first.close());
    await stage.publish(store, 'port: 0\n');
    const second = stage.subscribe(reader, { localCopy, validators });
    expect(await stage.run(second.ready())).toMatchObject({ release: 1, source: 'ensemble' });
    const onlyCopies: SnapshotValidator = ({ source }) =>
      source === 'ensemble' ? [{ path: '', message: 'no' }] : undefined;
    const third = stage.subscribe(reader, { localCopy, validators: [onlyCopies] });
    expect(await stage.run(third.ready())).toMatchObject({ release: 1, source: 'local-copy' });
    expect(third.lastFailure).toMatchObject({ release: 2, error: 'no' });
  });

  it('fails when they accept none, with the reasons, or goes on to wait', async () => {
    for (const port of [0, -1]) await stage.publish(store, `port: ${port}\n`);
    const subscription = stage.subscribe(reader, { validators });
    await expect(stage.run(subscription.started())).rejects.toThrow(
      'no configuration of shop/cart is acceptable: release 2, release 1: /port: must be above 0. Publish a valid one',
    );
    const ready = subscription.ready();
    await stage.publish(store, 'port: 1\n');
    expect((await stage.runFor(1000, ready)).release).toBe(3);
  });

  it('fails without a release when they need one, but not before a lagging member has caught up', async () => {
    await expect(stage.run(stage.subscribe(reader, { validators }).started())).rejects.toThrow(
      'no release yet: /port: must be above 0',
    );
    const behind = intercept(reader, 'sync', async (sync) => {
      await store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content: 'port: 1\n' }] });
      return sync();
    });
    const started = stage.subscribe(behind, { validators }).started();
    expect((await stage.runFor(1000, started)).release).toBe(1);
  });
});
