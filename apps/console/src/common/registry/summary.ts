import { useMemo } from 'react';
import type { ServiceCondition, ServiceSummary } from '../api/types.js';
import { useAnswer } from '../api/use-answer.js';
import type { Live } from '../live/live-source.js';
import { useLive } from '../live/use-live.js';

const REFRESH_MS = 2_000;
const NO_INSTANCES = {
  changedAtMs: 0,
  instances: 0,
  up: 0,
  failing: 0,
  draining: 0,
  down: 0,
  guarded: 0,
  zones: [],
  versions: [],
};

export const CONDITION_COLORS = { unserved: 'red', degraded: 'yellow', idle: 'gray' } as const;

/** A service with the platform's verdict on it. It has no condition while all is well. */
export type ServiceStatus = ServiceSummary & { readonly condition?: ServiceCondition | undefined };

export const needsAttention = ({ condition }: ServiceStatus): boolean =>
  condition !== undefined && condition.state !== 'idle';

export function useConditions(): readonly ServiceCondition[] | undefined {
  return useAnswer('/v1/overview/conditions', { refreshMs: REFRESH_MS }).data?.services;
}

/** All services, live. */
export function useSummary(): Live<{ readonly services: readonly ServiceStatus[] }> {
  const live = useLive('/v1/registry/summary/watch', {});
  const conditions = useConditions();
  return useMemo(() => {
    const byService = new Map<string, ServiceStatus>(live.data?.services.map((each) => [each.service, each]));
    for (const condition of conditions ?? []) {
      const { service } = condition;
      byService.set(service, { service, ...NO_INSTANCES, ...byService.get(service), condition });
    }
    return { ...live, data: live.data && { services: [...byService.values()] } };
  }, [live, conditions]);
}
