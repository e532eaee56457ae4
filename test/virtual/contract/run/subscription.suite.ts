/** The same rules of a subscription, with the ensemble and with platforms as its source. */
import { beforeEach, describe, expect, it } from '@jest/globals';
import {
  type ConfigSubscribeOptions,
  type ConfigSubscriptionHandle,
  directApi,
  remoteApi,
  type SubscribedConfig,
} from '@corral/api';
import { ConfigStore, publish, type PublishDocumentOptions } from '@corral/live-config';
import { PlatformClient } from '@corral/platform-client';
import { silentLogger } from '@corral/primitives';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import { CONFIG_COPIES, PLATFORM_COPY } from './released-copies.js';

const CANARY = { stages: [{ select: { labels: { track: 'canary' } }, soakMs: 600_000, gate: 'applied' }] };
const LABELS = { track: 'canary' };
const SECRET = { login: '{encrypt}hunter2' };

interface Subscribed {
  readonly handle: ConfigSubscriptionHandle;
  /** The value `state` of each release that it began to apply. */
  readonly tried: string[];
  readonly applied: string[];
}

export function subscriptionSuite(stage: CliStage): void {
  let name: string;
  let scope: string;
  let directory: string;

  beforeEach(() => {
    name = stage.newName();
    scope = `shop/${name}`;
    directory = stage.file(`${name}-copies`);
  });

  async function open(via: Via, options: ConfigSubscribeOptions, token: string): Promise<ConfigSubscriptionHandle> {
    const host = stage.newHost();
    if (via === 'ensemble')
      return directApi(stage.newClient(host), { keys: stage.keys }).config.subscribe(scope, options);
    const { clock, random } = host;
    const platform = new PlatformClient({
      urls: stage.platforms.map(({ url }) => url),
      token,
      timers: clock,
      random,
      createConnection: ({ host: address, port }) => stage.cluster.network.connect(host, { address, port }),
    });
    return remoteApi(platform, { clock, random }).config.subscribe(scope, options);
  }

  /** The value `state` decides: `invalid` fails the validation, `bad` fails to apply, and `slow` waits until it is superseded. */
  async function subscribe(via: Via, more: ConfigSubscribeOptions = {}, token = 'secret-of-ada'): Promise<Subscribed> {
    const [tried, applied]: [string[], string[]] = [[], []];
    const failIf = (state: string, { values }: SubscribedConfig): void => {
      if (values['state'] === state) throw new Error(`${state} with ${JSON.stringify(values['login'] ?? null)}`);
    };
    const options: ConfigSubscribeOptions = {
      instanceId: 'a',
      logger: silentLogger,
      validate: (config) => failIf('invalid', config),
      apply: async (config, superseded) => {
        const state = config.get<string>('state')!;
        tried.push(state);
        failIf('bad', config);
        if (state === 'slow') await once(superseded, 'abort').then(() => superseded.throwIfAborted());
        if (state === 'long') await stage.clock.sleep(10_000);
        applied.push(state);
      },
      ...more,
    };
    return { handle: await open(via, options, token), tried, applied };
  }

  const store = (): ConfigStore => new ConfigStore(stage.client);
  const startOf = ({ handle }: Subscribed): Promise<SubscribedConfig> => stage.result(handle.started());

  async function release(state: string, options: PublishDocumentOptions = {}, more: object = SECRET): Promise<void> {
    // These tests are about a subscriber that rejects a release, so that must be neither refused nor withdrawn.
    await stage.result(publish(stage.client, scope, { state, ...more }, { keys: stage.keys, force: true, ...options }));
    await stage.pass(1000);
  }

  /** For each subscriber, the release that it runs and the one that it has rejected. */
  const reports = (...expected: string[]): Promise<void> =>
    stage.becomes(async () => {
      const all = await store().subscribers(scope);
      return all.map(({ failed, release }) => `${release}${failed ? `, not ${failed.release}: ${failed.error}` : ''}`);
    }, expected);

  const rolloutEnd = async (): Promise<string | undefined> =>
    (await stage.until('the rollout ends', async () => (await store().status(scope)).lastRollout)).reason;

  /** Leaves a local copy of the current release. */
  async function saveCopy(via: Via): Promise<void> {
    const first = await subscribe(via, { localCopy: { directory } });
    await startOf(first);
    await stage.pass(1000);
    await stage.result(first.handle.close());
    await reports();
  }

  it.each(VIAS)('keeps neither a staged nor a merely delivered release in the local copy (%s)', async (via) => {
    const store = new ConfigStore(stage.client);
    const release = async (state: string, options = {}): Promise<void> => {
      await stage.result(publish(stage.client, scope, { state }, options));
      await stage.pass(1000);
    };
    const copied = (): string | undefined =>
      /one|staged|ignored/.exec(readFileSync(join(directory, readdirSync(directory)[0]!), 'utf8'))?.[0];
    await release('one');
    const apply = async ({ values }: SubscribedConfig) => (values['state'] === 'ignored' ? 'delivered' : 'applied');
    const { handle } = await subscribe(via, { localCopy: { directory }, labels: LABELS, apply });
    await stage.pass(1000);
    await release('staged', { rollout: CANARY });
    expect(copied()).toBe('one');
    await stage.result(store.promote(scope));
    await stage.until('the completed release is saved', () => copied() === 'staged');
    await release('ignored');
    expect(copied()).toBe('staged');
    await stage.result(handle.close());
  });

  async function startWithoutServers(via: Via, more: ConfigSubscribeOptions = {}): Promise<SubscribedConfig> {
    let config!: SubscribedConfig;
    await stage.withoutServers(via, async () => {
      const subscribed = await subscribe(via, { localCopy: { directory }, ...more });
      config = await startOf(subscribed);
      expect([config.source, subscribed.handle.isStale]).toEqual(['local-copy', true]);
      expect(subscribed.handle.outage).toContain('reachable');
      await stage.result(subscribed.handle.close());
    });
    return config;
  }

  function writeCopy(file: string, text: string, changedAtS = 1000): void {
    scope = 'shop/released';
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, file), text);
    utimesSync(join(directory, file), changedAtS, changedAtS);
  }

  describe.each(VIAS)('through the %s', (via) => {
    it.each(['invalid', 'bad'])(
      'keeps the last good release instead of one that is %s, and masks its secret',
      async (state) => {
        await release('one');
        const { applied, handle } = await subscribe(via);
        await reports('1');
        await release(state);
        await reports(`1, not 2: ${state} with "***"`);
        expect(handle.lastFailure).toEqual({ release: 2, defaultsRelease: 0, error: `${state} with "***"` });
        await release('three');
        await reports('3');
        expect([applied, handle.lastFailure, handle.isStale]).toEqual([['one', 'three'], undefined, false]);
      },
    );

    it('names an invalid option', async () => {
      const problem = { kind: 'invalid-input', extras: { errors: [{ field: 'instanceId' }] } };
      await expect(subscribe(via, { instanceId: 'a/b' })).rejects.toMatchObject(problem);
    });

    it('applies one release at a time, and skips to the newest', async () => {
      await release('one');
      const { tried } = await subscribe(via);
      await reports('1');
      for (const state of ['long', 'three', 'four']) await release(state);
      expect(tried).toEqual(['one', 'long']);
      await reports('4');
      expect(tried).toEqual(['one', 'long', 'four']);
    });

    it('gives up a release that is superseded, without rejecting it', async () => {
      await release('one');
      const logged: string[] = [];
      const { applied, tried } = await subscribe(via, { logger: (_level, message) => void logged.push(message) });
      await reports('1');
      for (const state of ['slow', 'three']) await release(state);
      await reports('3');
      expect([tried, applied, logged]).toEqual([['one', 'slow', 'three'], ['one', 'three'], []]);
    });

    it.each(['invalid', 'bad'])('starts on the stable release if the candidate is %s', async (state) => {
      await release('one');
      await release(state, { rollout: CANARY });
      const canary = await subscribe(via, { labels: LABELS });
      expect((await startOf(canary)).release).toBe(1);
      expect(await rolloutEnd()).toContain(`${state} with "***"`);
      await reports('1');
      expect(canary.applied).toEqual(['one']);
    });

    it('starts on the stable defaults if their candidate is bad', async () => {
      const defaults = { namespace: name };
      scope = `${name}/app`;
      await stage.result(publish(stage.client, defaults, { state: 'one' }));
      await stage.result(publish(stage.client, defaults, { state: 'bad' }, { rollout: CANARY }));
      const canary = await subscribe(via, { labels: LABELS });
      expect([(await startOf(canary)).defaultsRelease, canary.tried]).toEqual([1, ['bad', 'one']]);
    });

    it('starts on the local copy if the stable release is bad, and fails without one', async () => {
      await release('one');
      await saveCopy(via);
      await release('bad');
      const without = await subscribe(via, { instanceId: 'b' });
      await expect(startOf(without)).rejects.toMatchObject({
        kind: 'not-valid-configuration',
        message: expect.stringContaining(`no configuration of ${scope} is acceptable: release 2: bad with "***"`),
      });
      await stage.result(without.handle.close());
      const config = await startOf(await subscribe(via, { localCopy: { directory } }));
      expect([config.source, config.values]).toEqual(['local-copy', { state: 'one', login: 'hunter2' }]);
      await reports('1, not 2: bad with "***"');
    });

    it('blames a late failure on a candidate, but not on the stable release', async () => {
      await release('one');
      const { applied, handle } = await subscribe(via, { labels: LABELS });
      await reports('1');
      await stage.result(handle.rejectCandidate('early'));
      expect([applied, handle.lastFailure]).toEqual([['one'], undefined]);
      await release('two', { rollout: CANARY });
      await reports('2');
      await stage.result(handle.rejectCandidate('late for hunter2'));
      expect(applied).toEqual(['one', 'two', 'one']);
      expect(await rolloutEnd()).toContain('late for ***');
      await reports('1');
    });

    it('with stableOnly, takes no candidate and is no subscriber', async () => {
      await release('one');
      await release('two', { rollout: CANARY });
      expect((await startOf(await subscribe(via, { labels: LABELS, stableOnly: true }))).release).toBe(1);
      await stage.pass(1000);
      expect(await stage.result(store().subscribers(scope))).toEqual([]);
    });

    it('says a rejection again after an outage, without trying the release again', async () => {
      await release('one');
      const { handle, tried } = await subscribe(via);
      await reports('1');
      await release('bad');
      await reports('1, not 2: bad with "***"');
      await stage.withoutServers(via, async () => {
        await stage.pass(60_000);
        expect([handle.isStale, handle.outage]).toEqual([true, expect.stringContaining('reachable')]);
      });
      await stage.pass(30_000);
      await reports('1, not 2: bad with "***"');
      expect([tried, handle.isStale, handle.outage]).toEqual([['one', 'bad'], false, undefined]);
    });

    it('reports a release that it finished applying during an outage', async () => {
      await release('one');
      await subscribe(via);
      await reports('1');
      await release('long');
      await stage.withoutServers(via, () => stage.pass(20_000));
      await reports('2');
    });

    it.each(VIAS)('starts from a local copy that came through the %s', async (writer) => {
      await release('one');
      await saveCopy(writer);
      const file = join(directory, `shop+${name}.copy`);
      const modes = [directory, file].map((path) => statSync(path).mode & 0o777);
      expect([readdirSync(directory), modes]).toEqual([[`shop+${name}.copy`], [0o700, 0o600]]);
      if (writer === 'ensemble') expect(readFileSync(file, 'utf8')).not.toContain('hunter2');
      const config = await startWithoutServers(via, { keys: stage.keys });
      expect([config.release, config.values]).toEqual([1, { state: 'one', login: 'hunter2' }]);
    });

    it.each(Object.entries(CONFIG_COPIES))('starts from the local copy of %s', async (_release, text) => {
      writeCopy('shop+released.copy', text);
      expect(await startWithoutServers(via)).toMatchObject({ release: 7, values: { state: 'saved' } });
    });

    it('starts from the JSON copy of 14f5a8b7 while that is the newer one', async () => {
      writeCopy('shop+released.json', PLATFORM_COPY);
      const config = await startWithoutServers(via);
      expect(config).toMatchObject({ release: 8, defaultsRelease: 2, values: { state: 'sent' } });
      expect([...config.documents.values()].map(({ value }) => value)).toEqual([{ state: 'sent' }, 'hello']);
      writeCopy('shop+released.copy', CONFIG_COPIES['4de507f'], 999);
      expect((await startWithoutServers(via)).release).toBe(8);
      writeCopy('shop+released.copy', CONFIG_COPIES['4de507f'], 1001);
      expect((await startWithoutServers(via)).release).toBe(7);
      await saveCopy(via);
      expect(readdirSync(directory)).toEqual(['shop+released.copy']);
    });
  });

  describe('through a platform', () => {
    it('moves to another one', async () => {
      await release('one');
      const { applied } = await subscribe('platform');
      await reports('1');
      stage.platforms[0]!.crash();
      await release('two');
      await reports('2');
      expect(applied).toEqual(['one', 'two']);
    });

    it('does not take a rejected token for an outage', async () => {
      await release('one');
      await saveCopy('platform');
      const denied = await subscribe('platform', { localCopy: { directory } }, 'wrong');
      await expect(startOf(denied)).rejects.toMatchObject({ kind: 'unauthenticated' });
      await stage.pass(10_000);
      expect(denied.tried).toEqual([]);
    });

    it('rejects a release whose secrets are masked', async () => {
      await release('one');
      const viewer = await subscribe('platform', { stableOnly: true }, 'secret-of-visitor');
      await expect(startOf(viewer)).rejects.toThrow(/release 1: .*reader role/);
    });
  });
}
