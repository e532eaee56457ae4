/** The operations of `Api` as programs in other languages call them: by their routes, and by the .proto files. */
import { ProblemError, type ProblemKind } from '@corral/api';
import {
  CONFIG,
  COORDINATION,
  type DeclaredOperation,
  FAILOVER,
  operationsOf,
  REGISTRY,
  SHARDING,
} from '@corral/api/internal';
import { loadSync, type MethodDefinition, type ServiceDefinition } from '@grpc/proto-loader';
import { type GrpcApi, problemIn, PROTO_ROOT } from '../support/grpc-client.js';
import type { HttpApi } from '../support/http-api.js';

export type Fields = Record<string, unknown>;
export type Send = (name: string, request: Fields) => Promise<unknown>;

interface Problem {
  type: string;
  detail: string;
  errors?: { field: string; message: string }[];
}

const FEATURES = [CONFIG, COORDINATION, FAILOVER, REGISTRY, SHARDING];

export const OPERATIONS = new Map<string, DeclaredOperation>(
  FEATURES.flatMap((feature) =>
    operationsOf<object>(feature).map((operation) => [`${feature.name}.${operation.name}`, operation] as const),
  ),
);

/**
 * Converts a problem document to an error. The prefixes of field names are removed, because each transport names a field by its place in
 * the message.
 */
function problemOf(document: unknown): ProblemError {
  const { detail, errors, type, ...members } = document as Problem;
  const fields = errors?.map((each) => ({ ...each, field: each.field.replace(/^(query|instance)\./, '') }));
  return new ProblemError(type.replace('urn:corral:problem:', '') as ProblemKind, detail, { errors: fields, members });
}

export function overHttp(http: HttpApi): Send {
  return async (name, request) => {
    const { hasBody, input: inputClass, method, names, path } = OPERATIONS.get(name)!;
    const input = Object.entries(request).filter(([field, value]) => !(field in names) && value !== undefined);
    const target = path.replaceAll(/\{(\w+)\}/g, (_all, field: string) => {
      const { alias } = names[field]!;
      return alias && request[field] === alias.value ? alias.inPath : encodeURIComponent(request[field] as string);
    });
    const query = hasBody ? '' : `?${new URLSearchParams(input as [string, string][]).toString()}`;
    const { body, status } = await http.send(
      method,
      target + query,
      hasBody && inputClass ? Object.fromEntries(input) : undefined,
    );
    if (status >= 400) throw problemOf(body);
    return status === 204 ? undefined : (body as unknown);
  };
}

interface GrpcCall {
  readonly method: string;
  /** A request with other fields than these goes over HTTP. */
  readonly fields?: readonly string[];
  readonly message?: (request: Fields) => object;
  /** Two functions that extract the part which the result and the gRPC response have in common, one from each. */
  readonly shared?: readonly [(result: Fields) => unknown, (response: Fields) => unknown];
}

const pick =
  (...fields: string[]) =>
  (value: Fields) =>
    Object.fromEntries(fields.map((field) => [field, value[field]]));
const both = (of: (value: Fields) => unknown) => [of, of] as const;
const stageOf = ({ promote, select, ...stage }: Fields) => ({
  ...stage,
  ...(select as Fields),
  manual: promote === 'manual',
});
const transition = both(pick('from', 'to', 'cause', 'askedBy'));

