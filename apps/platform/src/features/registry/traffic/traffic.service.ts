import type { ServiceTraffic } from '@corral/api';
import { theService, TRAFFIC, type TrafficOperations } from '@corral/api/internal';
import { type Caller, mayDo } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import { ServiceHistories } from '../history/service-histories.js';
import { TrafficReports } from './traffic-reports.js';
import { sampleOf, trafficOf } from './traffic-table.js';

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
