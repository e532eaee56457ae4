import type { InstanceChanges, InstanceList, LeaseView, ServiceList } from '@corral/api';
import { deprecated, whole, flag, list, part, record, text } from '../../../core/openapi/schema.js';
import type { EventKind } from '../../../transport/http/openapi/response.decorators.js';
import { instance } from './instance-response.dto.js';

export const serviceList = record<ServiceList>('ServiceList', 'Services', {
  services: list('Their names', text('A service', { example: 'pricing' })),
});

const state = {
  service: text('The service', { example: 'pricing' }),
  revision: text('Revision, valid on every platform'),
  preserved: flag('Whether self-preservation is active'),
  guarded: deprecated(flag('The same as `preserved`')),
};

export const instanceList = record<InstanceList>('InstanceList', 'The instances of a service', {
  ...state,
  instances: list('Those that there are, or that fit the filter', instance),
});

const instanceChanges = record<InstanceChanges>('InstanceChanges', 'What is different from the revision before', {
  ...state,
  added: list('Added instances', instance),
  updated: list('Updated instances', instance),
  removed: list('Removed instances', text('The id of an instance', { example: 'pricing-1' })),
});

/** What a watch of a service sends. */
export const serviceEvents: readonly EventKind[] = [
  { event: 'full', description: 'All instances', data: instanceList },
  { event: 'delta', description: 'A change', data: instanceChanges },
];

export const leaseView = record<LeaseView>('LeasedInstance', 'An instance and the lease that it lives by', {
  instance,
  lease: part<LeaseView['lease']>('The lease', {
    leaseId: text('Names the lease'),
    ttlMs: whole('How long the instance stays after its last heartbeat', { example: 15_000 }),
    heartbeatEveryMs: whole('Recommended heartbeat interval; tolerates two lost heartbeats', { example: 5_000 }),
  }),
});
