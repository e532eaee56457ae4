import type { RouteComparison, RouteFigures } from '../../records/counts.js';
import {
  ALL_REQUESTS,
  countsOf,
  ERROR_LOGS,
  type Histogram,
  isSignal,
  percentileMs,
  REPORTS,
  type RouteHistograms,
  type Span,
} from './histogram.js';
import type { Finding } from './route-rule.js';

/** Returns the figures of each route for people: first those with a finding, then those with failures, and then the busiest. */
export function compareRoutes(span: Span, past: RouteHistograms, findings: readonly Finding[]): RouteComparison[] {
  const hasPeers = span.others.has(ALL_REQUESTS);
  const worse = [...new Set(findings.map(({ route }) => route))];
  const rankOf = ({ isWorse, route }: RouteComparison): number => (isWorse ? worse.indexOf(route) : worse.length);
  return [...new Set([...span.canaries.keys(), ...span.others.keys()])]
    .filter((route) => ![ALL_REQUESTS, ERROR_LOGS, REPORTS].includes(route))
    .map((route) => ({
      route,
      canaries: figuresOf(route, span.canaries.get(route)),
      others: figuresOf(route, (hasPeers ? span.others : past).get(route)),
      isWorse: worse.includes(route) || undefined,
    }))
    .sort((a, b) => rankOf(a) - rankOf(b) || b.canaries.failed - a.canaries.failed || b.others.total - a.others.total);
}

const figuresOf = (route: string, histogram: Histogram | undefined): RouteFigures => ({
  ...countsOf(histogram),
  p90Ms: isSignal(route) ? undefined : percentileMs(histogram, 0.9),
});
