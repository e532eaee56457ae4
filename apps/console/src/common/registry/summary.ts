import type { DepartureList, ServiceDepartures, ServiceSummaries, ServiceSummary } from '@corral/platform/internal';
import { useMemo } from 'react';
import { useAnswer } from '../api/use-answer.js';
import { type Live } from '../live/live-source.js';
import { useLive } from '../live/use-live.js';
import { countOf } from '../ui/count-of.js';

const REFRESH_MS = 3_000;
const HOSTS_NAMED_MAX = 3;

/** A service, with how its instances have ended lately. */
export type ServiceStatus = Partial<ServiceDepartures> & ServiceSummary;

export function useDepartures(): readonly ServiceDepartures[] | undefined {
  return useAnswer<DepartureList>('v1/overview/departures', { refreshMs: REFRESH_MS }).data?.services;
}

/** All services, live. */
export function useSummary(): Live<{ readonly services: readonly ServiceStatus[] }> {
  const live = useLive<ServiceSummaries>('v1/registry/summary/watch');
  const departures = useDepartures();
  return useMemo(() => {
    const byService = new Map(departures?.map((each) => [each.service, each]));
    const services = live.data?.services.map((summary) => ({ ...byService.get(summary.service), ...summary }));
    return { ...live, data: services && { services } };
  }, [live, departures]);
}

/** Whether all instances have deregistered or are draining. An instance may set itself `DOWN` because it is broken. */
export function isStoppedOnPurpose(
  status: Pick<ServiceStatus, 'draining' | 'instances' | 'isStopped' | 'lost'>,
): boolean {
  const { draining, instances, isStopped = false, lost = 0 } = status;
  return instances === 0 ? isStopped : draining === instances && lost === 0;
}

/** What is wrong with a service; `undefined`: nothing. */
export function troubleOf(status: ServiceStatus): { readonly text: string; readonly color: string } | undefined {
  if (isStoppedOnPurpose(status)) return undefined;
  const { hosts = [], instances, lost = 0, up } = status;
  const where = hosts.length > HOSTS_NAMED_MAX ? countOf(hosts.length, 'host') : hosts.join(', ');
  const losses = lost === 0 ? [] : [`${lost} lost${where && ` on ${where}`}`];
  if (up === 0)
    return { text: [instances === 0 ? 'no instances' : 'no healthy instance', ...losses].join(', '), color: 'red' };
  const states = (['failing', 'guarded'] as const).filter((state) => status[state] > 0);
  const parts = [...states.map((state) => `${status[state]} ${state}`), ...losses];
  return parts.length === 0 ? undefined : { text: parts.join(', '), color: 'yellow' };
}
