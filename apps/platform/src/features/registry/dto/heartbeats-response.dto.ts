import type { GoneInstance, HeartbeatsReport } from '@corral/api';
import { list, part, record, text, whole } from '../../../core/openapi/schema.js';

export const heartbeatsReport = record<HeartbeatsReport>('HeartbeatsReport', 'The result of a batch heartbeat', {
  renewed: whole('How many leases have their full time again', { example: 100 }),
  gone: list(
    'Instances whose lease is over: register them again',
    part<GoneInstance>('An instance', {
      service: text('The service', { example: 'pricing' }),
      id: text('The instance', { example: 'pricing-1' }),
      reason: text('Why it was not renewed', { example: 'service pricing has no instance pricing-1' }),
    }),
  ),
});
