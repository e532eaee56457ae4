/** A NestJS service that answers with its value `version`. Usage: `nest-service.js CONNECT NAME PORT TRACK`. */
import { ConfigClass, CorralModule, OnConfigChange } from '@corral/nest';
import { Controller, Get, Module, type OnModuleInit } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { IsString, NotEquals } from 'class-validator';
import { type Fault, LATER_MS } from './faults.js';

const [connect = '', instanceId = '', port = '', track = ''] = process.argv.slice(2);

@ConfigClass('')
class Settings {
  @IsString() readonly version: string = '';
  @NotEquals('nest-fails-validation') readonly fault: Fault = 'none';
}

@Controller()
class VersionController implements OnModuleInit {
  constructor(private readonly settings: Settings) {}

  @Get()
  version(): string {
    return this.settings.version;
  }

  onModuleInit(): void {
    this.use();
  }

  /** The service reads `fault` at its start. Without a handler for it, a change would wait for a restart and never reach `use`. */
  @OnConfigChange('fault')
  followFault(): void {
    console.log(`has the fault ${this.settings.fault}`);
  }

  @OnConfigChange('version')
  use(): void {
    const { fault, version } = this.settings;
    console.log(`runs ${version}`);
    if (fault === 'nest-crashes') process.exit(1);
    if (fault === 'nest-crashes-later') setTimeout(() => process.exit(1), LATER_MS);
    if (fault === 'nest-handler-throws') throw new Error('failed to resize the pool');
  }
}

@Module({
  imports: [
    CorralModule.forRoot({
      connect,
      config: { namespace: 'shop', application: 'web', instanceId, labels: { track }, readyTimeoutMs: 120_000 },
    }),
    CorralModule.forFeature([Settings]),
  ],
  controllers: [VersionController],
})
class ServiceModule {}

const app = await NestFactory.create(ServiceModule, new FastifyAdapter(), { logger: ['error', 'warn'] });
app.enableShutdownHooks();
await app.listen(Number(port), '127.0.0.1');
