import { ROUTE_LENGTH_MAX, ROUTES_MAX } from '@corral/live-config/internal';
import { IntegerField, IntegersField, PartsField, TextField } from '../input/fields.js';
import type { Feature, Operation } from '../operation.js';
import { theService } from '../subject.js';
import { INSTANCE_NAME } from './inputs.js';
import { type InstanceRef, SERVICE_PATH, type ServiceRef } from './registry.js';

/** The length of `counts`. The last class begins at about 70 s. */
export const TRAFFIC_COUNTS_MAX = 54;

/** The requests of one route. */
export class RouteTrafficDto {
  @TextField({ description: 'The route', min: 1, max: ROUTE_LENGTH_MAX, example: 'GET /orders/:id' })
  readonly name!: string;

  @IntegersField({
    description:
      'The failed requests, those without a duration, and then the served ones in classes that end at 1 ms, 1.25 ms, 1.25² ms and so on',
    itemsMax: TRAFFIC_COUNTS_MAX,
    min: 0,
    max: 1e12,
  })
  readonly counts!: readonly number[];
}

/** What an instance has counted in the last seconds. */
export class TrafficReportDto {
  @IntegerField({ description: 'The length of the period', min: 0, max: 3_600_000, example: 10_000 })
  readonly periodMs!: number;

  @PartsField(() => RouteTrafficDto, { description: 'The routes, jobs and callees', max: ROUTES_MAX })
  readonly routes!: readonly RouteTrafficDto[];
}

export interface TrafficFigures {
  /** @fractional */
  readonly perSecond: number;
  /** The share of the requests that have failed, from 0 to 1. @fractional */
  readonly failedShare: number;
  /** The median duration of the served requests. It is absent if none was timed. @fractional */
  readonly medianMs?: number | undefined;
  /** @fractional */
  readonly p95Ms?: number | undefined;
}

export interface NamedTraffic extends TrafficFigures {
  readonly name: string;
}

export interface RouteTraffic extends NamedTraffic {
  /** The figures of the route at each instance that has reported it. */
  readonly instances: readonly NamedTraffic[];
}

/** The traffic of a service in about the last ten seconds. The rates of a sample are scaled to all serving instances. */
export interface ServiceTraffic {
  readonly service: string;
  /** All requests together, without the runs of jobs. */
  readonly total: TrafficFigures;
  /** The routes and the jobs, the busiest first. The name of a job begins with `job `. */
  readonly routes: readonly RouteTraffic[];
  /** The HTTP calls that the service makes, by the name of the called service, or else by host. */
  readonly calls: readonly NamedTraffic[];
  /** The instances that have reported, by their ids. */
  readonly instances: readonly NamedTraffic[];
  /** The instances that were asked and have not reported. A first report takes up to 7 s. */
  readonly silent: readonly string[];
  /** The number of all instances, which may be more than were asked. */
  readonly instanceCount: number;
}

export interface TrafficReceipt {
  /** Whether someone still looks, so that another report is due in two seconds. */
  readonly isWanted: boolean;
}

export interface TrafficOperations {
  readonly read: Operation<ServiceRef, ServiceTraffic>;
  readonly report: Operation<InstanceRef & TrafficReportDto, TrafficReceipt>;
}

export const TRAFFIC: Feature<TrafficOperations> = {
  name: 'traffic',
  tag: 'registry',
  names: { service: INSTANCE_NAME, id: INSTANCE_NAME },
  operations: {
    read: {
      id: 'getServiceTraffic',
      summary: 'Get the rates, failures and durations of a service; its instances count only while this is repeated',
      http: `GET ${SERVICE_PATH}/traffic`,
      role: 'reader',
      on: theService,
    },
    report: {
      id: 'reportTraffic',
      summary: 'Report the recent requests of an instance, after the link has asked for them',
      http: `PUT ${SERVICE_PATH}/instances/{id}/traffic`,
      input: TrafficReportDto,
      report: 'body',
      role: 'writer',
      on: theService,
      rate: 'renewals',
      effect: 'idempotent',
    },
  },
};
