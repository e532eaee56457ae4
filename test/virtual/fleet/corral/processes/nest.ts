/**
 * A real Nest application like the README's example, with the default settings of `CorralModule`. It registers, serves its calls over
 * HTTP, and follows its configuration through a class.
 */
import 'reflect-metadata';
import {
  ConfigClass,
  ConfigNotReadyError,
  CorralModule,
  type CorralOptions,
  CorralProcess,
  LiveConfigService,
  OnConfigChange,
} from '@corral/nest';
import { offLoop } from '@corral/timing';
import { Inject, Module, type Provider, type Type } from '@nestjs/common';
import { HttpAdapterHost, NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { IsString, ValidateBy } from 'class-validator';
import { describeProcess, hostNameOf, isDirect, serviceOf } from '../../world/process.js';
import { Program } from '../../world/program.js';
import { PROFILE } from '../../world/release.js';
import type { Launched } from '../../world/scheduler.js';
import { NAMESPACE } from '../servers.js';
import { priceConnection } from './price-connection.js';
import { type ConnectedStart, declaredCheckOf } from './start.js';

/** A real server closes only when its last reply has left. */
const LAST_REPLY_MS = 10;

type Values = Readonly<Record<'defaults' | 'own', string>>;

/** The module reads its host's name from the environment, so each application waits until the one before has read its own. */
let lastNaming: Promise<unknown> = Promise.resolve();

export function startNest(start: ConnectedStart): Launched {
  const { exit, host, process, world } = start;
  const { cluster } = world;
  const program = new Program(world, process, { crash: exit, healthChanged: () => undefined });
  program.connect = () => priceConnection(cluster.network.connect(cluster.caller, process));
  const listen = (application: NestFastifyApplication): NestFastifyApplication => {
    if (host.hasCrashed) return application;
    cluster.serve(application.getHttpServer(), process, host);
    program.listen();
    process.registeredAtMs = world.nowMs;
    application.get(HttpAdapterHost).listening = true;
    return application;
  };
  const listening = create(start, program).then(listen, (error: unknown) => {
    if (!(error instanceof ConfigNotReadyError)) throw error;
    world.log(`  ${describeProcess(process)} fails to start: ${error.message}`);
    return void exit();
  });
  world.spawn(listening);
  const stop = async (): Promise<void> => {
    program.disarm();
    await (await listening)?.close();
    program.terminate(() => cluster.clock.setTimeout(exit, LAST_REPLY_MS));
  };
  return { program, stop: () => world.spawn(stop()) };
}

/** Creating an application takes real time, in which virtual time must stand still. It moves only while the module waits for Corral. */
async function create(start: ConnectedStart, program: Program): Promise<NestFastifyApplication> {
  let letTimeMove = stopTime();
  let onNamed!: () => void;
  const turn = lastNaming;
  lastNaming = new Promise<void>((resolve) => (onNamed = resolve));
  await turn;
  const hostName = process.env['CORRAL_HOST_NAME'];
  process.env['CORRAL_HOST_NAME'] = hostNameOf(start.process);
  let isNamed = false;
  const endNaming = (): void => {
    if (isNamed) return;
    isNamed = true;
    process.env['CORRAL_HOST_NAME'] = hostName;
    onNamed();
    letTimeMove();
  };
  const milestones: Provider[] = [
    { provide: 'named', inject: [CorralProcess], useFactory: endNaming },
    { provide: 'configured', inject: ['named', LiveConfigService], useFactory: () => (letTimeMove = stopTime()) },
  ];
  try {
    const adapter = new FastifyAdapter();
    const fastify = adapter.getInstance();
    fastify.get('/health', (_request, reply) => reply.code(program.readiness === 'ok' ? 200 : 503).send());
    fastify.get('/price', () => program.serve());
    const root = moduleOf(start, program, milestones);
    const options = { abortOnError: false, logger: false as const };
    const created = await NestFactory.create<NestFastifyApplication>(root, adapter, options);
    await created.init();
    await fastify.ready();
    return created;
  } finally {
    endNaming();
    letTimeMove();
  }
}

/** Virtual time stands still until the returned function is called. */
function stopTime(): () => void {
  let end!: () => void;
  void offLoop(new Promise<void>((resolve) => (end = resolve)));
  return end;
}

function moduleOf(start: ConnectedStart, program: Program, providers: Provider[]): Type {
  const Settings = settingsClassOf(new WeakRef(program));

  /** The program runs whatever the injected object holds, so the judges see what a controller would read. */
  class Follower {
    constructor(@Inject(Settings) private readonly settings: Values) {}

    @OnConfigChange(Settings)
    follow(): void {
      program.run({ own: this.settings.own, defaults: this.settings.defaults });
      // A program that shuts down can no longer crash, but it follows its configuration until it exits.
      if (start.process.leavingAtMs < Infinity) program.disarm();
    }

    onApplicationBootstrap(): void {
      this.follow();
    }
  }

  @Module({
    imports: [CorralModule.forRoot(optionsOf(start)), CorralModule.forFeature([Settings])],
    providers: [...providers, Follower],
  })
  class ServiceModule {
    /** The application closes its database here, so a call that is still in progress fails. */
    onModuleDestroy(): void {
      program.closePort();
      program.dropCalls();
    }
  }
  return ServiceModule;
}

/** class-validator keeps every class for ever, so the class must not keep the program, and with it the whole world. */
function settingsClassOf(program: WeakRef<Program>): Type<Values> {
  @ConfigClass('')
  class Settings {
    @ValidateBy({
      name: 'isAccepted',
      validator: {
        validate: (_own, context) => program.deref()!.objection(context!.object as Values) === undefined,
        defaultMessage: () => 'the program does not accept these values',
      },
    })
    readonly own: string = '';

    @IsString() readonly defaults: string = '';
  }
  return Settings;
}

function optionsOf({ host, process, servers, urls, world }: ConnectedStart): CorralOptions {
  const { address, application, hasProfile, labels, name, port, registers, token, version } = process;
  const registerService = { name: serviceOf(application), address, port, version, ...declaredCheckOf(process) };
  return {
    // These are the connections that the options `connect` and `url` open, but in the simulated network.
    ...(isDirect(process)
      ? { client: world.cluster.client({}, host) }
      : { api: servers.remoteApi(host, urls, token, { acceptStale: true }) }),
    processName: name,
    config: { namespace: NAMESPACE, application, labels, profiles: hasProfile ? [PROFILE] : [] },
    ...(registers && { registerService }),
  };
}
