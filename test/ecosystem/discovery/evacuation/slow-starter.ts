/** A Nest service with default settings that is ready five seconds after it listens. Arguments: the ensemble, its address and its port. */
import 'reflect-metadata';
import { CorralModule, CorralReadinessIndicator } from '@corral/nest';
import { Controller, Get, Headers, HttpCode, Inject, Module, Post, ServiceUnavailableException } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { setTimeout as delay } from 'node:timers/promises';

const WARM_UP_MS = 5000;
const [connect = '', address = '', port = ''] = process.argv.slice(2);
let isWarm = false;

@Controller()
class PricingController {
  constructor(@Inject(CorralReadinessIndicator) private readonly corral: CorralReadinessIndicator) {}

  /** Both Corral and the orchestrator ask here. */
  @Get('ready')
  ready(): string {
    if (!isWarm || this.corral.check().corral.status === 'down') throw new ServiceUnavailableException();
    return 'ready';
  }

  @Post('price')
  @HttpCode(200)
  price(@Headers('x-delay-ms') delayMs: string): Promise<string> {
    if (!isWarm) throw new ServiceUnavailableException('the cache is cold');
    return delay(Number(delayMs), address);
  }
}

@Module({
  imports: [
    CorralModule.forRoot({ connect, registerService: { name: 'pricing', check: { kind: 'http', path: '/ready' } } }),
  ],
  controllers: [PricingController],
})
class PricingModule {}

const application = await NestFactory.create(PricingModule, new FastifyAdapter());
await application.enableShutdownHooks().listen(Number(port), address);
await delay(WARM_UP_MS);
isWarm = true;
