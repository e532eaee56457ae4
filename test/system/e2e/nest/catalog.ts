/** A NestJS service with Corral's module: `catalog.js CONNECT ID PORT TRACK DRAIN_MS`. */
import { setTimeout as delay } from 'node:timers/promises';
import { ConfigValue, CorralModule } from '@corral/nest';
import { Controller, Get, Module, Query } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';

const [connect = '', id = '', port, track = '', drainMs] = process.argv.slice(2);

@Controller()
class CatalogController {
  @ConfigValue('greeting') readonly greeting!: string;
  @ConfigValue('workers') readonly workers!: number;

  @Get('work')
  async work(@Query('ms') ms = '0'): Promise<object> {
    await delay(Number(ms));
    return { id, pid: process.pid, greeting: this.greeting };
  }

  @Get('metrics')
  metrics(): string {
    return `process_start_time_seconds ${performance.timeOrigin / 1000}\n`;
  }
}

@Module({
  imports: [
    CorralModule.forRoot({
      connect,
      sessionTimeoutMs: 30_000,
      registerService: { name: 'catalog', id, tags: ['metrics'], drainGraceMs: Number(drainMs) },
      config: { namespace: 'shop', application: 'catalog', labels: { track }, readyTimeoutMs: 120_000 },
    }),
  ],
  controllers: [CatalogController],
})
class CatalogModule {}

const application = await NestFactory.create(CatalogModule, new FastifyAdapter());
await application.enableShutdownHooks().listen(Number(port), '127.0.0.1');
