/** A real Nest application with `CorralModule` and its default settings. It registers, and serves its calls over HTTP. */
import 'reflect-metadata';
import { offLoop } from '@corral/client/internal';
import { CorralModule } from '@corral/nest';
import type { MemorySocket } from '@corral/platform/testing';
import { Module } from '@nestjs/common';
import { HttpAdapterHost, NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { hostNameOf, serviceOf } from '../../world/process.js';
import { type Answer, type Connection, Program } from '../../world/program.js';
import type { Launched } from '../../world/scheduler.js';
import { type ConnectedStart, declaredCheckOf } from './start.js';

/** A real server closes only when its last reply has left. */
const LAST_REPLY_MS = 10;

/** The module reads its host's name from the environment, so applications are created one after the other. */
let lastCreation: Promise<unknown> = Promise.resolve();

export function startNest(start: ConnectedStart): Launched {
  const { exit, host, process, world } = start;
  const { cluster } = world;
  const program = new Program(world, process, { crash: exit, healthChanged: () => undefined });
  program.connect = () => httpConnection(cluster.network.connect(cluster.caller, process));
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

/** Speaks as much HTTP/1.1 as the route `/price` needs, whose body is the answer of the program. */
function httpConnection(socket: MemorySocket): Connection {
  let isOpen = true;
  let received = '';
  let settle: ((answer: Answer) => void) | undefined;
  const onEnd = (): void => {
    isOpen = false;
    settle?.('cut');
  };
  socket.on('error', onEnd).on('end', onEnd);
  socket.on('data', (chunk: Buffer) => {
    const [head = '', body = ''] = (received += chunk.toString()).split('\r\n\r\n');
    if (body === '') return;
    received = '';
    isOpen &&= !/^connection: close/im.test(head);
    // Fastify turns a call away that arrives just as it closes.
    settle?.(head.startsWith('HTTP/1.1 200') ? (body as Answer) : 'refused');
  });
  return {
    get isOpen() {
      return isOpen;
    },
    call: () =>
      new Promise((resolve) => {
        settle = resolve;
        socket.write('GET /price HTTP/1.1\r\nhost: service\r\n\r\n');
      }),
    close: () => void socket.destroy(),
  };
}
