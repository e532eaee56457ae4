/** This file starts one service of the demo mesh in the foreground, as a process of its own. */
import 'reflect-metadata';
import { ServiceRegistrar } from '@corral/nest';
import { ConsoleLogger, type INestMicroservice, Logger, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type MicroserviceOptions, Transport } from '@nestjs/microservices';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { CatalogModule } from './catalog/catalog.module.js';
import { OrdersCandidate } from './orders/orders-candidate.js';
import { OrdersModule } from './orders/orders.module.js';
import { PricingModule } from './pricing/pricing.module.js';
import { settings } from './settings.js';
import { StorefrontModule } from './storefront/storefront.module.js';
import { VisitsModule } from './visits/visits.module.js';

const STOREFRONT_PORT = 3000;

// If `mesh.ts` started this process and has exited, the rest of the mesh is gone, so this service stops too.
process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));

/** The function that starts each service, keyed by the service's name on the command line. */
export const services = {
  catalog: () => listen(CatalogModule),
  orders: () => startOrders(),
  pricing: () => listen(PricingModule),
  visits: () => listen(VisitsModule),
  storefront: () => startHttp(StorefrontModule),
} as const;

/** The name of a demo service. */
export type ServiceName = keyof typeof services;

/**
 * Starts the orders service. It joins its failover group after it has registered, because the registration determines the address at which
 * others reach it.
 */
async function startOrders(): Promise<void> {
  const app = await listen(OrdersModule);
  const registration = await app.get(ServiceRegistrar).whenRegistered;
  const { address, port } = registration.instance;
  app.get(OrdersCandidate).takePart(`${address.includes(':') ? `[${address}]` : address}:${port}`);
}

/** Starts Nest's TCP transport on a free port. The service registers itself once the transport listens. */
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

/** Starts an HTTP service, which registers itself once it listens. */
async function startHttp(module: Type): Promise<void> {
  // A wrong setting is reported before the start waits for its configuration.
  const port = settings.port(STOREFRONT_PORT);
  const app = await NestFactory.create<NestFastifyApplication>(module, new FastifyAdapter(), {
    abortOnError: false,
    logger: new DemoLogger(),
  });
  app.enableShutdownHooks();
  await app.listen(port, settings.host);
  new Logger('Demo').log(`listening at ${await app.getUrl()}`);
}

/** Contexts in which Nest tells how it starts, and prints the stack of every lost connection. */
const NEST = new Set<unknown>([
  'NestFactory',
  'InstanceLoader',
  'RoutesResolver',
  'RouterExplorer',
  'NestApplication',
  'NestMicroservice',
  'ClientTCP',
  'Server',
]);

/** Nest's logger, with the lines of the demo and of Corral alone. */
class DemoLogger extends ConsoleLogger {
  constructor() {
    super({ logLevels: ['fatal', 'error', 'warn', 'log'] });
  }

  override log(message: unknown, ...rest: unknown[]): void {
    if (!NEST.has(rest.at(-1))) super.log(message, ...(rest as [string]));
  }

  override error(message: unknown, ...rest: unknown[]): void {
    if (!NEST.has(rest.at(-1))) super.error(message, ...(rest as [string]));
  }
}
