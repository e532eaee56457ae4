import type { Feature } from '@corral/api/internal';
import type { Type } from '@nestjs/common';
import type { ApiService } from '../core/operations/api.service.js';
import { grpcController } from './grpc/grpc-controller.js';
import { httpController } from './http/http-controller.js';

/** The controllers of a table: one with its routes, and one with its gRPC methods if it has any. */
export function apiControllers<Operations>(
  feature: Feature<Operations>,
  service: Type<ApiService<Operations>>,
): Type[] {
  const http = httpController(feature, service);
  return feature.grpcService === undefined ? [http] : [http, grpcController(feature, service)];
}
