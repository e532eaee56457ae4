import {
  allOf,
  ChoiceField,
  FlagField,
  FromCommas,
  FromDigits,
  FromWord,
  IntegerField,
  MustBe,
  NameField,
  TextsField,
} from '../input/fields.js';
import { ZNODE_NAME } from '../input/names.js';
import type { Feature, Operation, Stream } from '../operation.js';
import { anyGrant } from '../subject.js';
import { EVENT_KINDS, type EventPage, isKindPattern } from './event.js';

export const EVENTS_PER_PAGE_MAX = 1000;
const WHOLE = { optional: true, min: 0, max: 10 ** 15 - 1 } as const;

/** A filter for events. An event that marks a gap in the timeline matches every filter. */
export class WatchEventsDto {
  @FromDigits()
  @IntegerField({ description: 'Continue after this cursor of a page, or id of an event', example: 0, ...WHOLE })
  readonly cursor?: number;

  @FromDigits()
  @IntegerField({ description: 'Only events from this time on, in milliseconds since 1970', example: 0, ...WHOLE })
  readonly sinceMs?: number;

  @NameField(
    {
      description: 'Only this service, the applications and groups of its name, and defaults',
      optional: true,
      example: 'billing',
    },
    ZNODE_NAME,
  )
  readonly service?: string;

  @NameField({ description: 'Only this host name or address', optional: true, example: 'web-7' }, ZNODE_NAME)
  readonly host?: string;

  @FromCommas()
  @allOf(
    TextsField({
      description: 'Only these kinds, or families such as instance, separated by commas',
      optional: true,
      min: 1,
      max: EVENT_KINDS.length,
      lengthMax: 64,
      example: ['instance.lost', 'release'],
    }),
    MustBe(
      (kinds) => Array.isArray(kinds) && kinds.every((kind) => typeof kind === 'string' && isKindPattern(kind)),
      `must hold kinds, or their first words: ${EVENT_KINDS.join(', ')}`,
    ),
  )
  readonly kinds?: readonly string[];

  @FromWord()
  @FlagField({ description: 'List the events of a storm instead of its summary', optional: true })
  readonly expand?: boolean;
}

/** A query that selects one page of the matching events. */
export class ListEventsDto extends WatchEventsDto {
  @ChoiceField({ description: 'Sort order. Default: oldest', optional: true, choices: ['oldest', 'newest'] })
  readonly order?: 'newest' | 'oldest';

  @FromDigits()
  @IntegerField({ description: 'Default: 100', optional: true, min: 1, max: EVENTS_PER_PAGE_MAX, example: 100 })
  readonly limit?: number;
}

export interface EventOperations {
  readonly list: Operation<ListEventsDto, EventPage>;
  /**
   * Yields pages of events in order. Only the first page may be empty. Without `cursor` and `sinceMs`, the watch begins at the present.
   * Once it has begun, it continues through outages.
   */
  readonly watch: Stream<WatchEventsDto, EventPage>;
}

export type EventsApi = EventOperations;

export const EVENTS: Feature<EventOperations> = {
  name: 'events',
  grpcService: 'corral.events.v1.Events',
  operations: {
    list: {
      id: 'listEvents',
      summary: 'One page of the timeline, in commit order',
      http: 'GET /v1/events',
      grpc: 'List',
      role: 'reader',
      on: anyGrant,
      input: ListEventsDto,
    },
    watch: {
      id: 'watchEvents',
      summary: 'Server-sent events: the timeline from a cursor, or from now',
      description: 'The first page may be empty. Each later page has new events.',
      http: 'GET /v1/events/watch',
      grpc: 'Watch',
      input: WatchEventsDto,
      events: ['page'],
      isLog: true,
      role: 'reader',
      on: anyGrant,
    },
  },
};
