/** How each service of the mesh is started, in the foreground, as a process of its own. */
import 'reflect-metadata';
import { ServiceRegistrar } from '@corral/nest';
import { type INestMicroservice, Logger, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type MicroserviceOptions, Transport } from '@nestjs/microservices';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { CatalogModule } from './catalog/catalog.module.js';
import { OrdersCandidate } from './orders/orders-candidate.js';
import { OrdersModule } from './orders/orders.module.js';
import { PricingModule } from './pricing/pricing.module.js';
import { DemoLogger } from './demo-logger.js';
import { settings } from './settings.js';
import { StorefrontModule } from './storefront/storefront.module.js';
import { VisitsModule } from './visits/visits.module.js';

const STOREFRONT_PORT = 3000;

// Started by `mesh.ts` and left alone: there is no mesh any more.
process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));

/** By the name that the command line knows. */
export const services = {
  catalog: () => listen(CatalogModule),
  orders: () => startOrders(),
  pricing: () => listen(PricingModule),
  visits: () => listen(VisitsModule),
  storefront: () => startHttp(StorefrontModule),
} as const;

/** A name of a service. */
export type ServiceName = keyof typeof services;

/** The registry finds out where others reach this instance; its failover group needs to know. */
async function startOrders(): Promise<void> {
  const app = await listen(OrdersModule);
  const registration = await app.get(ServiceRegistrar).whenRegistered;
  const { address, port } = registration.instance;
  app.get(OrdersCandidate).takePart(`${address.includes(':') ? `[${address}]` : address}:${port}`);
}

/** Starts Nest's TCP transport on a free port. The service registers itself when that listens. */
async function listen(module: Type): Promise<INestMicroservice> {
  const app = await NestFactory.createMicroservice<MicroserviceOptions>(module, {
    abortOnError: false,
    logger: new DemoLogger(),
    transport: Transport.TCP,
    options: { host: settings.host, port: settings.port(0) },
  });
  app.enableShutdownHooks();
  await app.listen();
  return app;
}

/** HTTP registers itself when it listens. */
async function startHttp(module: Type): Promise<void> {
  const app = await NestFactory.create<NestFastifyApplication>(module, new FastifyAdapter(), {
    abortOnError: false,
    logger: new DemoLogger(),
  });
  app.enableShutdownHooks();
  await app.listen(settings.port(STOREFRONT_PORT), settings.host);
  new Logger('Demo').log(`listening at ${await app.getUrl()}`);
}
