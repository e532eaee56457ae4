/** The one rule by which Nest, the SDK and `corral run` classify an answer for the gates of a rollout. */

/** A `refused` request got an answer that blames its caller, such as 401. That is ordinary, unless canaries do it more than their peers. */
export type RequestOutcome = 'failed' | 'refused' | 'served';

/** The status codes of gRPC, in the order of their numbers, with the HTTP status that means the same. */
const GRPC_STATUSES: readonly (readonly [name: string, status: number])[] = Object.entries({
  ok: 200,
  cancelled: 499,
  unknown: 500,
  invalidargument: 400,
  deadlineexceeded: 504,
  notfound: 404,
  alreadyexists: 409,
  permissiondenied: 403,
  resourceexhausted: 429,
  failedprecondition: 400,
  aborted: 409,
  outofrange: 400,
  unimplemented: 501,
  internal: 500,
  unavailable: 503,
  dataloss: 500,
  unauthenticated: 401,
});

/** These codes of GraphQL errors blame the caller. */
const GRAPHQL_REFUSALS = /^(?:BAD_USER_INPUT|BAD_REQUEST|FORBIDDEN|NOT_FOUND|UNAUTHENTICATED|UNAUTHORIZED)$/u;

/** Classifies an HTTP status. `isFailedStatus` alone decides what is a failure. */
export function outcomeOfStatus(status: number, isFailedStatus?: (status: number) => boolean): RequestOutcome {
  if (isFailedStatus === undefined ? status >= 500 : isFailedStatus(status)) return 'failed';
  return status >= 400 && status < 500 ? 'refused' : 'served';
}

/** Translates a status code of gRPC, given by its number or by its name in any spelling. */
export function statusOfGrpcCode(code: number | string): number | undefined {
  if (typeof code === 'number') return GRPC_STATUSES[code]?.[1];
  const wanted = code.replaceAll('_', '').toLowerCase().replace('canceled', 'cancelled');
  return GRPC_STATUSES.find(([name]) => name === wanted)?.[1];
}

/** Returns the HTTP status that a thrown error stands for. That is 500 unless the error names a status, or a code of gRPC or GraphQL. */
export function statusOfError(error: unknown): number {
  const { code, extensions, status, statusCode } = Object(error) as Record<string, unknown>;
  const named = [status, statusCode].find((each) => typeof each === 'number' && each >= 300 && each < 600);
  if (named !== undefined) return named as number;
  const { code: graphqlCode } = Object(extensions) as Record<string, unknown>;
  if (typeof graphqlCode === 'string' && GRAPHQL_REFUSALS.test(graphqlCode)) return 400;
  return (typeof code === 'number' && code > 0 ? statusOfGrpcCode(code) : undefined) ?? 500;
}

const PROBES =
  /^(?:\/actuator(?:\/.*)?|\/(?:healthz?(?:\/(?:live|ready))?|livez|readyz?|metrics)\/?|grpc\.health\.v1\.Health.*)$/u;

/** Health checks and scrapes are not counted, because they would give a canary without users the traffic that it needs to pass. */
export const isProbePath = (path: string): boolean => PROBES.test(path);
