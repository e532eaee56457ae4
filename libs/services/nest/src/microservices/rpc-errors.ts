/** Servers and clients of microservices judge an error by the HTTP status that it stands for, so that one rule serves all transports. */
import { statusOfError } from '@corral/live-config/internal';
import { MISDIRECTED } from '@corral/registry/internal';

/** NestJS answers with this message for every exception but an `RpcException`. Nothing else in the answer tells the two apart. */
const INTERNAL_ERROR = 'Internal server error';
const [UNKNOWN, UNAVAILABLE, GRPC_CODE_MAX] = [2, 14, 16];

/** gRPC has no status for a call that the server has not acted on, so this trailer says it. */
export const MISDIRECTED_TRAILER = 'corral-misdirected';

/** An event has no answer. If it carries an id in this field, the server tells under that id whether its handler has refused it. */
export const RECEIPT_FIELD = 'corralReceipt';

const isWithin = (value: unknown, min: number, max: number): boolean =>
  typeof value === 'number' && value >= min && value <= max;

/** An `RpcException` is a deliberate answer, so it is a refusal unless it names a status or a code of gRPC. Other numbers are its author's own. */
export function statusOfRpcError(error: unknown): number {
  const { code, details, message, stack, status, statusCode } = Object(error) as Record<string, unknown>;
  const isGrpcCode = code !== UNKNOWN && isWithin(code, 1, GRPC_CODE_MAX);
  if (isGrpcCode || isWithin(status, 300, 599) || isWithin(statusCode, 300, 599)) return statusOfError(error);
  if (isWithin(code, 500, 599)) return 500;
  const isUnexpected =
    (stack !== undefined && !('getError' in Object(error))) || (details ?? message) === INTERNAL_ERROR;
  return isUnexpected ? 500 : 400;
}

/** Adds the trailer to the error of a gRPC method if it has the status 421. `metadata` is that of the request. */
export function markIfMisdirected(error: unknown, metadata: object): unknown {
  if (error == null || statusOfRpcError(error) !== MISDIRECTED) return error;
  const trailers = new (metadata.constructor as new () => Map<string, string>)();
  trailers.set(MISDIRECTED_TRAILER, 'true');
  return { code: UNAVAILABLE, message: 'not the active', ...error, metadata: trailers };
}
