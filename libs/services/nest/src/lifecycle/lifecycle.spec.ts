import 'reflect-metadata';
import type { Transport } from '@corral/client';
import { VirtualTimers } from '@corral/client/testing';
import type { Grant } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { type CorralUses, ExclusiveJobs } from '@corral/sdk/internal';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Controller, Inject, Injectable, Module, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ConfigValue } from '../config/config-value.decorator.js';
import { CorralModule } from '../corral.module.js';
import { startExample, stopExamples } from '../examples/example.fake.js';
import { Exclusive } from '../jobs/exclusive.decorator.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { ServeShards } from '../sharding/serve-shards.decorator.js';

afterEach(stopExamples);

function start(metadata: ModuleMetadata) {
  @Module(metadata)
  class Root {}
  return NestFactory.createApplicationContext(Root, { logger: false, abortOnError: false });
}

describe('a shutdown', () => {
  it('deregisters before the first hook of the root module', async () => {
    let listed: unknown;

    @Injectable()
    class Database {
      constructor(@Inject(Registry) private readonly registry: Registry) {}

      async onModuleDestroy(): Promise<void> {
        listed ??= await this.registry.instances('catalog');
      }
    }

    const corral = { registerService: { name: 'catalog', drainGraceMs: 0 } };
    const { app } = await startExample({ corral, providers: [Database] });
    await app.get(ServiceRegistrar).register({ address: '127.0.0.1', port: 1 });
    await app.close();
    expect(listed).toEqual([]);
  });

  it('goes on after shutdownTimeoutMs if a job does not end', async () => {
    const { app, ensemble } = await startExample({ corral: { shutdownTimeoutMs: 1 } });
    const jobs = app.get(ExclusiveJobs);
    await new Promise((begun) => void jobs.run('endless', 1000, () => new Promise(() => begun(undefined))));
    const closed = app.close();
    await ensemble.settle();
    await ensemble.pass(1);
    await closed;
    expect(jobs.running).toEqual(['endless']);
  });
});

describe('a failed start', () => {
  @Controller()
  class Unwired {
    constructor(@Inject('missing') readonly missing: unknown) {}
  }

  @Injectable()
  class Twice {
    @ServeShards('indexer') one(): void {}
    @ServeShards('indexer') two(): void {}
  }

  const config = { namespace: 'shop', application: 'web' };
  const broken = { provide: 'database', useFactory: () => Promise.reject(new Error('no database')) };
  const unreachable: Transport = { connect: () => ({ write: () => true, end() {}, destroy() {} }) };

  it.each<[string, CorralUses, ModuleMetadata, RegExp]>([
    ['no configuration arrives', { config: { ...config, readyTimeoutMs: 1 } }, {}, /shop\/web/],
    ['an option is invalid', { registerService: { name: 'a/b' } }, {}, /registerService.name/],
    ['a provider fails', { config }, { providers: [broken] }, /no database/],
    ['a controller lacks a dependency', {}, { controllers: [Unwired] }, /missing/],
    ['a decorator is misused', {}, { providers: [Twice] }, /on another method/],
  ])('leaves no timer of the client when %s', async (_when, uses, metadata, message) => {
    const timers = new VirtualTimers();
    const corral = CorralModule.forRoot({ connect: '127.0.0.1:2181', transport: unreachable, timers, ...uses });
    await expect(start({ ...metadata, imports: [corral] })).rejects.toThrow(message);
    for (let turn = 0; turn < 10; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    expect(timers.nextDueMs).toBe(Infinity);
  });
});

describe('a decorated class without CorralModule', () => {
  @Injectable()
  class Billing {
    @ConfigValue('discount', { default: 5 }) discount!: number;
    @ConfigValue('currency') currency!: string;

    @Exclusive('report', { hasSchedule: true })
    async report(grant?: Grant): Promise<string> {
      grant?.throwIfLost();
      return `sent, aborted: ${grant?.signal.aborted}`;
    }
  }

  it('works after new', async () => {
    expect(await new Billing().report()).toBe('sent, aborted: false');
  });

  it('is injected with its defaults, and accepts other values', async () => {
    const billing = (await start({ providers: [Billing] })).get(Billing);
    expect([await billing.report(), billing.discount]).toEqual(['sent, aborted: false', 5]);
    expect(() => billing.currency).toThrow("@ConfigValue('currency') in Billing has no default");
    billing.currency = 'EUR';
    expect(billing.currency).toBe('EUR');
  });
});
