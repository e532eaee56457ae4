import { Journal } from '@corral/api/internal';
import type { AuthInfo } from '@corral/client';
import { socketTransport } from '@corral/client/internal';
import { HostClock } from '@corral/timing';
import {
  type DynamicModule,
  Global,
  Inject,
  Injectable,
  Module,
  type OnApplicationShutdown,
  type OnModuleDestroy,
  type Provider,
} from '@nestjs/common';
import type { Logger } from 'pino';
import { AdmissionControl } from './admission/admission-control.js';
import { LOG, PLATFORM_CONFIG } from './core.tokens.js';
import { ensembleTls } from './ensemble/ensemble-tls.js';
import { DEFAULT_CONNECT, Ensemble } from './ensemble/ensemble.js';
import { readCredentials } from './ensemble/read-credentials.js';
import { Host } from './host/host.js';
import { InitialLoad } from './initial-load.js';
import { ConnectionBacklog } from './limits/connection-backlog.js';
import { EarlyReturns } from './limits/early-returns.js';
import { OpenConnections } from './limits/open-connections.js';
import { OpenStreams } from './limits/open-streams.js';
import { Overload } from './limits/overload.js';
import { RateLimits } from './limits/rate-limits.js';
import { RequestQueue } from './limits/request-queue.js';
import { UnreadBytes } from './limits/unread-bytes.js';
import { type StartState, YieldingTransport } from './limits/yielding-transport.js';
import { libraryLogger } from './logging/log.js';
import { PlatformMetrics } from './metrics/platform-metrics.js';
import { AuditTrail } from './security/audit-trail.js';
import { Authenticator } from './security/authenticator.js';
import { openSecrets, SECRETS, type Secrets } from './security/secrets.js';
import type { PlatformConfig } from './settings/load-platform-configuration.js';

/** How long a shutdown waits for the last entries of the journal. */
const JOURNAL_MS_MAX = 1_000;
const MIB = 1_048_576;
const UNREAD_LIMITS = { perConnectionBytesMax: 16 * MIB, bytesMax: 128 * MIB, sharedBytesMax: 256 * MIB };
const QUEUED_BYTES_MAX = 32 * MIB;

function connectTo(
  config: PlatformConfig,
  log: Logger,
  auth: readonly AuthInfo[],
  start: StartState,
  host: Host,
): Ensemble {
  const { connect = DEFAULT_CONNECT, sessionTimeoutMs, tracing } = config;
  const logger = libraryLogger(log, 'ensemble');
  const secure = ensembleTls(config, logger);
  const options = {
    connect,
    sessionTimeoutMs,
    staleReads: true,
    // The options for the member in this process verify no certificate, so they must not be used for another server.
    followMembers: config.memberTls === undefined,
    auth,
    logger,
    tracer: tracing?.tracer,
    timers: host.clock,
    ...host.ensemble,
    transport: new YieldingTransport(host.ensemble?.transport ?? socketTransport(secure), start, host.clock),
    ...secure,
  };
  return Ensemble.open(options, host.askMember);
}

/** The ensemble's transport reads the backlog, which asks the load, which waits for the ensemble. So the backlog gets the load later. */
function ensembleProviders(config: PlatformConfig, log: Logger, host: Host): Provider[] {
  const auth = readCredentials(config);
  let load: InitialLoad | undefined;
  const backlog = new ConnectionBacklog(host.clock, {
    get delaysClients(): boolean {
      return load?.delaysClients ?? false;
    },
  });
  const start: StartState = { backlog, isLoading: () => load?.isRunning ?? false };
  return [
    { provide: ConnectionBacklog, useValue: backlog },
    { provide: Ensemble, useFactory: () => connectTo(config, log, auth, start, host) },
    {
      provide: InitialLoad,
      inject: [Ensemble],
      useFactory: (ensemble: Ensemble) => (load = new InitialLoad(ensemble, log)),
    },
  ];
}

/**
 * Provides what every feature depends on: the configuration, the log, the connection to the ensemble, and the admission of requests. A
 * single feature module can run with it alone: `imports: [CoreModule.forRoot(config, log, host), HttpModule, RegistryModule]`.
 */
