/** These decorators describe the successful response of a handler in the OpenAPI document. */
import { IGNORED_FIELDS_HEADER, type ReportPlace } from '@corral/api/internal';
import { applyDecorators, HttpCode } from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiResponse } from '../../../core/openapi/api.decorators.js';

/** The type of each named schema. The members are in `response-types.ts`. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- it is augmented
export interface ResponseTypes {}

export type SchemaName = keyof ResponseTypes;

export function schemaRef(name: SchemaName): { $ref: string } {
  return { $ref: `#/components/schemas/${name}` };
}

/** The property descriptor of a handler that returns `T`. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- only with `any` is what it returns all that is compared
type Handler<T> = TypedPropertyDescriptor<(...input: any[]) => T>;

/** A decorator that compiles only on a handler that returns exactly this type, or a promise of it. */
interface ResponseDecorator<T> {
  (target: object, key: string | symbol, handler: Handler<Promise<T>>): void;
  (target: object, key: string | symbol, handler: Handler<T>): void;
  (target: object, key: string | symbol, handler: Handler<T | Promise<T>>): void;
}

/** The handler answers with this status, and returns what the schema describes. */
export function RespondsWith<Name extends SchemaName>(
  status: 200 | 201,
  name: Name,
  description: string,
): ResponseDecorator<ResponseTypes[Name]> {
  return applyDecorators(HttpCode(status), ApiResponse({ status, description, schema: schemaRef(name) }));
}

/** The document replaces a reference with this prefix by the schema that was generated from the type of a row. */
export const RESULT_REF = '#/results/';

const IGNORED_FIELDS = {
  [IGNORED_FIELDS_HEADER]: {
    description: 'The fields of the report that the platform does not know, and has ignored',
    schema: { type: 'string' },
  },
} as const;

/** The handler returns the result of a row, such as `failover.switchover`. */
export function RespondsWithResult(status: number, row: string, report?: ReportPlace): MethodDecorator {
  return ApiResponse({
    status,
    description: 'Success',
    ...(report !== undefined && { headers: IGNORED_FIELDS }),
    ...(status !== 204 && { schema: { $ref: RESULT_REF + row } }),
  });
}

/** The handler answers the cached read of a row. */
export function RespondsWithState(row: string): MethodDecorator {
  return ApiOkResponse({
    description: 'The current state',
    schema: { $ref: RESULT_REF + row },
    headers: {
      'X-Corral-Index': { description: 'The revision, for `index` of a long poll', schema: { type: 'string' } },
      'X-Corral-Stale': {
        description: 'Present while the ensemble is unreachable; the response is the last known state',
        schema: { type: 'string', enum: ['true'] },
      },
    },
  });
}

/** The handler sends the stream of a row as server-sent events with these names. */
export function RespondsWithEvents(events: readonly string[], row: string): MethodDecorator {
  const oneOf = events.map((event, index) => eventOf(event, events.length === 1 ? row : `${row}.${index}`));
  return applyDecorators(
    ApiHeader({
      name: 'Last-Event-ID',
      description: 'The id of the last received event, after which the stream resumes. Overrides `index`',
      required: false,
      schema: { type: 'string' },
    }),
    ApiOkResponse({
      description: 'Events, for as long as the stream is open',
      content: { 'text/event-stream': { schema: { oneOf } } },
    }),
  );
}

function eventOf(event: string, item: string): object {
  return {
    type: 'object',
    description: 'The fields of one server-sent event; `data` is JSON',
    required: ['id', 'event', 'data'],
    properties: {
      id: { type: 'string', description: 'The revision, for Last-Event-ID' },
      event: { type: 'string', enum: [event] },
      data: { $ref: RESULT_REF + item },
    },
  };
}
