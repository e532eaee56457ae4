import type { InstanceState } from '@corral/serving/rules';
import type { ServiceInstance } from '../api/types.js';

/** What a state is called and looks like, the worst first. */
export const INSTANCE_STATES: Readonly<Record<InstanceState, { readonly color: string; readonly meaning: string }>> = {
  failing: { color: 'red', meaning: 'Its health check is failing, so it receives no requests' },
  guarded: {
    color: 'yellow',
    meaning: 'Kept by self-preservation until probes confirm that it is down',
  },
  draining: { color: 'blue', meaning: 'Finishing current requests; receives no new ones' },
  down: { color: 'gray', meaning: 'Not ready, disabled, or without weight, so it receives no requests' },
  up: { color: 'teal', meaning: 'Healthy' },
};

/** Returns the failure of the check that `corral run` makes itself. */
export function ownFailureOf({
  metadata,
  ownStatus,
}: ServiceInstance): { health: 'failing'; reason: string } | undefined {
  const reason = metadata['corral-reason'];
  return ownStatus === 'DOWN' && reason !== undefined ? { health: 'failing', reason } : undefined;
}
