import type { Client } from '@corral/client';
import { InvalidInputError, NotFoundError } from '@corral/live-config';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { testHost } from '@corral/serving/testing';
import { describe, expect, it, jest } from '@jest/globals';
import type { SessionlessSubscribers } from './sessionless-subscribers.js';

const WHO = { instanceId: 'php-1', labels: { zone: 'eu' }, profiles: ['eu'] };
const WAIT = { wait: { share: 1, timeoutMs: 1000 } };

async function open() {
  const stage = new ConfigStage();
  const client = await stage.client();
  const store = stage.store(client);
  const hostOn = (on: Client): SessionlessSubscribers => testHost(on, { clock: stage.clock });
  const publish = (content: string) =>
    store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content }] }, WAIT);
  return { stage, client, store, host: hostOn(client), hostOn, publish };
}

describe('hosted subscribers', () => {
  it('are waited for, with what they acknowledge and what they refuse', async () => {
    const { stage, store, host, publish } = await open();
    await stage.run(host.host(SCOPE, WHO));
    const lagging = await stage.runFor(2000, publish('a: 1'));
    expect(lagging.acknowledgement).toMatchObject({ reached: false, lagging: ['php-1'] });
    await stage.run(host.acknowledge(SCOPE, WHO, { release: 1, defaultsRelease: 0 }));
    expect(await stage.run(store.acknowledgement(SCOPE, 1))).toMatchObject({ acknowledged: 1, reached: true });
    const second = publish('a: 2');
    await stage.pass(50);
    await stage.run(host.acknowledge(SCOPE, WHO, { release: 2, defaultsRelease: 0, error: 'a is too large' }));
    const { acknowledgement } = await stage.runFor(2000, second);
    expect(acknowledgement).toMatchObject({ failed: [{ instanceId: 'php-1', error: 'a is too large' }] });
    expect(await stage.run(store.subscribers(SCOPE))).toMatchObject([{ ...WHO, release: 1, failed: { release: 2 } }]);
  });

  it('acknowledge with two reads at once and a write, in a namespace without defaults', async () => {
    const { stage, client, host, publish } = await open();
    await stage.run(host.host(SCOPE, WHO));
    await stage.runFor(2000, publish('a: 1'));
    const reads = jest.spyOn(client, 'getOrUndefined');
    const acknowledged = host.acknowledge(SCOPE, WHO, { release: 1, defaultsRelease: 0 });
    await Promise.resolve();
    expect(reads).toHaveBeenCalledTimes(2);
    await stage.run(acknowledged);
    expect(reads).toHaveBeenCalledTimes(2);
  });

  it('are gone if they leave while their registration is still being written', async () => {
    const { stage, client, store, host } = await open();
    await stage.run(host.host(SCOPE, { ...WHO, incarnation: 'former' }));
    const set = client.set.bind(client);
    jest.spyOn(client, 'set').mockImplementationOnce(async (...input) => {
      await client.lifetime.host.clock.sleep(100);
      return set(...input);
    });
    const successor = { ...WHO, incarnation: 'next' };
    const connecting = host.host(SCOPE, successor);
    await stage.pass(50);
    await stage.runFor(1000, Promise.all([host.leave(SCOPE, successor), connecting]));
    expect(await stage.run(store.subscribers(SCOPE))).toEqual([]);
  });

  it('are gone when their host lets them go, some after a while', async () => {
    const { stage, store, host } = await open();
    const count = async (): Promise<number> => (await stage.run(store.subscribers(SCOPE))).length;
    const [first, second] = [
      await stage.run(host.host(SCOPE, WHO)),
      await stage.run(host.host(SCOPE, { ...WHO, instanceId: 'php-2' })),
    ];
    first.end(0);
    second.end(5000);
    await stage.pass(10);
    expect(await count()).toBe(1);
    await stage.pass(4000);
    await stage.run(host.acknowledge(SCOPE, { ...WHO, instanceId: 'php-2' }, { release: 0, defaultsRelease: 0 }));
    await stage.pass(4000);
    expect(await count()).toBe(1);
    await stage.pass(1500);
    expect(await count()).toBe(0);
  });

  it('go over to another host with what they have said, and are that one’s to let go', async () => {
    const { stage, store, host, hostOn, publish } = await open();
    const other = hostOn(await stage.client());
    const first = await stage.run(host.host(SCOPE, WHO));
    await stage.runFor(2000, publish('a: 1'));
    await stage.run(other.acknowledge(SCOPE, WHO, { release: 1, defaultsRelease: 0 }));
    const second = await stage.run(other.host(SCOPE, WHO));
    expect(second.known).toMatchObject({ release: 1 });
    first.end(0);
    expect(await stage.run(store.subscribers(SCOPE))).toMatchObject([{ release: 1 }]);
    second.end(0);
    await stage.pass(10);
    expect(await stage.run(store.subscribers(SCOPE))).toEqual([]);
  });

  it('are kept by a host that stood still when they spoke up in time', async () => {
    const stage = new ConfigStage();
    const client = await stage.client({ sessionTimeoutMs: 60_000 });
    const host = testHost(client, { clock: stage.clock });
    const { end } = await stage.run(host.host(SCOPE, WHO));
    end(5000);
    // When a stalled process resumes, its timers run before it reads the messages that have arrived.
    stage.ensemble.stall(8000);
    await stage.run(host.acknowledge(SCOPE, WHO, { release: 0, defaultsRelease: 0 }));
    const count = async (): Promise<number> => (await stage.run(stage.store(client).subscribers(SCOPE))).length;
    await stage.pass(4900);
    expect(await count()).toBe(1);
    await stage.pass(200);
    expect(await count()).toBe(0);
  });

  it('acknowledge at a host whose follower lags what another host has shown them', async () => {
    const stage = new ConfigStage();
    const late = testHost(await stage.client(), { clock: stage.clock });
    const client = await stage.client();
    const prompt = testHost(client, { clock: stage.clock });
    const store = stage.store(client);
    await stage.publish(store, 'a: 1');
    stage.ensemble.automatic();
    await prompt.host(SCOPE, WHO);
    await late.acknowledge(SCOPE, WHO, { release: 1, defaultsRelease: 0 });
    await store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content: 'a: 2' }] });
    await late.acknowledge(SCOPE, WHO, { release: 2, defaultsRelease: 0 });
    stage.ensemble.stopAutomatic();
    expect(await stage.run(store.subscribers(SCOPE))).toMatchObject([{ release: 2 }]);
  });

  it('outlast the session of their host, which says that it has lost them', async () => {
    const { stage, client, store, host } = await open();
    const hosting = await stage.run(host.host(SCOPE, WHO));
    stage.ensemble.expire(client);
    await stage.pass(5000);
    expect(hosting.lost.aborted).toBe(true);
    expect(await stage.run(store.subscribers(SCOPE))).toMatchObject([WHO]);
    await stage.pass(40_000);
    expect(await stage.run(store.subscribers(SCOPE))).toEqual([]);
    expect((await stage.run(host.host(SCOPE, WHO))).lost.aborted).toBe(false);
  });

  it('cannot acknowledge what there is not, nor without a host', async () => {
    const { stage, host } = await open();
    const acknowledge = (release: number) => stage.run(host.acknowledge(SCOPE, WHO, { release, defaultsRelease: 0 }));
    await expect(acknowledge(0)).rejects.toThrow(NotFoundError);
    await stage.run(host.host(SCOPE, WHO));
    await expect(acknowledge(7)).rejects.toThrow(InvalidInputError);
    await expect(stage.run(host.host(SCOPE, { ...WHO, profiles: ['..'] }))).rejects.toThrow(InvalidInputError);
  });
});
