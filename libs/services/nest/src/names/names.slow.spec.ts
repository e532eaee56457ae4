import 'reflect-metadata';
import type { CorralUses, JobOptions } from '@corral/sdk/internal';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Injectable, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TestCorral } from '../../testing/index.js';
import { Exclusive } from '../jobs/exclusive.decorator.js';
import { Leader } from '../jobs/leader.decorator.js';

let corral: TestCorral;
let apps: INestApplicationContext[];
let warnings: string[];

beforeEach(() => {
  [corral, apps, warnings] = [new TestCorral(), [], []];
});
afterEach(async () => {
  for (const app of apps) await app.close();
  await corral.close();
});

function jobsWith(options?: JobOptions) {
  @Injectable()
  class Jobs {
    isLeading = false;

    @Exclusive('cleanup', { hasSchedule: true, ...options })
    async cleanUp(): Promise<string> {
      return 'ran';
    }

    @Leader('billing', options)
    settle(): void {
      this.isLeading = true;
    }
  }
  return Jobs;
}

async function start(uses: CorralUses, ...providers: Type[]) {
  const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => warnings.push(line) };
  const root = { module: class Root {}, imports: [corral.module(uses)], providers };
  const app = await NestFactory.createApplicationContext(root, { logger, abortOnError: false });
  apps.push(app);
  await corral.settle();
  return app;
}

const service = (name: string, namespace?: string): CorralUses => ({
  registerService: { name },
  config: namespace === undefined ? undefined : { namespace, application: name },
});

describe('two services with the same job names', () => {
  async function startBoth(options?: JobOptions) {
    const Jobs = jobsWith(options);
    const all: InstanceType<typeof Jobs>[] = [];
    for (const name of ['orders', 'orders', 'users']) all.push((await start(service(name), Jobs)).get(Jobs));
    const results = await Promise.all(all.map((jobs) => jobs.cleanUp()));
    return { runs: results.filter(Boolean).length, leaders: all.map(({ isLeading }) => isLeading) };
  }

  it.each([undefined, { scope: 'service' } as const])('each run their own with the options %j', async (options) => {
    expect(await startBoth(options)).toEqual({ runs: 2, leaders: [true, false, true] });
    expect([warnings, await corral.client.children('/elections')]).toEqual([
      [],
      expect.arrayContaining(['orders.billing', 'users.billing']),
    ]);
  });

  it('share them without a warning with the scope "cluster"', async () => {
    expect(await startBoth({ scope: 'cluster' })).toEqual({ runs: 1, leaders: [true, false, false] });
    expect(warnings).toEqual([]);
  });
});

it('a name stays published while any replica runs, and no longer', async () => {
  const users = () => corral.client.children('/corral/jobs/_users/job:orders.cleanup');
  for (const _replica of [1, 2]) await start(service('orders', 'shop'), jobsWith());
  await apps.shift()!.close();
  await corral.settle();
  expect(await users()).toEqual(['service=orders&namespace=shop']);
  await apps.shift()!.close();
  await corral.settle();
  expect(await users()).toEqual([]);
  await start(service('users'), jobsWith());
  expect(warnings).toEqual([]);
});

it('a service that runs in two environments on one tree is told so in both', async () => {
  for (const namespace of ['prod', undefined, 'prod']) await start(service('pricing', namespace));
  expect(warnings).toEqual([]);
  await start(service('pricing', 'staging'));
  const others = warnings.map(
    (line) => /another namespace.* service="pricing".* otherNamespace="(\w+)"/.exec(line)?.[1],
  );
  expect(others.sort()).toEqual(['prod', 'staging', 'staging']);
});

it('a job of a service without a name fails the start', async () => {
  @Injectable()
  class Jobs {
    @Exclusive('cleanup', { scope: 'service', hasSchedule: true }) async cleanUp(): Promise<void> {}
  }
  await expect(start({}, Jobs)).rejects.toThrow('the job cleanup has the scope "service", but its service has no name');
});

it.each([{ scope: 'services' }, { service: true }, 'service'])('the options %j are rejected', (options) => {
  expect(() => Exclusive('cleanup', options as JobOptions)).toThrow("the options must be { scope: 'service' }");
});
