/** A NestJS application without a server, for tests in folders that do not import NestJS. */
import { CorralModule, type CorralOptions } from '@corral/nest';
import type { INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';

export function startApplication(options: CorralOptions): Promise<INestApplicationContext> {
  return NestFactory.createApplicationContext(CorralModule.forRoot(options), { logger: false, abortOnError: false });
}
