import type { CheckResult, CheckResults, ServiceSummaries, ServiceSummary } from '@corral/api';
import { choice, list, optional, part, record, text, timeMs, whole } from '../../../core/openapi/schema.js';
import type { EventKind } from '../../../transport/http/openapi/response.decorators.js';
import type { InstanceEvent } from '../history/service-history.js';

/** How the instances of a service came, changed and went. */
export interface InstanceEvents {
  readonly events: readonly InstanceEvent[];
}

export const serviceSummaries = record<ServiceSummaries>('ServiceSummaries', 'Instance counts for all services', {
  revision: text('Revision'),
  services: list(
    'Those that you may read, by name',
    part<ServiceSummary>('A service', {
      service: text('Its name', { example: 'pricing' }),
      changedAtMs: timeMs('When an instance last came, changed or went'),
      instances: whole('All of them; a service without any is shown for an hour', { example: 3 }),
      up: whole('Healthy instances', { example: 2 }),
      failing: whole('Instances with failing checks', { example: 1 }),
      draining: whole('Draining instances'),
      down: whole('Instances with status DOWN'),
      guarded: whole('Instances kept by self-preservation'),
      zones: list('Where they run', text('A zone', { example: 'eu-1' })),
      versions: list('Application versions', text('A version', { example: '1.4.0' })),
    }),
  ),
});

export const summaryEvents: readonly EventKind[] = [
  { event: 'full', description: 'All services now', data: serviceSummaries },
];

export const instanceEvents = record<InstanceEvents>('InstanceEvents', 'Instance history', {
  events: list(
    'The oldest first, at most 500; for what was before its start, the platform knows the registrations alone',
    part<InstanceEvent>('An instance has another state', {
      atMs: timeMs('When'),
      id: text('The instance', { example: 'pricing-1' }),
      state: choice('How it was from then on', {
        up: 'healthy',
        failing: 'its checks fail',
        draining: 'shutting down',
        down: 'unavailable',
        guarded: 'vanished with many others, and is kept',
        gone: 'is not listed any more',
      }),
    }),
  ),
});

export const checkResults = record<CheckResults>('CheckResults', 'The last results of checks', {
  checks: list(
    'Of instances that ask for checks; at most 1000, those that fail first',
    part<CheckResult>('A result', {
      id: text('The instance', { example: 'pricing-1' }),
      health: choice('What the checks found', { passing: '', failing: '', unknown: '' }),
      reason: optional(text('What went wrong', { example: 'connect ECONNREFUSED 10.0.0.7:8080' })),
      atMs: timeMs('Since when it is so'),
    }),
  ),
});
