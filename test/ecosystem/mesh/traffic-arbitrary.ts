/** Traffic policies around the edges of the schema. Corral may reject any of them; Envoy must accept all others. */
import fc from 'fast-check';

const some = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) => fc.record(fields, { requiredKeys: [] });
const rarely = <T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>) =>
  fc.oneof({ arbitrary: usual, weight: 5 }, { arbitrary: rare, weight: 1 });

const oddText = fc.constantFrom('a\nb', 'a\0b', 'a\rb', '\ud800', 'Ünï 😀', ' ', 'a:b', '*', 'x'.repeat(255));
const text = rarely(fc.constantFrom('x-user', 'cookie', 'eu-1'), oddText);
const timeMs = fc.constantFrom(1, 999, 1_000, 86_400_000);
const count = fc.constantFrom(1, 1_024, 4_294_967_295);
const percent = fc.constantFrom(0, 0.00001, 33.3333, 100);
const share = fc.constantFrom(0, 0.001, 0.999, 1);

const atom = fc.constantFrom(
  '/',
  'a',
  '.',
  '\\d',
  '[a-zA-Z0-9_-]',
  '[^/]',
  '\\pL',
  '\\PL',
  '\\p{Han}',
  '(a|bc)',
  'é',
  '\\b',
);
const oddAtom = fc.constantFrom(
  '(?i)',
  '(?U)',
  '(?<id>a)',
  '(?P<id>a)',
  '\\Qa.\\E',
  '[[:word:]]',
  '\\p{Cn}',
  '\\p{Emoji}',
  '\\z',
);
const repeat = fc.constantFrom('', '', '*', '+?', '{2}', '{1,32}', '{0,99}', '{1000}');
const pattern = fc
  .array(fc.tuple(rarely(atom, fc.oneof(oddAtom, oddText)), repeat), { minLength: 1, maxLength: 3 })
  .map((parts) => parts.flat().join(''));

const headerMatch = fc.oneof(
  text,
  fc.constant(''),
  fc.record({ prefix: text }),
  fc.record({ pattern }),
  fc.record({ present: fc.boolean() }),
);
const headers = fc.dictionary(fc.constantFrom('x-a', ':method', ':authority', 'host', ':x', "a'b"), headerMatch, {
  maxKeys: 2,
});
const path = text.map((rest) => `/${rest}`);
const match = fc.oneof(
  fc.record({ path, headers }),
  fc.record({ pathPrefix: path, headers }),
  fc.record({ pathPattern: pattern }),
);

const routePolicy = {
  versions: fc.record({ v1: fc.constantFrom(1, 1_000_000), v2: fc.constantFrom(0, 1, 1_000_000) }),
  timeoutMs: timeMs,
  retries: fc.record({
    retriesMax: fc.constantFrom(0, 1, 10),
    on: fc.subarray(['5xx', 'reset', 'retriable-4xx', 'cancelled', 'unavailable'], { minLength: 1 }),
    attemptTimeoutMs: timeMs,
  }),
  mirror: fc.record({ version: fc.constantFrom('v1', 'v2'), percent }),
  fault: some({
    delayMs: timeMs,
    delayPercent: percent,
    abortStatus: fc.constantFrom(200, 599),
    abortPercent: percent,
  }),
};

const someOf = <T>(item: fc.Arbitrary<T>) => fc.array(item, { minLength: 1, maxLength: 2 });
const mtls = fc.constantFrom('permissive', 'permissive', 'strict');
const seldom = fc.constantFrom(false, false, true);
const ruleFields = {
  from: someOf(fc.constantFrom('shop', 'billing', '*', 'shop-2', 'x'.repeat(255))),
  methods: someOf(fc.constantFrom('GET', 'POST', 'M-SEARCH')),
  paths: someOf(
    fc.constantFrom('/', '/*', '/admin', '/admin/', '/admin/*', '/admin*', '/public/*', '/.well-known/a.b'),
  ),
};
const allowRule = fc.record({ ...ruleFields, plaintext: fc.boolean() }, { requiredKeys: ['from'] });
const denyRule = fc.record(ruleFields, { requiredKeys: ['from'] });
const oddRule = fc.oneof(
  fc.record({ from: someOf(oddText) }),
  fc.record({ from: ruleFields.from, paths: someOf(path) }),
  fc.record({ from: ruleFields.from, methods: someOf(oddText) }),
  some({ plaintext: fc.boolean(), from: fc.constant([]) }),
);
const rules = (rule: fc.Arbitrary<object>) =>
  fc.array(fc.oneof({ arbitrary: rule, weight: 12 }, { arbitrary: oddRule, weight: 1 }), { maxLength: 3 });

/** A `meshSecurity` section that gives all these services the same policy. */
export const meshSecurity = (services: readonly string[]): fc.Arbitrary<object> =>
  fc
    .tuple(
      some({ mtls, audit: seldom, defaultDeny: seldom }),
      some({ mtls, audit: seldom, allow: rules(allowRule), deny: rules(denyRule) }),
    )
    .map(([defaults, own]) => ({ ...defaults, services: Object.fromEntries(services.map((name) => [name, own])) }));

/** For a service with the versions v1 and v2. It names no files, which only a proxy can check. */
export const serviceTraffic: fc.Arbitrary<object> = some({
  ...routePolicy,
  routes: fc.array(fc.record({ match, ...routePolicy }, { requiredKeys: ['match'] }), { maxLength: 3 }),
  protocol: fc.constantFrom('http1', 'http2'),
  connectTimeoutMs: timeMs,
  balancing: fc.record({
    strategy: fc.constantFrom('round-robin', 'least-outstanding', 'random', 'consistent-hash'),
    hashHeader: text,
    ownZoneFirst: fc.boolean(),
    zones: fc.uniqueArray(text, { maxLength: 2 }),
  }),
  ejection: some({
    consecutiveFailures: count,
    errorRate: share,
    callsMin: count,
    windowMs: timeMs,
    baseMs: timeMs,
    maxMs: timeMs,
    shareMax: share,
  }),
  limits: some({ connectionsMax: count, pendingRequestsMax: count, requestsMax: count, retriesMax: count }),
  tls: some({ serverName: text }),
});
