/** The JSON Schema of `TrafficConfig`. */

// The JSON Schema of `MeshSecurity`. Unknown keys are errors, because a misspelt rule would leave a service open.

const closed = (properties: object, more: object = {}): object => ({
  type: 'object',
  properties,
  additionalProperties: false,
  ...more,
});
const list = (items: object): object => ({ type: 'array', items, minItems: 1, maxItems: 100 });

/** Only such names have a SPIFFE id. */
const SERVICE_NAME = '[A-Za-z0-9._-]{1,255}';
const FLAG = { type: 'boolean' };
const MTLS = { enum: ['permissive', 'strict'] };

const CONDITIONS = {
  from: list({ type: 'string', pattern: `^(\\*|${SERVICE_NAME})$` }),
  methods: list({ type: 'string', pattern: '^[A-Z][A-Z_-]{0,31}$' }),
  // Unreserved characters only: a server may or may not decode the escapes of others.
  paths: list({ type: 'string', pattern: '^(?=/)(/\\.*[\\w~-][\\w.~-]*)*/?\\*?$', maxLength: 1_024 }),
};

const ALLOW = closed(
  { ...CONDITIONS, plaintext: FLAG },
  { if: { properties: { plaintext: { const: true } }, required: ['plaintext'] }, else: { required: ['from'] } },
);
const DENY = closed(CONDITIONS, { required: ['from'] });

const SECURITY_SCHEMA = closed({
  mtls: MTLS,
  audit: FLAG,
  defaultDeny: FLAG,
  services: {
    type: 'object',
    propertyNames: { pattern: `^${SERVICE_NAME}$` },
    additionalProperties: closed({
      mtls: MTLS,
      audit: FLAG,
      allow: { type: 'array', items: ALLOW, maxItems: 100 },
      deny: { type: 'array', items: DENY, maxItems: 100 },
    }),
  },
});

/** Half of a surrogate pair has no UTF-8 form, and a proxy rejects the whole message that contains one. */
const STRING = { type: 'string', pattern: '^\\P{Cs}*$' };
const TEXT = { ...STRING, minLength: 1, maxLength: 255 };
/** A header name or a host name. */
const NAME = { ...TEXT, pattern: '^[^\\p{Cs}\\0\\r\\n]*$' };
/** Not with the format `regex`, which is JavaScript's: `patternsIn` finds those that have to be checked with RE2. */
const PATTERN = TEXT;
const PERCENT = { type: 'number', minimum: 0, maximum: 100 };
const SHARE = { type: 'number', minimum: 0, maximum: 1 };
const COUNT = { type: 'integer', minimum: 1, maximum: 4_294_967_295 };
const TIME_MS = { type: 'integer', minimum: 1, maximum: 86_400_000 };

/** The conditions that Envoy and gRPC know. */
const RETRY_ON = [
  '5xx',
  'gateway-error',
  'reset',
  'reset-before-request',
  'connect-failure',
  'refused-stream',
  'retriable-4xx',
  'cancelled',
  'deadline-exceeded',
  'internal',
  'resource-exhausted',
  'unavailable',
];

const ROUTE_POLICY = {
  service: TEXT,
  versions: {
    type: 'object',
    minProperties: 1,
    maxProperties: 100,
    propertyNames: TEXT,
    additionalProperties: { type: 'integer', minimum: 0, maximum: 1_000_000 },
  },
  portName: { type: 'string', pattern: '^[a-z][a-z0-9-]{0,61}$' },
  timeoutMs: TIME_MS,
  retries: closed(
    {
      retriesMax: { type: 'integer', minimum: 0, maximum: 10 },
      on: { type: 'array', items: { enum: RETRY_ON }, minItems: 1, uniqueItems: true },
      attemptTimeoutMs: TIME_MS,
    },
    { required: ['retriesMax', 'on'] },
  ),
  mirror: closed({ service: TEXT, version: TEXT, percent: PERCENT }, { minProperties: 1 }),
  fault: closed({
    delayMs: TIME_MS,
    delayPercent: PERCENT,
    abortStatus: { type: 'integer', minimum: 200, maximum: 599 },
    abortPercent: PERCENT,
  }),
};

const HEADER_MATCH = {
  oneOf: [
    STRING,
    closed({ exact: STRING }, { required: ['exact'] }),
    closed({ prefix: TEXT }, { required: ['prefix'] }),
    closed({ pattern: PATTERN }, { required: ['pattern'] }),
    closed({ present: { type: 'boolean' } }, { required: ['present'] }),
  ],
};

const PATH = { type: 'string', pattern: '^/\\P{Cs}*$', maxLength: 2_048 };

const MATCH = closed(
  {
    path: PATH,
    pathPrefix: PATH,
    pathPattern: PATTERN,
    headers: {
      type: 'object',
      maxProperties: 32,
      propertyNames: { pattern: "^:?[a-z0-9!#$%&'*+.^_`|~-]+$" },
      additionalProperties: HEADER_MATCH,
    },
  },
  {
    minProperties: 1,
    not: { anyOf: [both('path', 'pathPrefix'), both('path', 'pathPattern'), both('pathPrefix', 'pathPattern')] },
  },
);

function both(one: string, other: string): object {
  return { required: [one, other] };
}

const SERVICE = closed({
  ...ROUTE_POLICY,
  routes: {
    type: 'array',
    maxItems: 200,
    items: closed({ match: MATCH, ...ROUTE_POLICY }, { required: ['match'] }),
  },
  protocol: { enum: ['http1', 'http2'] },
  connectTimeoutMs: TIME_MS,
  balancing: closed(
    {
      strategy: { enum: ['round-robin', 'least-outstanding', 'random', 'consistent-hash'] },
      hashHeader: NAME,
      ownZoneFirst: { type: 'boolean' },
      zones: { type: 'array', items: TEXT, maxItems: 100, uniqueItems: true },
    },
    {
      if: { properties: { strategy: { const: 'consistent-hash' } }, required: ['strategy'] },
      then: { required: ['hashHeader'] },
    },
  ),
  ejection: closed({
    consecutiveFailures: COUNT,
    errorRate: SHARE,
    callsMin: COUNT,
    windowMs: TIME_MS,
    baseMs: TIME_MS,
    maxMs: TIME_MS,
    shareMax: SHARE,
  }),
  limits: closed({ connectionsMax: COUNT, pendingRequestsMax: COUNT, requestsMax: COUNT, retriesMax: COUNT }),
  tls: closed(
    {
      serverName: NAME,
      caFile: TEXT,
      certificateFile: TEXT,
      keyFile: TEXT,
      names: { type: 'array', items: TEXT, minItems: 1, maxItems: 100 },
      certificateProvider: TEXT,
    },
    { dependentRequired: { certificateFile: ['keyFile'], keyFile: ['certificateFile'], names: ['caFile'] } },
  ),
});

/** The JSON Schema (draft 2020-12) against which the documents of an application `mesh` are validated before a release. */
export const trafficSchema: Readonly<Record<string, unknown>> = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'Traffic of a mesh: routes and policies of services',
  type: 'object',
  properties: {
    services: { type: 'object', propertyNames: { pattern: '^[^/]{1,255}$' }, additionalProperties: SERVICE },
    meshSecurity: SECURITY_SCHEMA,
  },
};
