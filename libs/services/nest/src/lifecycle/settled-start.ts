/**
 * NestJS does not tell when an application has finished starting. After `startAllMicroservices()`, it may call `listen()`, only `init()`, or
 * neither, and then no hook runs at all. Registering at once would send it calls before its hooks have run, and would make the port of a
 * transport the main port of a service that also has HTTP. So the start counts as settled when nothing has happened for a moment.
 */
import { Connection } from '@corral/sdk/internal';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { DiscoveryService, HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import { ConfigExplorer } from '../config/config-explorer.js';
import { ServiceHttp } from '../http/service-http.js';
import { afterListen, hasControllerMethod, onTransportServer } from '../microservices/transport-servers.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { SourceLifeCycle } from '../sources/source-life-cycle.js';
import { disconnectIfGuest } from '../sources/transports/adapt-transport.js';
import { WorkSources } from '../sources/work-sources.js';
import { GracefulShutdown } from './graceful-shutdown.js';
import { ProcessHealth } from './process-health.js';
import { hasRolesOrJobs } from './slow-start.js';

const QUIET_MS = 1000;
/** An application with HTTP routes is probably about to listen. */
const QUIET_WITH_ROUTES_MS = 5000;

@Injectable()
export class SettledStart implements OnModuleInit, OnModuleDestroy {
  #hooks: 'not begun' | 'running' | 'ended' = 'not begun';
  /** The transports whose `listen()` has been called and has not ended. */
  readonly #connecting = new Set<object>();
  /** An application with a transport has not settled before one listens, whatever else it consumes. */
  #expectsTransport = false;
  #hasTransport = false;
  #isClosed = false;
  #cancelTimer: (() => void) | undefined;

  @Inject(HttpAdapterHost) private readonly http!: HttpAdapterHost;
  @Inject(Connection) private readonly connection!: Connection;
  @Inject(DiscoveryService) private readonly discovery!: DiscoveryService;
  @Inject(ProcessHealth) private readonly health!: ProcessHealth;
  @Inject(ServiceRegistrar) private readonly registrar!: ServiceRegistrar;
  @Inject(GracefulShutdown) private readonly shutdown!: GracefulShutdown;
  @Inject(ConfigExplorer) private readonly explorer!: ConfigExplorer;
  @Inject(ServiceHttp) private readonly calls!: ServiceHttp;
  @Inject(SourceLifeCycle) private readonly sourceLifeCycle!: SourceLifeCycle;
  @Inject(WorkSources) private readonly sources!: WorkSources;

  constructor(@Inject(ModulesContainer) private readonly modules: ModulesContainer) {
    onTransportServer(modules, (server) => {
      this.#expectsTransport = true;
      const begin = (): void => {
        this.#connecting.add(server);
        this.#cancelTimer?.();
      };
      const end = (): void => {
        this.#connecting.delete(server);
        this.#hasTransport = true;
        // A transport takes messages from now on, so a shutdown must wait for them even if no hook ever runs.
        this.shutdown.onModuleInit();
        this.shutdown.handleSigterm();
        this.#restartTimer();
      };
      disconnectIfGuest(server);
      afterListen(server, end, begin);
    });
  }

  onModuleInit(): void {
    this.#hooks = 'running';
    this.sources.onLateConsumer(() => this.#restartTimer());
    this.#cancelTimer?.();
    this.shutdown.onStarted(() => {
      this.#hooks = 'ended';
      this.#restartTimer();
      return this.sourceLifeCycle.open();
    });
  }

  onModuleDestroy(): void {
    this.#isClosed = true;
    this.#cancelTimer?.();
  }

  #restartTimer(): void {
    this.#cancelTimer?.();
    if (this.#isClosed || this.#hooks === 'running' || this.#connecting.size > 0) return;
    if (!(this.#expectsTransport ? this.#hasTransport : this.sources.hasConsumers)) return;
    if (this.http.httpAdapter == null) return this.#settle();
    const quietMs = hasControllerMethod(this.modules, 'path') ? QUIET_WITH_ROUTES_MS : QUIET_MS;
    this.#cancelTimer = this.connection.clock.background.after(quietMs, () => this.#settle());
  }

  #settle(): void {
    if (this.#hooks === 'not begun') this.#startWithoutHooks();
    // A test may have replaced the registrar with a mock.
    (this.registrar as Partial<ServiceRegistrar>).settle?.();
  }

  #startWithoutHooks(): void {
    this.explorer.onModuleInit();
    (this.calls as Partial<ServiceHttp>).onModuleInit?.();
    this.health.serving();
    void this.sourceLifeCycle.open();
    if (hasRolesOrJobs(this.discovery))
      log('warn', 'roles and jobs wait for the hooks of the application', {
        remedy: 'call app.init() or app.listen()',
      });
  }
}
