import { EventLog } from '@corral/api/internal';
import { Module } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG, PLATFORM_CONFIG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { Host } from '../../core/host/host.js';
import { libraryLogger } from '../../core/logging/log.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import { BackgroundTasks } from '../background/background-tasks.js';
import { BackgroundModule } from '../background/background.module.js';
import { ProbeGuard } from '../background/probe-guard.js';
import { ConfigModule } from '../config/config.module.js';
import { EventsModule } from '../events/events.module.js';
import { TimelineSignals } from '../events/timeline-signals.js';
import { FailoverModule } from '../failover/failover.module.js';
import { EventSources } from './event-sources.js';
import { sendMessage } from './send-message.js';
import { Webhook } from './webhook.js';

const WEBHOOKS = Symbol('WEBHOOKS');

/** Signed notifications of releases, rollbacks, approvals, failovers and events of the timeline. */
@Module({
  imports: [ConfigModule, EventsModule, FailoverModule, BackgroundModule],
  providers: [
    EventSources,
    {
      provide: WEBHOOKS,
      inject: [
        Host,
        Ensemble,
        PLATFORM_CONFIG,
        LOG,
        EventSources,
        ProbeGuard,
        PlatformMetrics,
        EventLog,
        TimelineSignals,
      ],
      useFactory: (
        ...[host, ensemble, config, log, sources, guard, metrics, timeline, signals]: [
          Host,
          Ensemble,
          PlatformConfig,
          Logger,
          EventSources,
          ProbeGuard,
          PlatformMetrics,
          EventLog,
          TimelineSignals,
        ]
      ) => {
        const webhooks = [...config.webhooks].map(
          ([name, spec]) =>
            new Webhook(name, spec, {
              client: ensemble.client,
              sources: () => sources.all(),
              timeline,
              signals,
              send: (message, signal) => sendMessage(spec, message, host, guard, signal),
              logger: libraryLogger(log, 'webhooks'),
            }),
        );
        const sumOf = (count: 'failedCount' | 'droppedCount') => (): number =>
          webhooks.reduce((sum, webhook) => sum + webhook[count], 0);
        metrics.counter(
          'webhook_failures_total',
          'Attempts to deliver a webhook event that failed.',
          sumOf('failedCount'),
        );
        metrics.counter('webhook_events_dropped_total', 'Webhook events that were given up.', sumOf('droppedCount'));
        return new BackgroundTasks(webhooks, ensemble, log);
      },
    },
  ],
})
export class WebhooksModule {}
