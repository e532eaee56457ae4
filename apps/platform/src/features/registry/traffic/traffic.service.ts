import type { NamedTraffic, ServiceTraffic, TrafficFigures } from '@corral/api';
import {
  theService,
  TRAFFIC,
  TRAFFIC_FAILED,
  TRAFFIC_FASTEST,
  TRAFFIC_STEP,
  type TrafficOperations,
  type TrafficReportDto,
} from '@corral/api/internal';
import { CALL_PREFIX, isSummed } from '@corral/live-config/internal';
import { isServing, type ServiceInstance } from '@corral/registry';
import { type Caller, mayDo } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import { ServiceHistories } from '../history/service-histories.js';
import { TrafficReports } from './traffic-reports.js';

/** Shows what the instances of a service serve and call. */
@Injectable()
export class TrafficService extends ApiService<TrafficOperations> {
  protected readonly operations: Served<TrafficOperations> = {
    read: ({ service }, { call }) => this.#read(service, call.caller),
    report: async ({ id, periodMs, routes, service }) => ({
      isWanted: this.reports.take(service, id, { periodMs, routes }),
    }),
  };

  constructor(
    ensemble: Ensemble,
    private readonly reports: TrafficReports,
    private readonly histories: ServiceHistories,
  ) {
    super(TRAFFIC, ensemble);
  }

  async #read(service: string, caller: Caller): Promise<ServiceTraffic> {
    await this.ensemble.within(this.histories.loaded());
    const all = [...this.histories.instances()];
    const instances = all.filter((each) => each.service === service);
    const reports = await this.ensemble.within(this.reports.collect(service, sampleOf(instances)));
    let servicesByHost: Map<string, string> | undefined;
    return trafficOf(service, instances, reports, (host) => {
      servicesByHost ??= new Map(
        all.flatMap(({ address, port, ports = {}, service: name, sslPort }) =>
          [port, sslPort, ...Object.values(ports)].map((each) => [
            `${address.includes(':') ? `[${address}]` : address}:${each}`,
            name,
          ]),
        ),
      );
      const callee = ['', ':80', ':443'].map((port) => servicesByHost!.get(host + port)).find(Boolean);
      return callee !== undefined && mayDo(caller, 'reader', theService({ service: callee })) ? callee : host;
    });
  }
}

// Chooses the instances to ask, and sums up their reports. It does no I/O.

const SAMPLE_MAX = 20;
/** A shorter period gives no rate worth showing. */
const PERIOD_MS_MIN = 900;

/** The requests a second in each class. */
type Rates = number[];

/** The sample is the same for every viewer and platform. Of a large fleet, it has only instances that serve. */
function sampleOf(instances: readonly ServiceInstance[]): ServiceInstance[] {
  const all = poolOf(instances).toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const length = Math.min(SAMPLE_MAX, all.length);
  return Array.from({ length }, (_, index) => all[Math.floor((index * all.length) / length)]!);
}

const poolOf = (instances: readonly ServiceInstance[]): readonly ServiceInstance[] =>
  instances.length > SAMPLE_MAX ? instances.filter(isServing) : instances;

/** `calleeOf` turns the host of a call into the name to show. */
function trafficOf(
  service: string,
  instances: readonly ServiceInstance[],
  reports: ReadonlyMap<string, TrafficReportDto>,
  calleeOf: (host: string) => string,
): ServiceTraffic {
  const sample = sampleOf(instances);
  const scale = poolOf(instances).length / sample.length;
  const [routes, calls, byId] = [new Map<string, Rates>(), new Map<string, Rates>(), new Map<string, Rates>()];
  const byRouteAndId = new Map<string, Map<string, Rates>>();
  const total: Rates = [];
  const ratesIn = (all: Map<string, Rates>, name: string): Rates => all.get(name) ?? all.set(name, []).get(name)!;
  for (const { id } of sample) {
    const report = reports.get(id);
    if (report === undefined || report.periodMs < PERIOD_MS_MIN) continue;
    const own = ratesIn(byId, id);
    for (const { counts, name } of report.routes) {
      const addTo = (rates: Rates, factor: number): void =>
        counts.forEach((count, at) => (rates[at] = (rates[at] ?? 0) + (count * factor * 1000) / report.periodMs));
      const isCall = name.startsWith(CALL_PREFIX);
      addTo(isCall ? ratesIn(calls, calleeOf(name.slice(CALL_PREFIX.length))) : ratesIn(routes, name), scale);
      if (!isCall) addTo(ratesIn(byRouteAndId.get(name) ?? byRouteAndId.set(name, new Map()).get(name)!, id), 1);
      if (!isSummed(name)) continue;
      addTo(total, scale);
      addTo(own, 1);
    }
  }
  const listOf = (all: Map<string, Rates>): NamedTraffic[] =>
    [...all].map(([name, rates]) => ({ name, ...figuresOf(rates) }));
  const busiestFirst = (all: Map<string, Rates>): NamedTraffic[] =>
    listOf(all).sort((a, b) => b.perSecond - a.perSecond);
  return {
    service,
    total: figuresOf(total),
    routes: busiestFirst(routes).map((route) => ({ ...route, instances: listOf(byRouteAndId.get(route.name)!) })),
    calls: busiestFirst(calls),
    instances: listOf(byId),
    silent: sample.map(({ id }) => id).filter((id) => !byId.has(id)),
    instanceCount: instances.length,
  };
}

const sumOf = (rates: Rates): number => rates.reduce((sum, rate) => sum + rate, 0);
const rounded = (value: number, digits: number): number => Number(value.toPrecision(digits));

function figuresOf(rates: Rates): TrafficFigures {
  const [all, timed] = [sumOf(rates), rates.slice(TRAFFIC_FASTEST)];
  // The result is the geometric middle of a class, so it is off by at most 12 %.
  const percentileMs = (share: number): number | undefined => {
    let left = share * sumOf(timed);
    const index = timed.findIndex((rate) => rate > 0 && (left -= rate) <= 1e-9);
    return index < 0 ? undefined : index === 0 ? 0 : rounded(TRAFFIC_STEP ** (index - 0.5), 2);
  };
  return {
    perSecond: rounded(all, 3),
    failedShare: all === 0 ? 0 : rounded((rates[TRAFFIC_FAILED] ?? 0) / all, 3),
    medianMs: percentileMs(0.5),
    p95Ms: percentileMs(0.95),
  };
}
