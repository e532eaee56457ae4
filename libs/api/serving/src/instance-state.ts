import type { ServiceInstance } from '@corral/registry';

/** How an instance is, in one word: what it says of itself, what checks found, and whether self-preservation keeps it. */
export type InstanceState = 'up' | 'failing' | 'draining' | 'down' | 'guarded';

export function stateOf({ health, preserved, status, weight }: ServiceInstance): InstanceState {
  if (preserved === true) return 'guarded';
  if (status === 'DRAINING') return 'draining';
  if (status === 'DOWN') return 'down';
  return health === 'failing' ? 'failing' : weight > 0 ? 'up' : 'down';
}
