import type { Server as HttpServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  Module,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import type { Server } from '../microservices/types.js';
import { type CorralOptions, OPTIONS_IN_FORCE } from '../corral-options.js';
import { ExclusiveJobs } from '../jobs/exclusive-jobs.js';
import { onTransportServer } from '../microservices/transport-servers.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from '../registration/service-registrar.js';
import { ShardWorkers } from '../sharding/shard-workers.js';
import { endsWithin } from './background-work.js';
import { ProcessHealth } from './process-health.js';
import { ServerActivity } from './server-activity.js';

/** This default leaves time for the application's hooks within the 30 s that Kubernetes grants by default. */
const TIMEOUT_MS_DEFAULT = 20_000;
/**
 * A shutdown waits this long for replies, because a transport writes a reply after its handler has ended, and discards unwritten replies
 * when it closes.
 */
const REPLY_MS = 100;
/** Only a shutdown hook ends an endless stream, so the hooks must not wait long for one. */
const STREAM_TIMEOUT_MS_DEFAULT = 5000;
const STREAM_POLL_MS = 100;

/** NestJS calls the hooks of this module last during a start, and first during a shutdown. */
@Module({})
export class FirstToStopModule implements OnApplicationBootstrap, OnModuleDestroy {
  readonly starts: (() => void)[] = [];
  readonly drains: (() => Promise<void>)[] = [];

  onApplicationBootstrap(): void {
    for (const started of this.starts) started();
  }

  async onModuleDestroy(): Promise<void> {
    await Promise.all(this.drains.map((drain) => drain()));
  }
}

/** Deregisters, hands work over, and waits for requests and jobs, before any shutdown hook of the application runs. */
@Injectable()
export class GracefulShutdown {
  readonly #leavers: readonly Partial<BeforeApplicationShutdown>[];
  readonly #timeoutMs: number;
  readonly #streamTimeoutMs: number;
  #hasTransport = false;
  #drained: Promise<void> | undefined;

  @Inject(HttpAdapterHost) private readonly http!: HttpAdapterHost;
  @Inject(ExclusiveJobs) private readonly jobs!: ExclusiveJobs;
  @Inject(ProcessHealth) private readonly health!: ProcessHealth;

  constructor(
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
    @Inject(OPTIONS_IN_FORCE) options: CorralOptions,
    @Inject(ServiceRegistrar) registrar: ServiceRegistrar,
    @Inject(ShardWorkers) methods: ShardWorkers,
    @Inject(ServerActivity) private readonly activity: ServerActivity,
  ) {
    this.#leavers = [registrar, methods];
    this.#timeoutMs = options.shutdownTimeoutMs ?? TIMEOUT_MS_DEFAULT;
    this.#streamTimeoutMs = options.shutdownStreamTimeoutMs ?? STREAM_TIMEOUT_MS_DEFAULT;
    // NestJS stops modules by their distance from the root, and global ones last. The order is fixed with the first hook.
    for (const module of modules.values()) if (module.metatype === FirstToStopModule) module.distance = -1;
    onTransportServer(modules, (server) => this.#attach(server));
  }

  onModuleInit(): void {
    for (const { instance } of this.modules.values()) {
      if (!(instance instanceof FirstToStopModule)) continue;
      instance.starts.push(() => this.health.started());
      instance.drains.push(() => this.drain());
    }
    const server = this.http.httpAdapter?.getHttpServer() as HttpServer | undefined;
    if (typeof server?.prependListener === 'function') this.activity.attachHttp(server);
  }

  /** Runs the graceful shutdown once. Later calls return the same promise. */
  drain(): Promise<void> {
    return (this.#drained ??= this.#drain());
  }

  #attach(server: Server): void {
    this.#hasTransport = true;
    this.activity.attachTransport(server);
    const close = server.close.bind(server) as () => unknown;
    // A microservice closes its server before it calls any hook, so the drain must begin here. In a hybrid application, closing the server
    // does not end the application, so no drain begins.
    server.close = async () => {
      if (this.http.httpAdapter == null) await this.drain();
      return close();
    };
  }

  async #drain(): Promise<void> {
    const requests = this.activity.beginShutdown();
    const streamsEndAtMs = performance.now() + this.#streamTimeoutMs;
    this.health.stopping();
    const jobs = this.jobs.stop();
    await Promise.all(this.#leavers.map(async (leaver): Promise<unknown> => leaver.beforeApplicationShutdown?.()));
    // The second wait is for requests that arrived during the first.
    const idle = Promise.all([jobs, requests.ended()]).then(() => requests.ended());
    const streamTimer = setInterval(() => {
      const streams = performance.now() < streamsEndAtMs ? 0 : requests.releaseStreams();
      if (streams > 0)
        log('info', 'shutting down with open streams; raise shutdownStreamTimeoutMs to wait longer', { streams });
    }, STREAM_POLL_MS);
    if (!(await endsWithin(this.#timeoutMs, idle).finally(() => clearInterval(streamTimer)))) {
      log('warn', 'shutting down with work in progress; raise shutdownTimeoutMs to wait longer', {
        requests: requests.size,
        jobs: this.jobs.running.join(','),
        waitedMs: this.#timeoutMs,
      });
    }
    if (this.#hasTransport) await delay(REPLY_MS);
  }
}
