import {
  type DeclaredOperation,
  type Feature,
  nameInPath,
  operationsOf,
  TextField,
  validateMessage,
} from '@corral/api/internal';
import {
  Body,
  Controller,
  HttpCode,
  Inject,
  Query,
  Req,
  RequestMapping,
  RequestMethod,
  StreamableFile,
  type Type,
} from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import { ApiOperation, ApiParam, ApiTags } from '../core/openapi/api.decorators.js';
import { ApiService } from '../core/operations/api.service.js';
import { GrpcCall } from './grpc/grpc-call.js';
import { UncheckedMessage } from './grpc/message.decorator.js';
import type { HttpRequest } from './http/exchange.js';
import { RespondsWithResult } from './http/openapi/response.decorators.js';
import { ServesOperation } from './serves.decorator.js';

type Fields = Record<string, unknown>;
type Service = ApiService<Fields>;

interface Handler {
  readonly handle: (this: { readonly service: Service }, ...input: never[]) => Promise<unknown>;
  readonly parameters: readonly (readonly [ParameterDecorator, unknown])[];
  readonly decorators: readonly MethodDecorator[];
}

/** A controller with the route of each operation of a feature, and with its gRPC method if it declares one. */
export function apiController<Operations>(
  feature: Feature<Operations>,
  serviceClass: Type<ApiService<Operations>>,
): Type {
  @Controller()
  class ApiController {
    constructor(@Inject(serviceClass) readonly service: Service) {}
  }
  const add = (name: string, { decorators, handle, parameters }: Handler): void => {
    const { prototype } = ApiController;
    const descriptor = { value: Object.defineProperty(handle, 'name', { value: name }) };
    Object.defineProperty(prototype, name, descriptor);
    // What the compiler records of a handwritten handler: the pipe and the OpenAPI document take the class of the input from it.
    Reflect.defineMetadata(
      'design:paramtypes',
      parameters.map(([, type]) => type),
      prototype,
      name,
    );
    parameters.forEach(([decorator], index) => decorator(prototype, name, index));
    for (const decorator of decorators) decorator(prototype, name, descriptor);
  };
  for (const operation of operationsOf(feature)) {
    add(operation.name, httpHandler(feature.name, operation));
    if (operation.grpc !== undefined) add(operation.grpc, grpcHandler(feature.grpcService, operation));
  }
  return ApiController;
}

function httpHandler(feature: string, operation: DeclaredOperation): Handler {
  const { hasBody, id, input: inputClass, method, name, path, status = 200, summary, tag = feature } = operation;
  const names = Object.entries(operation.names);
  return {
    async handle({ call, params }: HttpRequest, input: object | undefined) {
      const request: Fields = { ...input };
      for (const [field, rule] of names) request[field] = nameInPath(field, params[field]!, rule);
      const result: unknown = await this.service.run(call, name, request);
      return Buffer.isBuffer(result) ? new StreamableFile(result, { type: 'application/json; charset=utf-8' }) : result;
    },
    parameters: [
      [Req(), Object],
      ...(inputClass === undefined ? [] : [[hasBody ? Body() : Query(), inputClass] as const]),
    ],
    decorators: [
      RequestMapping({ method: RequestMethod[method as 'GET'], path: path.replaceAll(/\{(\w+)\}/g, ':$1') }),
      HttpCode(status),
      ServesOperation(operation),
      ApiTags(tag),
      ApiOperation({ operationId: id, summary }),
      ...names.map(([field, { isNumber, rule }]) =>
        ApiParam({ name: field, description: rule, schema: { type: isNumber ? 'number' : 'string' } }),
      ),
      RespondsWithResult(status, `${feature}.${name}`),
    ],
  };
}

/** A message that a method shares with a watch has this field, and the method ignores it. */
class WatchFields {
  @TextField({ description: 'revision', optional: true, min: 1, max: 64 })
  readonly revision?: string;
}

function grpcHandler(service: string, operation: DeclaredOperation): Handler {
  return {
    async handle({ revision, ...message }: Fields, call: GrpcCall) {
      validateMessage(WatchFields, { revision });
      return this.service.runMessage(call, operation.name, message);
    },
    parameters: [
      [UncheckedMessage(), Object],
      [Ctx(), Object],
    ],
    decorators: [GrpcMethod(service, operation.grpc), ServesOperation(operation)],
  };
}