@Global()
@Module({})
export class CoreModule implements OnModuleDestroy, OnApplicationShutdown {
  constructor(
    private readonly streams: OpenStreams,
    private readonly ensemble: Ensemble,
    @Inject(SECRETS) private readonly secrets: Secrets,
    private readonly journal: Journal,
    metrics: PlatformMetrics,
  ) {
    void secrets.stored?.follow(ensemble);
    metrics.gauge('ensemble_connected', 'Whether the ensemble is reached.', () => Number(ensemble.isConnected));
    metrics.gauge('streams_open', 'Watches, streams and long polls that are open.', () => streams.count);
  }

  /**
   * Creates the module. Files are read before anything connects, so that a bad file fails the start without leaving a connection open.
   * @throws TokenFileError, KeyRingError
   */
  static async forRoot(config: PlatformConfig, log: Logger, host: Host): Promise<DynamicModule> {
    const { clock } = host;
    const secrets = await openSecrets(config, log, clock);
    const shared = [
      { provide: PLATFORM_CONFIG, useValue: config },
      { provide: LOG, useValue: log },
      { provide: Host, useValue: host },
      { provide: HostClock, useValue: clock },
      { provide: SECRETS, useValue: secrets },
      ...ensembleProviders(config, log, host),
      {
        provide: Authenticator,
        inject: [SECRETS],
        useFactory: ({ tokens }: Secrets) => new Authenticator(tokens, clock.nowMs),
      },
      { provide: Overload, inject: [Ensemble], useFactory: (ensemble: Ensemble) => new Overload(ensemble, log) },
      {
        provide: RequestQueue,
        inject: [Overload, ConnectionBacklog],
        useFactory: ({ reject }: Overload, backlog: ConnectionBacklog) => {
          const { queuedMax, queuedMsMax } = config;
          return new RequestQueue({ queuedMax, queuedMsMax, queuedBytesMax: QUEUED_BYTES_MAX }, reject, backlog, clock);
        },
      },
      { provide: EarlyReturns, useFactory: () => new EarlyReturns(config.streamsMax, clock) },
      {
        provide: OpenStreams,
        inject: [SECRETS, RequestQueue],
        useFactory: ({ tokens }: Secrets, queue: RequestQueue) => {
          const streams = new OpenStreams(
            config,
            (caller) => tokens.isCurrent(caller),
            (requester) => queue.finished(requester),
          );
          tokens.onChange(() => streams.recheck());
          return streams;
        },
      },
      {
        provide: OpenConnections,
        inject: [OpenStreams, ConnectionBacklog],
        useFactory: (streams: OpenStreams, backlog: ConnectionBacklog) => new OpenConnections(streams, backlog),
      },
      {
        provide: UnreadBytes,
        useFactory: () =>
          new UnreadBytes(UNREAD_LIMITS, clock, (unreadBytes) => {
            log.warn({ unreadBytes }, 'closed connection: the caller does not read its answers');
          }),
      },
      { provide: AuditTrail, useFactory: () => new AuditTrail(config.audit, config.auditsReads) },
      { provide: RateLimits, useFactory: () => new RateLimits(config, clock) },
      {
        provide: Journal,
        inject: [Ensemble],
        useFactory: ({ client }: Ensemble) =>
          new Journal(client, (err) => log.warn({ err }, 'failed to write the journal')),
      },
      { provide: PlatformMetrics, useFactory: () => new PlatformMetrics(host) },
      LoadMetrics,
      AdmissionControl,
    ];
    return { module: CoreModule, providers: shared, exports: shared };
  }

  /** Ends the streams at the start of a shutdown, because the servers close only when all their requests are answered. */
  onModuleDestroy(): void {
    this.streams.stop();
  }

  /** Closes the connection to the ensemble at the end of a shutdown, when the features have handed over what they held. */
  async onApplicationShutdown(): Promise<void> {
    this.secrets.tokens.close();
    await this.ensemble.within(this.journal.flush(), JOURNAL_MS_MAX).catch(() => undefined);
    await this.ensemble.close();
  }
}

/** Publishes how loaded the platform is. */
@Injectable()
class LoadMetrics {
  constructor(metrics: PlatformMetrics, connections: OpenConnections, queue: RequestQueue, overload: Overload) {
    metrics.gauge('connections_open', 'HTTP and gRPC connections of callers.', () => connections.count);
    metrics.gauge('requests_queued', 'Requests that wait because the platform is busy.', () => queue.size);
    metrics.counter(
      'requests_shed_total',
      'Requests that were rejected because the platform was overloaded.',
      () => overload.rejectedCount,
    );
  }
}
