import { messageOf } from '@corral/primitives';
import {
  Connection,
  type CorralOptions,
  ExclusiveJobs,
  finishWork,
  ServerActivity,
  SHUTDOWN_TIMEOUT_MS_DEFAULT,
  supervisorLink,
} from '@corral/sdk/internal';
import { endsWithin } from '@corral/timing';
import {
  Inject,
  Injectable,
  Module,
  type OnApplicationBootstrap,
  type OnApplicationShutdown,
  type OnModuleDestroy,
} from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import type { Server as HttpServer } from 'node:http';
import { constants } from 'node:os';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { ConsumerGate } from '../microservices/consumer-gate.js';
import { QueueLibraries } from '../microservices/queue-libraries.js';
import { prepareStop, type StopConsuming } from '../microservices/stop-consuming.js';
import { hasHiddenTransport, onTransportServer, protocolOf } from '../microservices/transport-servers.js';
import type { Server } from '../microservices/types.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { ShardWorkers } from '../sharding/shard-workers.js';
import { ProcessHealth } from './process-health.js';
import { trackMessages } from './track-requests.js';

/**
 * A shutdown waits this long for replies, because a transport writes a reply after its handler has ended, and discards unwritten replies
 * when it closes.
 */
const REPLY_MS = 100;

/** NestJS keeps the server of grpc-js in this field while it listens. */
interface GrpcServer {
  readonly grpcClient?: { tryShutdown(onClosed: () => void): void } | null;
}

/** NestJS calls the hooks of this module last during a start, and first during a shutdown. */
@Module({})
export class FirstToStopModule implements OnApplicationBootstrap, OnModuleDestroy {
  readonly starts: (() => unknown)[] = [];
  readonly drains: (() => Promise<void>)[] = [];

  async onApplicationBootstrap(): Promise<void> {
    await Promise.all(this.starts.map((started) => started()));
  }

  async onModuleDestroy(): Promise<void> {
    await Promise.all(this.drains.map((drain) => drain()));
  }
}

/** Stops consuming, deregisters, hands work over, and waits for requests and jobs, before any shutdown hook of the application runs. */
@Injectable()
export class GracefulShutdown {
  readonly #brokerStops: StopConsuming[] = [];
  /** A custom transport can be stopped only by closing it. */
  readonly #customCloses: StopConsuming[] = [];
  readonly #grpcServers: GrpcServer[] = [];
  #hasTransport = false;
  #isAttached = false;
  #isHandlingSigterm = false;
  #drained: Promise<void> | undefined;

  @Inject(HttpAdapterHost) private readonly http!: HttpAdapterHost;
  @Inject(QueueLibraries) private readonly queues!: QueueLibraries;
  @Inject(ConsumerGate) private readonly gate!: ConsumerGate;
  @Inject(ExclusiveJobs) private readonly jobs!: ExclusiveJobs;
  @Inject(Connection) private readonly connection!: Connection;
  @Inject(ProcessHealth) private readonly health!: ProcessHealth;

