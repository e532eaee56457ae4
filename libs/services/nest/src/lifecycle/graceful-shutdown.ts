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
import { setTimeout as delay } from 'node:timers/promises';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { onTransportServer, protocolOf } from '../microservices/transport-servers.js';
import type { Server } from '../microservices/types.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { ShardWorkers } from '../sharding/shard-workers.js';
import { SourceLifeCycle } from '../sources/source-life-cycle.js';
import { adaptTransport } from '../sources/transports/adapt-transport.js';
import { WorkSources } from '../sources/work-sources.js';
import { ProcessHealth } from './process-health.js';
import { trackMessages } from './track-requests.js';

/**
 * A shutdown waits this long for replies, because a transport writes a reply after its handler has ended, and discards unwritten replies
 * when it closes.
 */
const REPLY_MS = 100;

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
  #hasTransport = false;
  #isAttached = false;
  #isHandlingSigterm = false;
  #drained: Promise<void> | undefined;

  @Inject(HttpAdapterHost) private readonly http!: HttpAdapterHost;
  @Inject(WorkSources) private readonly sources!: WorkSources;
  @Inject(SourceLifeCycle) private readonly consumers!: SourceLifeCycle;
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
    const messages = this.activity.attachMessages(protocol !== undefined);
    trackMessages(server, messages, this.health, onCall);
    adaptTransport(server, this.sources, messages);
    const close = server.close.bind(server) as () => unknown;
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
    const { activity, consumers, jobs, methods, registrar, sources } = this;
    const { clock } = this.connection;
    const endsAtMs = clock.nowMs() + (this.options.shutdownTimeoutMs ?? SHUTDOWN_TIMEOUT_MS_DEFAULT);
    void sources.stop('queue', 'subscription');
    const work = {
      activity,
      jobs,
      state: this.health,
      deregister: async (limitMs: number) =>
        void (await Promise.all([(registrar as Partial<ServiceRegistrar>).leave?.(limitMs), consumers.leave()])),
      stopAccepting: () => void sources.stop('server'),
      stopRoles: async () => (methods as Partial<ShardWorkers>).beforeApplicationShutdown?.(),
    };
    await finishWork(work, this.options, { clock, log });
    const messages = activity.attachMessages(false);
    if (this.#hasTransport || sources.has('server')) await delay(REPLY_MS);
    if (!sources.has('closing')) return;
    const ended = sources.stop('closing').then(() => messages.ended());
    await endsWithin(clock, Math.max(0, Math.ceil(endsAtMs - clock.nowMs())), ended);
  }
}
