import { EventLog, EVENTS } from '@corral/api/internal';
import { ownHostName } from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { Module } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { InitialLoad } from '../../core/initial-load.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { apiControllers } from '../../transport/api-controller.js';
import { EnsembleSurvey } from '../admin/members/ensemble-survey.js';
import { MembersModule } from '../admin/members/members.module.js';
import { BackgroundTasks } from '../background/background-tasks.js';
import { RegistryModule } from '../registry/registry.module.js';
import { EventsService } from './events.service.js';
import { createRecorder } from './recorder/create-recorder.js';
import { TimelineSignals } from './timeline-signals.js';

const RECORDER = Symbol('EventRecorder');

type Dependencies = [
  Ensemble,
  Registry,
  EnsembleSurvey,
  PlatformConfig,
  Logger,
  PlatformMetrics,
  TimelineSignals,
  InitialLoad,
];

function recorderTasks(
  ...[ensemble, registry, survey, config, log, metrics, signals, load]: Dependencies
): BackgroundTasks {
  const host = ownHostName();
  const recorder = config.eventsEnabled
    ? createRecorder(ensemble.client, registry, {
        configRoot: config.configRoot,
        retention: {
          ageMs: config.eventsRetentionMs,
          sizeBytes: config.eventsSizeBytesMax,
          isClockConfirmed: ensemble.isClockConfirmed,
        },
        platform: { name: `${host}:${config.httpPort}`, host },
        askMembers: () => survey.ask(),
        beforeScan: () => load.clientsReturned(),
        logger: libraryLogger(log, 'events'),
        signals,
      })
    : undefined;
  metrics.counter(
    'event_recording_failures_total',
    'Attempts to write the timeline that failed, and were repeated.',
    () => recorder?.failureCount ?? 0,
  );
  return new BackgroundTasks(recorder === undefined ? [] : [recorder], ensemble, log);
}

/** Records and serves the timeline. */
@Module({
  imports: [RegistryModule, MembersModule],
  controllers: apiControllers(EVENTS, EventsService),
  providers: [
    { provide: EventLog, inject: [Ensemble], useFactory: ({ client }: Ensemble) => new EventLog(client) },
    {
      provide: RECORDER,
      inject: [Ensemble, Registry, EnsembleSurvey, PLATFORM_CONFIG, LOG, PlatformMetrics, TimelineSignals, InitialLoad],
      useFactory: recorderTasks,
    },
    EventsService,
    TimelineSignals,
  ],
  exports: [EventLog, TimelineSignals],
})
export class EventsModule {}