  constructor(
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
    @Inject(ServiceRegistrar) private readonly registrar: ServiceRegistrar,
    @Inject(ShardWorkers) private readonly methods: ShardWorkers,
    @Inject(ServerActivity) private readonly activity: ServerActivity,
  ) {
    // NestJS stops modules by their distance from the root, and global ones last. The order is fixed with the first hook.
    for (const module of modules.values()) {
      if (module.metatype === FirstToStopModule) module.distance = -1;
      // Other global modules, such as a queue that waits for its jobs, still call services in their last hooks.
      else if (module.hasProvider(OPTIONS_IN_FORCE)) module.distance = Infinity;
    }
    onTransportServer(modules, (server) => this.#attach(server));
  }

  onModuleInit(): void {
    if (this.#isAttached) return;
    this.#isAttached = true;
    if (hasHiddenTransport(this.modules))
      log(
        'warn',
        'calls to microservices are neither drained nor counted, because NestJS does not tell of its transports',
        {
          remedy: 'upgrade @nestjs/core and @nestjs/microservices to 11.1.4 or later',
        },
      );
    // A test may have replaced the registrar with a mock.
    if (this.registrar instanceof ServiceRegistrar) this.health.attachRegistrar(this.registrar);
    supervisorLink()?.attach(
      this.health,
      () => this.registrar,
      () => this.drain(),
    );
    this.onStarted(() => {
      this.health.started();
      this.handleSigterm();
    });
    this.#firstToStop?.drains.push(() => this.drain());
    const server = this.http.httpAdapter?.getHttpServer() as HttpServer | undefined;
    if (typeof server?.prependListener === 'function') this.activity.attachHttp(server);
    // NestJS awaits this method before any hook, and `return503OnClosing` refuses requests from then on, while callers still send them.
    const adapter = this.http.httpAdapter as { beforeClose?: () => unknown } | undefined;
    const beforeClose = adapter?.beforeClose?.bind(adapter);
    if (adapter && beforeClose) adapter.beforeClose = () => this.drain().then(beforeClose);
  }

  /** Calls the listener after the last `onApplicationBootstrap` hook. The start waits for a promise that the listener returns. */
  onStarted(listener: () => unknown): void {
    this.#firstToStop?.starts.push(listener);
  }

  get #firstToStop(): FirstToStopModule | undefined {
    const instances = [...this.modules.values()].map(({ instance }): unknown => instance);
    return instances.find((instance) => instance instanceof FirstToStopModule);
  }

  /** Lets SIGTERM begin the shutdown from now on. */
  handleSigterm(): void {
    if (this.#isHandlingSigterm || this.#drained !== undefined || supervisorLink() !== undefined) return;
    this.#isHandlingSigterm = true;
    process.prependOnceListener('SIGTERM', this.#onSigterm);
  }

  /** Runs the graceful shutdown once. Later calls return the same promise. */
  drain(): Promise<void> {
    return (this.#drained ??= this.#drain());
  }

  /** Another handler may never close the application, so the drain begins in any case. Without one, the process ends after the drain. */
  readonly #onSigterm = (): void => {
    void (process.listenerCount('SIGTERM') > 0 ? this.drain() : this.#drainAndExit());
  };

  async #drainAndExit(): Promise<void> {
    try {
      await this.drain();
      // A subscriber that ends without closing counts as crashed, and releases wait for it until its lease expires.
      const corral = [...this.modules.values()].find((module) => module.hasProvider(OPTIONS_IN_FORCE));
      await (corral!.instance as unknown as OnApplicationShutdown).onApplicationShutdown();
    } finally {
      process.kill(process.pid, 'SIGTERM');
      // The first process of a container ignores a signal that it does not handle.
      process.exit(128 + constants.signals.SIGTERM);
    }
  }

  #attach(server: Server): void {
    this.#hasTransport = true;
    const protocol = protocolOf(server);
    const onCall = protocol === 'grpc' ? (): void => this.activity.noteCall() : undefined;
    trackMessages(server, this.activity.attachMessages(protocol !== undefined), this.health, onCall);
    if (protocol === 'grpc') this.#grpcServers.push(server as GrpcServer);
    if (protocol === undefined) {
      const addHandler = server.addHandler.bind(server);
      server.addHandler = (pattern: unknown, handler, ...rest) => addHandler(pattern, this.gate.hold(handler), ...rest);
    }
    let close = server.close.bind(server) as () => unknown;
    const stop = prepareStop(server, this.gate);
    if (stop !== undefined) this.#brokerStops.push(stop);
    else if (protocol === undefined) {
      const closeNow = close;
      this.#customCloses.push(async () => {
        // NestJS closes the transport again later.
        close = () => undefined;
        await closeNow();
      });
    }
    // A microservice closes its server before it calls any hook, so the drain must begin here. In a hybrid application, closing the server
    // does not end the application, so no drain begins.
    server.close = async () => {
      if (this.http.httpAdapter == null) await this.drain();
      return close();
    };
  }

  async #drain(): Promise<void> {
    process.off('SIGTERM', this.#onSigterm);
    this.health.stopping();
    this.gate.cancelJoins();
    const { activity, jobs, methods, registrar } = this;
    const { clock } = this.connection;
    const endsAtMs = clock.nowMs() + (this.options.shutdownTimeoutMs ?? SHUTDOWN_TIMEOUT_MS_DEFAULT);
    // The stops count as work in progress, so the shutdown waits for them, and then for the handlers that have begun meanwhile.
    const messages = activity.attachMessages(false);
    for (const stop of [...this.#brokerStops, ...this.queues.stops()]) void messages.during(() => stopLogged(stop));
    const work = {
      activity,
      jobs,
      state: this.health,
      deregister: async (limitMs: number) => (registrar as Partial<ServiceRegistrar>).leave?.(limitMs),
      // A caller that Corral cannot see keeps its connection until gRPC's GOAWAY, and NestJS would cancel its calls instead of sending that.
      // The closing counts as a stream, because it also waits for the streams whose handlers have returned.
      stopAccepting: () => {
        for (const { grpcClient } of this.#grpcServers) grpcClient?.tryShutdown(messages.begin(() => true));
      },
      stopRoles: async () => (methods as Partial<ShardWorkers>).beforeApplicationShutdown?.(),
    };
    await finishWork(work, this.options, { clock, log });
    if (this.#hasTransport) await delay(REPLY_MS);
    if (this.#customCloses.length === 0) return;
    const ended = Promise.all(this.#customCloses.map(stopLogged)).then(() => messages.ended());
    await endsWithin(clock, Math.max(0, Math.ceil(endsAtMs - clock.nowMs())), ended);
  }
}

async function stopLogged(stop: StopConsuming): Promise<void> {
  await stop().catch((error: unknown) => log('warn', 'failed to stop consuming', { error: messageOf(error) }));
  // A message that has just arrived reaches its handler only after it is deserialized.
  await nextTurn();
}
