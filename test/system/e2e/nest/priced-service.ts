/** A service whose code names no connection. Its argument is its name, or `bare` for the same route without Corral. */
import 'reflect-metadata';
import { Controller, type DynamicModule, Get } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';

const [name = 'bare'] = process.argv.slice(2);
const corral = name === 'bare' ? undefined : await import('@corral/nest');
const nothing = (): void => undefined;

@Controller()
class Prices {
  @(corral?.ConfigValue('discount') ?? nothing) readonly discount?: number;

  @Get('price')
  price(): object {
    return { discount: this.discount ?? 0 };
  }

  @Get('job')
  @(corral?.Exclusive('cleanup', { hasSchedule: true }) ?? nothing)
  async cleanUp(): Promise<string> {
    return 'ran';
  }

  @(corral?.Leader('billing', { scope: 'service' }) ?? nothing)
  settle(): void {}

  @Get('memory')
  memory(): NodeJS.MemoryUsage {
    globalThis.gc?.();
    globalThis.gc?.();
    return process.memoryUsage();
  }
}

const uses = {
  registerService: { name },
  config: { namespace: 'shop', application: 'pricing' },
  http: { services: [name] },
};
const imports = corral === undefined ? [] : [corral.CorralModule.forRoot(uses)];
const root: DynamicModule = { module: class Root {}, imports, controllers: [Prices] };
const app = await NestFactory.create(root, new FastifyAdapter());
if (process.env['WITHOUT_HOOKS'] === undefined) app.enableShutdownHooks();
if (process.env['OWN_HANDLER'] !== undefined) process.once('SIGTERM', () => console.log('flushing traces'));
await app.listen(0, '127.0.0.1');
console.log(`listening at ${await app.getUrl()}`);
