import { useQueries } from '@tanstack/react-query';
import { useIsConfirmed } from '../api/freshness.js';
import type { ServiceTraffic } from '../api/types.js';
import { readOf } from '../api/use-answer.js';

/** The instances count only while they are asked, which a hidden tab does not do. */
const REFRESH_MS = 2000;

/** Returns the present traffic of each service, or `undefined` where it is unknown. */
export function useTraffic(services: readonly string[]): readonly (ServiceTraffic | undefined)[] {
  const isConfirmed = useIsConfirmed();
  const queries = services.map((service) => {
    const read = readOf('/v1/registry/services/{service}/traffic', { path: { service } });
    // Each answer is a new point of the chart, even if it equals the last one.
    return { ...read, refetchInterval: REFRESH_MS, retry: false, gcTime: 0, structuralSharing: false };
  });
  return useQueries({ queries }).map(({ data, isError }) => (isConfirmed && !isError ? data : undefined));
}

export const describeRate = (perSecond: number): string => `${Number(perSecond.toPrecision(3)).toLocaleString('en')}/s`;

export const describeShare = (share: number): string => `${Number((share * 100).toPrecision(2))} %`;

export const describeMs = (ms: number | undefined): string =>
  ms === undefined ? '–' : ms < 1 ? '<1 ms' : ms < 1000 ? `${Number(ms.toPrecision(2))} ms` : `${ms / 1000} s`;
