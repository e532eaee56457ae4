/** The list of the adapters. Each is called at the last moment before its library could take work, so there are two providers. */
import { ServerActivity } from '@corral/sdk/internal';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { ApplicationConfig, ModulesContainer } from '@nestjs/core';
import { ProcessHealth } from '../lifecycle/process-health.js';
import { hasHiddenTransport } from '../microservices/transport-servers.js';
import { bull } from './libraries/bull.js';
import { bullMqProcessors, bullMqQueues } from './libraries/bullmq.js';
import { gateways } from './libraries/gateways.js';
import { golevelupRabbitMq } from './libraries/golevelup-rabbitmq.js';
import { graphqlSubscriptions } from './libraries/graphql-subscriptions.js';
import { ssutSqs } from './libraries/ssut-sqs.js';
import { unsupportedVersion } from './library-members.js';
import { WorkSources } from './work-sources.js';

/** These adapters change factories before NestJS calls them, so this provider may depend on nothing that waits for Corral's connection. */
@Injectable()
export class FactoryAdapters {
  constructor(@Inject(ModulesContainer) modules: ModulesContainer, @Inject(WorkSources) sources: WorkSources) {
    bull(modules, sources);
    bullMqQueues(modules, sources);
  }
}

/** The servers of microservices are adapted by `GracefulShutdown`, because they may appear at any time. */
@Injectable()
export class SourceAdapters implements OnModuleInit {
  #isAdapted = false;

  constructor(
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
    @Inject(WorkSources) private readonly sources: WorkSources,
    @Inject(ServerActivity) private readonly activity: ServerActivity,
    @Inject(ProcessHealth) private readonly health: ProcessHealth,
    @Inject(ApplicationConfig) config: ApplicationConfig,
  ) {
    if (hasHiddenTransport(modules))
      throw unsupportedVersion('@nestjs/core', 'NestJS tells of its transports only from 11.1.4 on');
    gateways(modules, config, sources, activity, health);
  }

  /** NestJS calls the hooks of this module before all others of their kind. */
  onModuleInit(): void {
    if (this.#isAdapted) return;
    this.#isAdapted = true;
    const { activity, health, modules, sources } = this;
    bullMqProcessors(modules, sources);
    golevelupRabbitMq(modules, sources);
    ssutSqs(modules, sources);
    graphqlSubscriptions(modules, sources, activity, health);
  }
}
