import { type DeclaredOperation, type Feature, operationsOf } from '@corral/api/internal';
import { onceForEach } from '@corral/serving';
import type { Type } from '@nestjs/common';
import { Ctx, GrpcMethod } from '@nestjs/microservices';
import type { FeedEvent } from '../../core/feeds/feed.js';
import { requestOfMessage } from '../../core/input/request-of-message.js';
import type { ApiService } from '../../core/operations/api.service.js';
import type { FeedState } from '../../core/operations/call.js';
import { type Handler, Serves, tableController } from '../table-controller.js';
import { encodeAnswer } from './encoded-messages.js';
import type { GrpcCall } from './grpc-call.js';
import { UncheckedMessage } from './message.decorator.js';

/** Creates a controller with a gRPC method for each operation of a table that names one. */
export function grpcController<Operations>(feature: Feature<Operations>, service: Type<ApiService<Operations>>): Type {
  const handlers = operationsOf(feature)
    .filter(({ grpc }) => grpc !== undefined)
    .map((operation): Handler => ({
      name: operation.name,
      handle: handlerOf(operation, `/${feature.grpcService}/${operation.grpc}`),
      parameters: [UncheckedMessage(), Ctx()],
      decorators: [
        GrpcMethod(feature.grpcService!, operation.grpc),
        Serves(feature, operation.name as keyof Operations & string),
      ],
    }));
  return tableController(service, handlers);
}

function handlerOf(operation: DeclaredOperation, path: string): Handler['handle'] {
  const { answer, events, name } = operation;
  // A response message has the same fields as the JSON. Each event of a feed is encoded once for all its readers.
  const encode = onceForEach(({ text }: FeedEvent) => encodeAnswer(path, JSON.parse(text) as object));
  return async function (message: { readonly revision?: string }, call: GrpcCall) {
    const request = requestOfMessage(operation, message);
    if (events !== undefined) return this.service.run(call, name, request, call.watcher(message.revision, encode));
    const result = await this.service.run(call, name, request);
    if (answer === 'state') return encode((result as FeedState).event);
    return Buffer.isBuffer(result) ? (JSON.parse(result.toString()) as object) : result;
  };
}
