import { anyGrant, type Feature, type Nothing, type Operation, theService } from '@corral/api/internal';
import { EventLog } from '@corral/recipes/internal';
import { mayDo, readable } from '@corral/serving';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { sharedRead } from '../../../core/feeds/shared-read.js';
import { ApiService, type Served } from '../../../core/operations/api.service.js';
import type { Call } from '../../../core/operations/call.js';
import { stateOf } from '../../registry/history/instance-state.js';
import { ServiceHistories } from '../../registry/history/service-histories.js';
import type { ConditionList, DepartureList, HostList, ServiceCondition, ServiceDepartures } from '../responses.js';
import { DepartureTally, TALLIED_KINDS } from './departure-tally.js';
import { conditionOf, type ServiceFacts } from './service-condition.js';

const SHARED_MS = 1_000;
const PAGE_SIZE = 10_000;

export interface FleetOperations {
  readonly departures: Operation<Nothing, DepartureList>;
  readonly conditions: Operation<Nothing, ConditionList>;
  readonly hosts: Operation<Nothing, HostList>;
}

export const FLEET: Feature<FleetOperations> = {
  name: 'fleet',
  tag: 'operation',
  operations: {
    departures: {
      id: 'listDepartures',
      summary: 'List services that have lost instances, or were stopped',
      http: 'GET /v1/overview/departures',
      role: 'reader',
      on: anyGrant,
    },
    conditions: {
      id: 'listServiceConditions',
      summary: 'List the services that are unserved, degraded or idle, each with the reason',
      http: 'GET /v1/overview/conditions',
      role: 'reader',
      on: anyGrant,
    },
    hosts: {
      id: 'listHosts',
      summary: 'List the hosts of instances',
      http: 'GET /v1/overview/hosts',
      role: 'reader',
      on: anyGrant,
    },
  },
};

/** Lists the hosts, and how instances have ended. It reads new events from the timeline only when a request arrives. */
@Injectable()
export class FleetService extends ApiService<FleetOperations> {
  protected readonly operations: Served<FleetOperations> = {
    departures: async (_request, { call }) => ({
      services: readable(call.caller, await this.#departures(), theService),
    }),
    conditions: async (_request, { call }) => ({
      services: readable(call.caller, await this.conditions(), theService),
    }),
    hosts: (_request, { call }) => this.#hosts(call),
  };

  readonly #tally = new DepartureTally();
  #cursor = 0;
  readonly #departures = sharedRead(
    SHARED_MS,
    () => this.ensemble.clock.nowMs(),
    () => this.#catchUp(),
  );

  constructor(
    ensemble: Ensemble,
    private readonly log: EventLog,
    private readonly services: ServiceHistories,
  ) {
    super(FLEET, ensemble);
  }

  /** A service that has lost its last instance is known only from the timeline once this platform has restarted. */
  async conditions(): Promise<ServiceCondition[]> {
    const [departures] = await Promise.all([this.#departures(), this.ensemble.within(this.services.loaded())]);
    const all = new Map<string, ServiceFacts>(this.services.listed().map((each) => [each.service, each]));
    for (const each of departures)
      if (each.lost > 0 || all.has(each.service))
        all.set(each.service, { instances: [], changedAtMs: 0, ...all.get(each.service), ...each });
    const nowMs = this.ensemble.clock.wallClockMs();
    return [...all.values()].flatMap((facts) => conditionOf(facts, nowMs) ?? []);
  }

  async #hosts(call: Call): Promise<HostList> {
    const hosts = new Map<string, { instances: number; healthy: number; readonly services: Set<string> }>();
    const add = (host: string, service: string, instances: number, healthy: number): void => {
      const sum = hosts.get(host) ?? { instances: 0, healthy: 0, services: new Set<string>() };
      sum.instances += instances;
      sum.healthy += healthy;
      sum.services.add(service);
      hosts.set(host, sum);
    };
    const losses = readable(call.caller, await this.#departures(), theService);
    for (const lost of losses) for (const host of lost.hosts) add(host, lost.service, 0, 0);
    const withLosses = new Set(losses.flatMap((lost) => lost.hosts));
    for (const instance of this.services.instances()) {
      const { address, host = address, service } = instance;
      if (mayDo(call.caller, 'reader', { kind: 'service', service }))
        add(host, service, 1, Number(stateOf(instance) === 'up'));
    }
    const views = [...hosts].map(([host, sum]) => ({
      host,
      ...sum,
      services: [...sum.services].sort(),
      ...(withLosses.has(host) && { hasLosses: true }),
    }));
    return { hosts: views.sort((a, b) => (a.host < b.host ? -1 : 1)) };
  }

  async #catchUp(): Promise<ServiceDepartures[]> {
    for (let hasMore = true; hasMore;) {
      const query = { cursor: this.#cursor, kinds: TALLIED_KINDS, expand: true, limit: PAGE_SIZE };
      const page = await this.log.page(query, { signal: this.ensemble.deadline() });
      // A concurrent request has counted this page already.
      if (query.cursor !== this.#cursor) continue;
      for (const event of page.events) this.#tally.take(event);
      this.#cursor = page.cursor;
      hasMore = page.hasMore;
    }
    return this.#tally.at(this.ensemble.clock.wallClockMs());
  }
}
