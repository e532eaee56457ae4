import { ConsulEnsemble, ConsulPlatform, type ConsulServer, type HttpTransport, loadConsulApi } from '@corral/consul';
import { type DynamicModule, Inject, Injectable, Module, type Type } from '@nestjs/common';
import type { Logger } from 'pino';
import { AdmissionControl, logLevelOf } from '../core/admission/admission-control.js';
import { LOG, PLATFORM_CONFIG } from '../core/core.tokens.js';
import { Ensemble } from '../core/ensemble/ensemble.js';
import { problemOf, unknownIfUnanswered } from '../core/errors/problem-of.js';
import { Host } from '../core/host/host.js';
import { OpenStreams } from '../core/limits/open-streams.js';
import { RequestQueue } from '../core/limits/request-queue.js';
import { UnreadBytes } from '../core/limits/unread-bytes.js';
import { libraryLogger } from '../core/logging/log.js';
import { PlatformMetrics } from '../core/metrics/platform-metrics.js';
import type { Call } from '../core/operations/call.js';
import { NetworkList } from '../core/security/network-list.js';
import { SECRETS, type Secrets } from '../core/security/secrets.js';
import type { PlatformConfig } from '../core/settings/load-platform-configuration.js';
import { BackgroundModule } from '../features/background/background.module.js';
import { ProbeGuard } from '../features/background/probe-guard.js';
import { ConfigModule } from '../features/config/config.module.js';
import { ConfigFeeds } from '../features/config/subscriptions/config-feeds.js';
import { registerUnlessOutage } from '../features/config/subscriptions/outage-registration.js';
import { FailoverModule } from '../features/failover/failover.module.js';
import { AwaitedServices } from '../features/registry/awaited-services.js';
import { PlatformCallers } from '../features/registry/callers/platform-callers.js';
import { RegistryModule } from '../features/registry/registry.module.js';
import { RegistryService } from '../features/registry/registry.service.js';
import { HttpModule } from '../transport/http/http.module.js';
import { compressedBody, isCompressed } from '../transport/http/json-body.js';
import { RequestEdge } from '../transport/http/request-edge.js';
import { endInSlices, isShared } from '../transport/http/sliced-sink.js';
import { COUNTED_BYTES_MIN, UnreadAnswers } from '../transport/http/unread-answers.js';
import { HostAddresses } from './dns/host-addresses.js';

const HOST_NAME_TTL_S = 10;

@Injectable()
class TransportForConsul implements HttpTransport {
  @Inject(OpenStreams) readonly streams!: OpenStreams;
  @Inject(UnreadBytes) readonly unread!: UnreadBytes;
  @Inject(UnreadAnswers) readonly answers!: UnreadAnswers;
  @Inject(RequestEdge) readonly edge!: RequestEdge;
  readonly countedBytesMin = COUNTED_BYTES_MIN;
  readonly endShared: HttpTransport['endShared'] = (response, socket, body) => {
    if (isShared(body)) endInSlices(response, socket, this.unread, [body]);
    return isShared(body);
  };
  readonly isCompressed = isCompressed;
  readonly compressedBody = compressedBody;
  readonly trustedProxies: NetworkList | undefined;

  constructor(@Inject(PLATFORM_CONFIG) { consulTrustedProxies }: PlatformConfig) {
    this.trustedProxies = consulTrustedProxies.length === 0 ? undefined : new NetworkList(consulTrustedProxies);
  }
}

@Injectable()
class PlatformForConsul implements ConsulPlatform {
  @Inject(PLATFORM_CONFIG) readonly config!: PlatformConfig;
  @Inject(LOG) readonly log!: Logger;
  @Inject(TransportForConsul) readonly http!: TransportForConsul;
  @Inject(AdmissionControl) readonly control!: AdmissionControl;
  @Inject(RequestQueue) readonly requests!: RequestQueue;
  @Inject(PlatformMetrics) readonly metrics!: PlatformMetrics;
  @Inject(PlatformCallers) readonly callers!: PlatformCallers;
  @Inject(AwaitedServices) readonly awaited!: AwaitedServices;
  @Inject(ConfigFeeds) readonly feeds!: ConfigFeeds;
  @Inject(Ensemble) private readonly ensemble!: Ensemble;
  @Inject(RegistryService) private readonly registry!: RegistryService;
  readonly problemOf = problemOf;
  readonly unknownIfUnanswered = unknownIfUnanswered;
  readonly logLevelOf = logLevelOf;
  readonly keys;
  readonly probeTcp;
  readonly hostAddresses;

  constructor(host: Host, guard: ProbeGuard, @Inject(SECRETS) { keys }: Secrets) {
    this.keys = keys;
    this.probeTcp = guard.guard(host.probes).tcp;
    this.hostAddresses = new HostAddresses([], HOST_NAME_TTL_S, host.clock);
  }

  readonly libraryLogger = (component: string) => libraryLogger(this.log, component);
  readonly registerStatic = (call: Call, spec: object) => this.registry.run(call, 'registerStatic', spec);
  readonly deregisterStatic = (call: Call, instance: object) => this.registry.run(call, 'deregisterStatic', instance);
  readonly registerUnlessOutage: ConsulPlatform['registerUnlessOutage'] = (target, register) =>
    registerUnlessOutage(this.ensemble, target, register);
}

@Module({
  imports: [HttpModule, RegistryModule, ConfigModule, FailoverModule, BackgroundModule],
  providers: [
    TransportForConsul,
    { provide: ConsulPlatform, useClass: PlatformForConsul },
    { provide: ConsulEnsemble, inject: [Ensemble], useFactory: (ensemble: Ensemble): ConsulEnsemble => ensemble },
  ],
})
class ConsulModule {}

/** Loads Consul's HTTP API from `@corral/consul`, as a module that gives it what it needs of this platform. */
export async function loadConsul(): Promise<{ module: DynamicModule; ConsulServer: Type<ConsulServer> }> {
  const { ConsulServer, providers } = await loadConsulApi();
  return { module: { module: ConsulModule, providers }, ConsulServer };
}
