import type { ServiceInstance } from '@corral/registry';
import { path, request } from '../../common/api/request.js';
import { type Action, useAction } from '../../common/api/use-action.js';
import { shortenIds } from '../../common/ui/short-ids.js';

/** The properties of an instance that an operator can override. */
export interface InstanceChange {
  readonly status?: 'DOWN' | 'DRAINING' | 'UP';
  readonly weight?: number;
}

const DONE = { UP: 'is enabled', DRAINING: 'is draining', DOWN: 'is disabled' } as const;

/**
 * Describes the result of a status change. Enabling an instance only removes the operator's override, so its own status or an evacuation of
 * its host can still keep it out of service.
 */
function outcomeOf({ ownStatus, status }: ServiceInstance, asked: keyof typeof DONE): string {
  if (asked !== 'UP' || status === 'UP') return DONE[asked];
  return `is still ${status}, because ${ownStatus === status ? 'its process says so' : 'its host is evacuated'}`;
}

/** Overrides the status or weight of an instance. */
export function useInstanceChange({ id, service }: ServiceInstance): Action<InstanceChange> {
  return useAction(
    (change: InstanceChange) =>
      request<ServiceInstance>(path`v1/registry/services/${service}/instances/${id}/availability`, {
        method: 'PATCH',
        body: change,
      }),
    {
      done: (changed, { status, weight }) =>
        `${shortenIds(id)} ${status === undefined ? `has weight ${weight}` : outcomeOf(changed, status)}`,
    },
  );
}
