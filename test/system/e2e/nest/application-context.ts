/** A NestJS application without a server, for tests in folders that do not import NestJS. */
import { CorralModule, type CorralOptions, type ServiceClientOptions } from '@corral/nest';
import type { INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';

class Application {}

export function startApplication(
  options: CorralOptions,
  clients: readonly ServiceClientOptions[] = [],
): Promise<INestApplicationContext> {
  const imports = [CorralModule.forRoot(options), CorralModule.forClients(clients)];
  return NestFactory.createApplicationContext({ module: Application, imports }, { logger: false, abortOnError: false });
}