const SPECIAL_CALLS: Readonly<Record<string, GrpcCall>> = {
  'config.publish': {
    method: 'Publish',
    message: (request) => ({
      ...request,
      rollout: request['rollout'] && { stages: (request['rollout'] as { stages: Fields[] }).stages.map(stageOf) },
    }),
    shared: [
      ({ release }) => pick('release', 'staged')({ staged: false, ...(release as Fields) }),
      pick('release', 'staged'),
    ],
  },
  'config.promote': {
    method: 'Promote',
    message: (request) => ({
      ...request,
      stage: typeof request['stage'] === 'number' ? request['stage'] + 1 : undefined,
    }),
    shared: both(pick('release')),
  },
  'config.abort': { method: 'Abort', shared: both(pick('release')) },
  'config.remove': {
    method: 'Remove',
    shared: [({ removal }) => (removal as Fields)['release'], ({ release }) => release],
  },
  'registry.registerStatic': {
    method: 'RegisterStatic',
    message: (instance) => ({ instance }),
    shared: [
      pick('id', 'address', 'port', 'status', 'weight'),
      ({ instance }) => pick('id', 'address', 'port', 'status', 'weight')(instance as Fields),
    ],
  },
  'registry.deregisterStatic': { method: 'DeregisterStatic' },
  'registry.reportCheck': { method: 'ReportCheck' },
  'failover.switchover': { method: 'Switchover', shared: transition },
  'failover.failover': {
    method: 'Switchover',
    message: (request) => ({ ...request, force: true }),
    shared: transition,
  },
  'failover.pause': { method: 'Pause' },
  'failover.resume': { method: 'Resume' },
  'failover.confirmFenced': { method: 'ConfirmFenced' },
  'failover.startMaintenance': { method: 'StartMaintenance' },
  'failover.endMaintenance': { method: 'EndMaintenance', shared: both(({ risks, steps }) => ({ risks, steps })) },
  'failover.reseed': { method: 'Reseed', shared: both(({ state }) => ({ state })) },
  'failover.restartStandby': { method: 'RestartStandby' },
  'sharding.findOwner': {
    method: 'FindOwner',
    shared: both(({ key, owners, shard }) => ({
      key,
      shard,
      owners: (owners as Fields[]).map(pick('instance', 'role')),
    })),
  },
};

/** The method of an operation as its .proto file declares it. */
function methodOf(name: string, method: string): MethodDefinition<object, object> {
  const { grpcService, name: feature } = FEATURES.find((each) => name.startsWith(each.name))!;
  const options = { includeDirs: [PROTO_ROOT], longs: Number, defaults: true };
  return (loadSync(`corral/${feature}/v1/${feature}.proto`, options)[grpcService!] as ServiceDefinition)[method]!;
}

/**
 * Describes a method whose messages have the same fields as the request and the result. Its response is the part of the result that its
 * message can hold.
 */
function plainCall(name: string, method: string): GrpcCall {
  const { requestType, responseDeserialize, responseSerialize } = methodOf(name, method);
  const fields = (requestType.type as { field: { name: string }[] }).field.map((field) => field.name);
  return {
    method,
    fields,
    shared: [(result) => responseDeserialize(responseSerialize(result ?? {})), (response) => response],
  };
}

export const GRPC_CALLS: Readonly<Record<string, GrpcCall>> = {
  ...Object.fromEntries(
    [...OPERATIONS].flatMap(([name, { grpc }]) => (grpc === undefined ? [] : [[name, plainCall(name, grpc)]])),
  ),
  ...SPECIAL_CALLS,
};

/** Marks a request that no message can hold, such as one with an unknown field. It goes over HTTP. */
export const NOT_A_MESSAGE = Symbol('not a message');

export function usesGrpc(name: string, request: Fields): boolean {
  const call = GRPC_CALLS[name];
  if (call === undefined || NOT_A_MESSAGE in request || request['schemas'] !== undefined) return false;
  return Object.keys(request).every((field) => request[field] === undefined || call.fields?.includes(field) !== false);
}

/** The part of a result that a gRPC response has too. */
export const sharedPart = (name: string, result: unknown): unknown => GRPC_CALLS[name]!.shared?.[0](result as Fields);

/** Resolves with the shared part of the result for a call that has a gRPC method. Others go over HTTP. */
export function overGrpc(http: Send, open: (file: string, service: string) => GrpcApi): Send {
  const clients = new Map<string, GrpcApi>();
  return async (name, request) => {
    if (!usesGrpc(name, request)) return http(name, request);
    const { message = (same: Fields) => same, method, shared } = GRPC_CALLS[name]!;
    const { grpcService, name: feature } = FEATURES.find((each) => name.startsWith(each.name))!;
    if (!clients.has(feature)) clients.set(feature, open(`corral/${feature}/v1/${feature}.proto`, grpcService!));
    const response: unknown = await clients
      .get(feature)!
      .call(method, message(request))
      .catch((error: unknown) => Promise.reject(problemOf(problemIn(error))));
    return shared?.[1](response as Fields);
  };
}
