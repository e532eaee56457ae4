import 'reflect-metadata';
import { TestEnsemble } from '@corral/client/testing';
import { Failover } from '@corral/failover';
import { ConfigStore } from '@corral/live-config';
import { Election } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { CorralProcess, type CorralUses } from '@corral/sdk/internal';
import { ShardGroup } from '@corral/sharding';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Injectable, Module, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { CorralModule } from '../corral.module.js';
import { RunWhileActive } from '../failover/run-while-active.decorator.js';
import { Leader } from '../jobs/leader.decorator.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { ServeShards } from '../sharding/serve-shards.decorator.js';

const SCOPE = { namespace: 'shop', application: 'web' };
const stops: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const stop of stops.splice(0)) await stop();
});

async function stage() {
  const ensemble = new TestEnsemble();
  ensemble.automatic();
  const [client, observer] = [ensemble.client(), ensemble.client()];
  stops.push(async () => {
    await Promise.all([client.close(), observer.close()]);
    ensemble.stopAutomatic();
  });
  const store = new ConfigStore(observer);
  await store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content: 'port: 80' }] });
  const start = (uses: CorralUses = {}, metadata: ModuleMetadata = {}) => {
    const config = { ...SCOPE, labels: { track: 'canary' }, ackSpreadMs: 0, debounceMs: 0 };
    @Module({ ...metadata, imports: [CorralModule.forRoot({ client, config, ...uses })] })
    class Root {}
    return NestFactory.createApplicationContext(Root, { logger: false, abortOnError: false });
  };
  return { observer, store, start };
}

/** Resolves with the first list that is not empty. */
async function listed<T>(list: () => Promise<readonly T[]>): Promise<readonly T[]> {
  for (;;) {
    const found = await list();
    if (found.length > 0) return found;
    await new Promise((resolve) => setImmediate(resolve));
  }
}

describe('the identity of an application', () => {
  @Injectable()
  class Work {
    @ServeShards('indexer', { shards: 2 }) index(): void {}
    @RunWhileActive('writer') write(): void {}
    @Leader('reports') report(): void {}
  }

  it.each([
    [undefined, /^[\w.-]+-\d+-[a-z\d]{6}$/],
    ['web-0', /^web-0$/],
  ])('is the same in all of its roles, with the name %s', async (processName, pattern) => {
    const { observer, start, store } = await stage();
    const app = await start({ processName, registerService: { name: 'web', drainGraceMs: 0 } }, { providers: [Work] });
    stops.unshift(() => app.close());
    await app.get(ServiceRegistrar).register({ address: '127.0.0.1', port: 80 });
    const { host, incarnation, labels, name } = app.get(CorralProcess);
    expect([name, labels]).toEqual([expect.stringMatching(pattern), { track: 'canary' }]);
    const role = [{ id: name, incarnation, host }];
    expect(await app.get(Registry).instances('web')).toMatchObject([{ id: name, incarnation }]);
    expect(await listed(() => store.subscribers(SCOPE))).toMatchObject([{ instanceId: name, incarnation, host }]);
    expect(await listed(async () => (await new Failover(observer).status('writer')).candidates)).toMatchObject(role);
    expect(await listed(async () => (await new ShardGroup(observer, 'indexer').status()).workers)).toMatchObject(role);
    expect(await new Election(observer, '/elections/web.reports').leader()).toMatchObject({ id: name });
  });

  it('differs between two applications of one process', async () => {
    const { start } = await stage();
    const apps = [await start(), await start()];
    const [one, other] = apps.map((app) => app.get(CorralProcess));
    expect([one!.name === other!.name, one!.incarnation === other!.incarnation]).toEqual([false, false]);
    for (const app of apps) await app.close();
  });

  it('requires a name that every role accepts', async () => {
    const { start } = await stage();
    await expect(start({ processName: 'web:0' })).rejects.toThrow('processName: must be');
  });
});
