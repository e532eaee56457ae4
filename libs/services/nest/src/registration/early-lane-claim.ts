/** A preview claims its service before it starts, because the calls of its lane would otherwise reach the old code if the start failed. */
import { placeInLane } from '@corral/primitives';
import { Connection, type CorralOptions, LaneClaim, ownLane } from '@corral/sdk/internal';
import { endsWithin } from '@corral/timing';
import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  type OnApplicationBootstrap,
  type Provider,
} from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import { CorralApi } from '../connection/corral-api.js';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { ProcessHealth } from '../lifecycle/process-health.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { hasHiddenTransport, onTransportServer } from '../microservices/transport-servers.js';
import { log } from '../nest-logging.js';
import { ServiceRegistrar } from './service-registrar.js';

const CLAIM = Symbol('corral:lane-claim');
/** A preview must be able to start while Corral is unreachable. */
const WAIT_MS_MAX = 3000;

type ClaimDependencies = [CorralOptions, CorralApi, Connection, ProcessHealth, StartGuard];

async function claimService(
  ...[{ registerService }, { registry }, { clock }, { identity }, guard]: ClaimDependencies
): Promise<LaneClaim | null> {
  const lane = ownLane();
  if (lane === undefined || registerService === undefined) return null;
  const instance = { service: registerService.name, id: registerService.id ?? identity.name };
  const claim = new LaneClaim(placeInLane(instance, lane), { registry, timers: clock.background, log });
  guard.own({ close: () => claim.abandon() });
  await endsWithin(clock, WAIT_MS_MAX, claim.hold());
  return claim;
}

/** Leaves the claim to the registration, or gives it up if the application turns out to serve no calls, as a worker or a script does. */
@Injectable()
class EarlyLaneClaim implements OnApplicationBootstrap, BeforeApplicationShutdown {
  @Inject(ProcessHealth) private readonly health!: ProcessHealth;
  @Inject(HttpAdapterHost) private readonly http!: HttpAdapterHost;
  @Inject(ModulesContainer) private readonly modules!: ModulesContainer;

  constructor(
    @Inject(CLAIM) private readonly claim: LaneClaim | null,
    @Inject(ServiceRegistrar) registrar: ServiceRegistrar,
  ) {
    if (claim === null) return;
    void registrar.whenRegistered.then(() => claim.abandon());
    registrar.onChange(() => void (registrar.isOnlyConsumer && claim.release()));
  }

  async onApplicationBootstrap(): Promise<void> {
    if (this.claim === null) return;
    let mayListen = this.http.httpAdapter != null || hasHiddenTransport(this.modules);
    onTransportServer(this.modules, () => (mayListen = true));
    if (!mayListen) await this.claim.release();
  }

  async beforeApplicationShutdown(): Promise<void> {
    await (this.health.hasFailed ? this.claim?.abandon() : this.claim?.release());
  }
}

export const laneClaimProviders: Provider[] = [
  EarlyLaneClaim,
  {
    provide: CLAIM,
    inject: [OPTIONS_IN_FORCE, CorralApi, Connection, ProcessHealth, StartGuard],
    useFactory: claimService,
  },
];
