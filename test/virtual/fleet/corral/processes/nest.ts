/** A real Nest application with `CorralModule` and its default settings. It registers, and serves its calls over HTTP. */
import 'reflect-metadata';
import { offLoop } from '@corral/client/internal';
import { CorralModule } from '@corral/nest';
import { fetchOver } from '@corral/platform/testing';
import { Module } from '@nestjs/common';
import { HttpAdapterHost, NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { hostNameOf, serviceOf } from '../../world/process.js';
import { type Answer, Program } from '../../world/program.js';
import type { Launched } from '../../world/scheduler.js';
import { keyOf } from '../../world/world.js';
import { type ConnectedStart, declaredCheckOf } from './start.js';

/** A real server closes only when its last reply has left. */
const LAST_REPLY_MS = 10;

/** The module reads its host's name from the environment, so applications are created one after the other. */
let lastCreation: Promise<unknown> = Promise.resolve();

export function startNest(start: ConnectedStart): Launched {
  const { exit, host, process, world } = start;
  const { cluster } = world;
  const program = new Program(world, process, { crash: exit, healthChanged: () => undefined });
  const fetch = fetchOver(() => cluster.network.connect(cluster.caller, process));
  program.deliver = () =>
    fetch(`http://${keyOf(process)}/price`)
      // Fastify turns a call away that arrives just as it closes.
      .then(async (response) => (response.ok ? ((await response.text()) as Answer) : 'refused'))
      .catch(() => 'cut');
  // Creating an application takes real time, in which virtual time must stand still.
  const created = offLoop((lastCreation = lastCreation.catch(() => undefined).then(() => create(start, program))));
  const listening = (created as Promise<NestFastifyApplication>).then((application) => {
    if (host.hasCrashed) return application;
    cluster.serve(application.getHttpServer(), process, host);
    program.listen();
    application.get(HttpAdapterHost).listening = true;
    return application;
  });
  world.spawn(listening);
  const stop = async (): Promise<void> => {
    await (await listening).close();
    program.terminate(() => world.cluster.clock.setTimeout(exit, LAST_REPLY_MS));
  };
  return { program, stop: () => world.spawn(stop()) };
}

async function create(start: ConnectedStart, program: Program): Promise<NestFastifyApplication> {
  const { address, application, name, port, version } = start.process;
  const corral = CorralModule.forRoot({
    client: start.world.cluster.client({}, start.host),
    registerService: {
      name: serviceOf(application),
      id: name,
      address,
      port,
      version,
      ...declaredCheckOf(start.process),
    },
  });
  @Module({ imports: [corral] })
  class ServiceModule {
    /** The application closes its database here, so a call that is still in progress fails. */
    onModuleDestroy(): void {
      program.closePort();
      program.dropCalls();
    }
  }

  const adapter = new FastifyAdapter();
  const fastify = adapter.getInstance();
  fastify.get('/health', (_request, reply) => reply.code(program.readiness === 'ok' ? 200 : 503).send());
  fastify.get('/price', () => program.serve());
  const hostName = process.env['CORRAL_HOST_NAME'];
  process.env['CORRAL_HOST_NAME'] = hostNameOf(start.process);
  try {
    const options = { abortOnError: false, logger: false as const };
    const created = await NestFactory.create<NestFastifyApplication>(ServiceModule, adapter, options);
    await created.init();
    await fastify.ready();
    return created;
  } finally {
    process.env['CORRAL_HOST_NAME'] = hostName;
  }
}
