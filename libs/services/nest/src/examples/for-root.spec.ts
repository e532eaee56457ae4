import 'reflect-metadata';
import { NoInstanceError, Registry } from '@corral/registry';
import { ExclusiveJobs } from '@corral/sdk/internal';
import { afterEach, expect, it, jest } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { IsInt } from 'class-validator';
import { ConfigClass } from '../config/typed-config.js';
import { LiveConfigService } from '../config/live-config.service.js';
import { CorralModule } from '../corral.module.js';
import { ServiceHttp } from '../http/service-http.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { startExample, stopExamples } from './example.fake.js';

afterEach(stopExamples);

it("forRoot('shop/pricing') follows the configuration, and names the service and its jobs", async () => {
  const { observer: client } = await startExample({ values: { discount: 5 } });
  const imports = [CorralModule.forRoot('shop/pricing', { client, registerService: { drainGraceMs: 0, port: 1 } })];
  const app = await NestFactory.createApplicationContext({ module: class Root {}, imports }, { logger: false });
  await app.get(ServiceRegistrar).register({ address: '127.0.0.1' });
  expect(app.get(LiveConfigService).get('discount')).toBe(5);
  expect(await app.get(Registry).instances('pricing')).toMatchObject([{ port: 1 }]);
  expect(app.get(ExclusiveJobs).nameOf({ name: 'report' })).toBe('pricing.report');
  await expect(app.get(ServiceHttp).fetch('http://catalog/products')).rejects.toThrow(NoInstanceError);
  await app.close();
});

it('stays open for the shutdown hooks of a global module that is imported before it, as a queue is', async () => {
  const { observer: client } = await startExample({ values: { discount: 5 } });
  let outcome: unknown;
  const useFactory = (http: ServiceHttp) => ({
    onApplicationShutdown: async () => (outcome = await http.fetch('http://catalog/').catch((error: unknown) => error)),
  });
  const queue = {
    module: class Queue {},
    global: true,
    providers: [{ provide: 'worker', inject: [ServiceHttp], useFactory }],
  };
  const imports = [queue, CorralModule.forRoot('shop/pricing', { client })];
  await (await NestFactory.createApplicationContext({ module: class Root {}, imports }, { logger: false })).close();
  expect(outcome).toBeInstanceOf(NoInstanceError);
});

it.each([true, false])('counts a getter as a read at the start with a name or with options: %s', async (hasName) => {
  @ConfigClass('cart')
  class Cart {
    @IsInt() size!: number;
    get double() {
      return 2 * this.size;
    }
  }
  const { observer: client } = await startExample({ values: { cart: { size: 5 } } });
  const root = hasName
    ? CorralModule.forRoot('shop/pricing', { client })
    : CorralModule.forRoot({ client, config: { namespace: 'shop', application: 'pricing' } });
  const useFactory = (cart: Cart, { startReads }: LiveConfigService) => {
    const note = jest.spyOn(startReads, 'note');
    return [cart.double, ...note.mock.calls.map(([path]) => path)];
  };
  const providers = [{ provide: 'read', inject: [Cart, LiveConfigService], useFactory }];
  const imports = [root, CorralModule.forFeature([Cart])];
  const app = await NestFactory.createApplicationContext(
    { module: class Root {}, imports, providers },
    { logger: false },
  );
  expect(app.get('read')).toEqual([10, 'cart.size']);
  await app.close();
});

it('forRoot rejects a name without a namespace', () => {
  expect(() => CorralModule.forRoot('pricing')).toThrow('namespace/application');
});
