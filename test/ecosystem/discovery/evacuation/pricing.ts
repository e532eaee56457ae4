/** A Nest service with shards. `/total` calls another instance, without retries. Arguments: the ensemble, its address and its port. */
import 'reflect-metadata';
import { CorralModule, ServeShards, ServiceHttp } from '@corral/nest';
import type { OwnedShard } from '@corral/sharding';
import { Controller, Get, Inject, Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';

const [connect = '', address = '', port = ''] = process.argv.slice(2);

@Controller()
class PricingController {
  constructor(@Inject(ServiceHttp) private readonly http: ServiceHttp) {}

  /** Slow enough that calls are always in flight. */
  @Get('price')
  price(): Promise<string> {
    return delay(100, address);
  }

  @Get('total')
  async total(): Promise<string> {
    return (await this.http.fetch('http://pricing/price')).text();
  }
}

@Injectable()
class Carts {
  @ServeShards('carts', { shards: 12 })
  async serve({ signal }: OwnedShard): Promise<void> {
    await once(signal, 'abort');
  }
}

@Module({
  imports: [
    CorralModule.forRoot({
      connect,
      registerService: { name: 'pricing', address },
      http: { services: ['pricing'], attemptsMax: 1 },
    }),
  ],
  controllers: [PricingController],
  providers: [Carts],
})
class PricingModule {}

const application = await NestFactory.create(PricingModule, new FastifyAdapter());
await application.enableShutdownHooks().listen(Number(port), address);
