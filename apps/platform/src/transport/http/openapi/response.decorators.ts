/** Decorators that say in the OpenAPI document what a handler answers when all is well. */
import { applyDecorators } from '@nestjs/common';
import { ApiHeader, ApiOkResponse, ApiResponse } from '../../../core/openapi/api.decorators.js';
import type { AnySchema, JsonSchema, Schema } from '../../../core/openapi/schema.js';

/** A handler by what it returns. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- only with `any` is what it returns all that is compared
type Handler<T> = TypedPropertyDescriptor<(...input: any[]) => T>;

/** For handlers that answer exactly this type, now or later; on another it does not compile. */
interface ResponseDecorator<T> {
  (target: object, key: string | symbol, handler: Handler<Promise<T>>): void;
  (target: object, key: string | symbol, handler: Handler<T>): void;
  (target: object, key: string | symbol, handler: Handler<T | Promise<T>>): void;
}

/** The handler returns what the schema describes. */
export function RespondsWith<T>(status: 200 | 201, schema: Schema<T>, description: string): ResponseDecorator<T> {
  return ApiResponse({ status, description, schema: schema.json });
}

/** The handler answers by `sendState`. */
export function RespondsWithState(schema: AnySchema, description: string): MethodDecorator {
  return ApiOkResponse({
    description,
    schema: schema.json,
    headers: {
      'X-Corral-Index': { description: 'The revision, for `index` of a long poll', schema: { type: 'string' } },
      'X-Corral-Stale': {
        description: 'Present while the ensemble is unreachable; the response is the last known state',
        schema: { type: 'string', enum: ['true'] },
      },
    },
  });
}

/** One kind of event of a stream: its name, and what its data is. */
export interface EventKind {
  readonly event: string;
  readonly description: string;
  readonly data: AnySchema;
}

/** The handler answers by `sendEvents`. */
export function RespondsWithEvents(kinds: readonly EventKind[], description: string): MethodDecorator {
  return applyDecorators(
    ApiHeader({
      name: 'Last-Event-ID',
      description: 'The id of the last event that you have: the stream goes on behind it. Wins over `index`',
      required: false,
      schema: { type: 'string' },
    }),
    ApiOkResponse({
      description,
      content: { 'text/event-stream': { schema: { oneOf: kinds.map(eventOf) } } },
    }),
  );
}

function eventOf({ event, description, data }: EventKind): JsonSchema {
  return {
    type: 'object',
    description: `${description}. The fields of one server-sent event; \`data\` is JSON`,
    required: ['id', 'event', 'data'],
    properties: {
      id: { type: 'string', description: 'The revision, for Last-Event-ID' },
      event: { type: 'string', enum: [event] },
      data: data.json,
    },
  };
}
