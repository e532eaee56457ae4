import 'reflect-metadata';
import { CorralModule } from '@corral/nest';
import { NestFactory } from '@nestjs/core';
import { url } from './kit.mjs';

const QUIET = { logger: ['error', 'warn'], abortOnError: false };

/** Applies decorators to a method, in the order in which they would be written. */
export function decorate({ prototype }, method, ...decorators) {
  const descriptor = Object.getOwnPropertyDescriptor(prototype, method);
  Object.defineProperty(prototype, method, Reflect.decorate(decorators, prototype, method, descriptor));
}

export const moduleOf = (provider, options = {}, imports = []) => ({
  module: class Application {},
  imports: [
    typeof options === 'string'
      ? CorralModule.forRoot(options)
      : CorralModule.forRoot({ url, jobScope: 'cluster', ...options }),
    ...imports,
  ],
  providers: [provider],
});

export const startWorker = (module) => NestFactory.createApplicationContext(module, QUIET);

export async function startServer(module) {
  const app = await NestFactory.create(module, QUIET);
  await app.listen(0, '127.0.0.1');
  return app;
}
