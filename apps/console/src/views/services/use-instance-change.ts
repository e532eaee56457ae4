import type { ServiceInstance } from '@corral/registry';
import { path, request } from '../../common/api/request.js';
import { type Action, useAction } from '../../common/api/use-action.js';
import { shortenIds } from '../../common/ui/short-ids.js';

/** What an operator changes of an instance. */
export interface InstanceChange {
  readonly status?: 'DOWN' | 'DRAINING' | 'UP';
  readonly weight?: number;
}

const DONE = { UP: 'is enabled', DRAINING: 'is draining', DOWN: 'is disabled' } as const;

/** To enable an instance ends an operator's override, and nothing else that keeps calls away. */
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
