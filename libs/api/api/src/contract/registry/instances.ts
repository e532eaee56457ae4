import type { ServiceInstance } from '@corral/registry';
import { limits } from '@corral/registry/internal';
import {
  allOf,
  ChoiceField,
  FlagField,
  FromCommas,
  FromWord,
  mapOfPairs,
  MustBe,
  TextField,
  TextsField,
} from '../input/fields.js';
import { Converted } from '../input/input-fields.js';
import { LongPollQuery } from '../input/long-poll.js';
import type { CachedRead, Feature, Operation, Stream } from '../operation.js';
import { theService } from '../subject.js';
import { CallerReportDto, INSTANCE_NAME, TagsField } from './inputs.js';
import { type InstanceRef, REGISTRY_SERVICE, SERVICE_PATH, type ServiceRef } from './registry.js';
import type { InstanceChanges, InstanceList } from './responses.js';

/** A query that selects the instances of a service to watch. */
export class ServiceWatchQuery extends LongPollQuery {
  @TagsParameter()
  readonly tags?: readonly string[];

  @MetadataParameter()
  readonly metadata?: Readonly<Record<string, string>>;

  @FromWord()
  @FlagField({
    description: 'true: only healthy instances, which are UP and not failing their check',
    optional: true,
  })
  readonly healthy?: boolean;
}

/** A query that selects the instances of a service to list. */
export class InstancesQuery extends ServiceWatchQuery {
  @ChoiceField({ description: 'Only of this status', optional: true, choices: ['UP', 'DOWN', 'DRAINING'] })
  readonly status?: 'UP' | 'DOWN' | 'DRAINING';

  @TextField({ description: 'Only in this zone', optional: true, min: 1, max: limits.textLengthMax })
  readonly zone?: string;

  @TextField({ description: 'Only of this version', optional: true, min: 1, max: limits.textLengthMax })
  readonly version?: string;
}

/** The operations on instances that a platform answers from its memory. `RegistryApi` uses them when it works through a platform. */
export interface InstanceOperations {
  readonly list: CachedRead<ServiceRef & InstancesQuery, InstanceList>;
  readonly get: CachedRead<InstanceRef, ServiceInstance>;
  readonly watch: Stream<ServiceRef & ServiceWatchQuery, InstanceList | InstanceChanges>;
  readonly reportCaller: Operation<InstanceRef & CallerReportDto, void>;
}

export const INSTANCES: Feature<InstanceOperations> = {
  name: 'instances',
  tag: 'registry',
  grpcService: REGISTRY_SERVICE,
  names: { service: INSTANCE_NAME, id: INSTANCE_NAME },
  operations: {
    list: {
      id: 'listInstances',
      summary: 'List the instances of a service; with index, long-poll for a change',
      http: `GET ${SERVICE_PATH}/instances`,
      input: InstancesQuery,
      namesCaller: true,
      answer: 'state',
      role: 'reader',
      on: theService,
    },
    get: {
      id: 'getInstance',
      summary: 'Get an instance',
      http: `GET ${SERVICE_PATH}/instances/{id}`,
      answer: 'state',
      role: 'reader',
      on: theService,
    },
    watch: {
      id: 'watchInstances',
      summary: 'Server-sent events: all instances (event: full), then every change (event: delta)',
      http: `GET ${SERVICE_PATH}/watch`,
      input: ServiceWatchQuery,
      namesCaller: true,
      events: ['full', 'delta'],
      role: 'reader',
      on: theService,
    },
    reportCaller: {
      id: 'reportCaller',
      summary: 'Confirm what the reader of a stream has applied',
      description:
        'The stream names its reader in the header Corral-Caller, as a query string with id, name, host, incarnation, service and kind (stream, proxy, template or observer). A reader that counts its calls in flight adds pool, a JSON object with the optional fields filter and portName. Drains wait for a reader that gives an id, and ignore an observer. Any platform takes the report, with the token of the stream.',
      http: `PUT ${SERVICE_PATH}/callers/{id}`,
      status: 204,
      grpc: 'ReportCaller',
      input: CallerReportDto,
      report: 'body',
      role: 'reader',
      on: theService,
      rate: 'renewals',
      effect: 'idempotent',
    },
  },
};

// The fields by which requests select instances.

/** Declares the query parameter `tags=a,b`. */
export function TagsParameter(): PropertyDecorator {
  return allOf(FromCommas(), TagsField('Only instances with all of these tags, separated by commas'));
}

/**
 * Declares the query parameter `metadata=key:value`. A value may contain commas, so several entries are given by repeating the parameter.
 */
export function MetadataParameter(): PropertyDecorator {
  const { metadataEntriesMax: max, metadataKeyLengthMax, metadataValueLengthMax } = limits;
  const description = 'Only instances with this metadata entry, as key:value; repeat it for several';
  const entry = new RegExp(`^[^:]{1,${metadataKeyLengthMax}}:.{0,${metadataValueLengthMax}}$`, 'su');
  return allOf(
    Converted({ fromText: (value) => (typeof value === 'string' ? [value] : value), fromValid: mapOfPairs }),
    TextsField({
      description,
      example: ['team:shop'],
      optional: true,
      max,
      lengthMax: metadataKeyLengthMax + 1 + metadataValueLengthMax,
    }),
    MustBe((entries) => (entries as string[]).every((text) => entry.test(text)), 'must be key:value'),
    MustBe((entries) => {
      const texts = entries as string[];
      return Object.keys(mapOfPairs(texts)).length === texts.length;
    }, 'must name each key once'),
  );
}
