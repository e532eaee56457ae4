import { type DeclaredOperation, type Feature, IgnoredFields, nameInPath, operationsOf } from '@corral/api/internal';
import { HttpCode, RequestMapping, RequestMethod, Res, type Type } from '@nestjs/common';
import { readQuery } from '../../core/input/input.pipe.js';
import {
  ApiBody,
  ApiHeader,
  ApiOperation,
  ApiParam,
  ApiQueryFields,
  ApiTags,
} from '../../core/openapi/api.decorators.js';
import type { ApiService } from '../../core/operations/api.service.js';
import type { FeedState } from '../../core/operations/call.js';
import { type Handler, Serves, tableController } from '../table-controller.js';
import type { HttpReply } from './exchange.js';
import type { HttpCall } from './http-call.js';
import { RespondsWithEvents, RespondsWithResult, RespondsWithState } from './openapi/response.decorators.js';

type Fields = Record<string, unknown>;

const CALLER_PARAMETER = {
  name: 'Corral-Caller',
  description:
    'Names the reader, as a query string with id, name, host, incarnation, service and kind. Drains wait for the reports of a stream that gives an id, and ignore kind=observer',
  required: false,
  schema: { type: 'string', example: 'id=k3x9f2qa&name=web-1&service=web' },
} as const;

/** Creates a controller with a route for each operation of a table that names one. */
export function httpController<Operations>(feature: Feature<Operations>, service: Type<ApiService<Operations>>): Type {
  const handlers = operationsOf(feature)
    .filter(({ http }) => http !== undefined)
    .map((operation): Handler => {
      const { method, name, path, status = 200 } = operation;
      return {
        name,
        handle: handlerOf(operation, feature.implied),
        parameters: [Res()],
        decorators: [
          RequestMapping({ method: RequestMethod[method as 'GET'], path: path.replaceAll(/\{(\w+)\}/g, ':$1') }),
          HttpCode(status),
          Serves(feature, name as keyof Operations & string),
          ...documentationOf(feature, operation),
        ],
      };
    });
  return tableController(service, handlers);
}

/** The handler validates its input itself: Nest runs a pipe through several promises, which shows in the CPU time of a heartbeat. */
function handlerOf(operation: DeclaredOperation, implied: object | undefined): Handler['handle'] {
  const { answer, events, hasBody, input, name, report } = operation;
  const [bodyClass, queryClass] = hasBody ? [input, operation.query] : [undefined, input];
  const names = Object.entries(operation.names).map(([field, rule]) => ({ field, rule }));
  const send = (call: HttpCall, result: unknown): void =>
    answer === 'state' ? call.sendState(result as FeedState) : call.sendResult(result);
  return function ({ call, request: { body, params, query } }: HttpReply) {
    const request: Fields = {};
    if (queryClass !== undefined) Object.assign(request, readQuery(queryClass, query));
    const ignored = report && new IgnoredFields(report);
    if (bodyClass !== undefined) Object.assign(request, this.service.readBody(bodyClass, body, ignored));
    if (ignored !== undefined) call.nameIgnored(ignored.names);
    if (implied !== undefined) Object.assign(request, implied);
    for (const { field, rule } of names) request[field] = nameInPath(field, (params as Fields)[field] as string, rule);
    if (events !== undefined) return this.service.run(call, name, request, call.watcher(request));
    call.mayDefer = answer !== 'state';
    const result = this.service.start(call, name, request);
    return result instanceof Promise ? result.then((value) => send(call, value)) : send(call, result);
  };
}

function documentationOf(
  { name: table, tag: tableTag }: Pick<Feature<object>, 'name' | 'tag'>,
  operation: DeclaredOperation,
): MethodDecorator[] {
  const {
    answer,
    description,
    events,
    hasBody,
    id,
    input,
    name,
    report,
    status = 200,
    summary,
    tag = tableTag ?? table,
  } = operation;
  const query = hasBody ? operation.query : input;
  const result = `${table}.${name}`;
  const plain = answer === 'state' ? RespondsWithState(result) : RespondsWithResult(status, result, report);
  return [
    ApiTags(tag),
    ApiOperation({ operationId: id, summary, ...(description !== undefined && { description }) }),
    ...Object.entries(operation.names).map(([field, { isNumber, rule }]) =>
      ApiParam({ name: field, description: rule, schema: { type: isNumber ? 'integer' : 'string' } }),
    ),
    ...(hasBody && input !== undefined ? [ApiBody({ type: input })] : []),
    ...(query === undefined ? [] : ApiQueryFields(query)),
    ...(operation.namesCaller ? [ApiHeader(CALLER_PARAMETER)] : []),
    events === undefined ? plain : RespondsWithEvents(events, result),
  ];
}
