/** Random calls on a few names, so that they meet each other. A third of them have one invalid field. */
import fc from 'fast-check';
import { type Fields, NOT_A_MESSAGE, OPERATIONS } from './wire.js';

export type Call = readonly [name: string, request: Fields];

const oneOf = fc.constantFrom;
const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 2 });
const rarely = <T>(value: fc.Arbitrary<T>) => fc.oneof({ weight: 5, arbitrary: fc.constant(undefined) }, value);
const small = fc.integer({ min: 1, max: 3 });

const namespace = oneOf('shop');
const scope = { namespace, application: oneOf('cart', 'cart', 'cart', undefined) };
const name = oneOf('main', 'extra');
const change = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ name, format: oneOf('yaml'), content: oneOf('n: 1', 'n: 2', 'n: 9', 'm: [1]', 'n: [') }),
  },
  fc.record({ name, delete: oneOf(true) }),
);
const changes = change.map((one) => [one]);
const select = oneOf<object>(
  { percent: 10 },
  { labels: { track: 'canary' } },
  { labels: { track: 'canary' }, percent: 50 },
  {},
  { percent: 101 },
);
const rollout = fc
  .record({ select, soakMs: oneOf(600_000), promote: oneOf(undefined, 'manual') })
  .map((stage) => ({ stages: [stage] }));
const instance = { service: oneOf('shop-web'), id: oneOf('a', 'b ü') };
const shards = { group: oneOf('shop-mail') };
const failover = { group: oneOf('shop-db', 'shop-db', 'shop-none') };

const REQUESTS: Record<string, Record<string, fc.Arbitrary<unknown>>> = {
  'config.publish': {
    ...scope,
    changes,
    comment: maybe(oneOf('why')),
    expectedRelease: rarely(small),
    rollout: rarely(rollout),
  },
  'config.check': { ...scope, changes },
  'config.rollback': { ...scope, release: small, rollout: rarely(rollout) },
  'config.emergencyRollback': { ...scope, release: small, reason: oneOf('down') },
  'config.promote': { ...scope, release: small, stage: rarely(oneOf(0, 1)) },
  'config.abort': { ...scope, reason: oneOf('errors') },
  'config.remove': { ...scope, expectedRelease: rarely(small) },
  'config.setSchema': {
    ...scope,
    name: oneOf('main', '*'),
    schema: oneOf({ properties: { n: { maximum: 5 } } }, { type: 'no' }),
  },
  'config.removeSchema': { ...scope, name: oneOf('main', '*') },
  'config.schema': { ...scope, name: oneOf('main', '*') },
  'config.status': scope,
  'config.history': { ...scope, limit: maybe(small), before: maybe(small) },
  'config.diff': { ...scope, from: small, to: small },
  'config.documents': { ...scope, release: maybe(small) },
  'config.document': { ...scope, name, release: maybe(small) },
  'config.revealValue': { ...scope, path: oneOf('n', 'm') },
  'config.applications': { namespace, withRemoved: maybe(fc.boolean()) },
  'config.plan': { namespace, scopes: changes.map((documents) => [{ application: 'cart', documents }]) },
  'registry.registerStatic': {
    ...instance,
    address: oneOf('127.0.9.1', 'not an address'),
    port: small,
    weight: maybe(small),
  },
  'registry.deregisterStatic': instance,
  'registry.changeAvailability': { ...instance, status: maybe(oneOf('UP', 'DRAINING')), weight: maybe(small) },
  'failover.pause': failover,
  'failover.resume': failover,
  'failover.confirmFenced': failover,
  'failover.reseed': { ...failover, id: oneOf('a', 'b', 'c') },
  'failover.restartStandby': { ...failover, id: oneOf('a', 'b', 'c') },
  'failover.endMaintenance': { ...failover, dryRun: maybe(oneOf(true)) },
  'failover.switchover': { ...failover, to: maybe(oneOf('a', 'b', 'c')), acceptDataLoss: rarely(oneOf(true)) },
  'sharding.create': {
    ...shards,
    shards: maybe(small),
    names: rarely(oneOf(['eu', 'us'], ['eu', 'eu'])),
    replicas: maybe(small),
  },
  'sharding.apply': { ...shards, shards: rarely(small), isPaused: maybe(fc.boolean()), unpin: rarely(oneOf('0', '9')) },
  'sharding.plan': { ...shards, shards: maybe(small), without: rarely(oneOf(['w9'])) },
  'sharding.status': shards,
  'sharding.findOwner': { ...shards, key: oneOf('eu', 'k') },
  'sharding.delete': shards,
};

/** Writes come more often, so that reads find something. */
const NAMES = [
  ...Object.keys(REQUESTS),
  ...Array<string>(8).fill('config.publish'),
  'registry.registerStatic',
  'sharding.create',
];

function spoiled([operation, request]: Call, index: number, how: number): Call {
  const { hasBody, input, names } = OPERATIONS.get(operation)!;
  const fields = Object.keys(request).filter((field) => request[field] !== undefined);
  const field = fields[index % fields.length]!;
  const value: unknown = request[field];
  const isInBody = hasBody && !(field in names);
  // The names stay within the grant of the token, which a direct call does not have.
  if (typeof value === 'string' && how % 2 === 0) return [operation, { ...request, [field]: `${value}\0` }];
  if (typeof value === 'number' && field !== 'release')
    return [
      operation,
      { ...request, [field]: how % 3 === 0 ? -1 : 2_000_000_000, ...(how % 3 === 0 && { [NOT_A_MESSAGE]: true }) },
    ];
  if (isInBody) return [operation, { ...request, [field]: how % 3 === 0 ? null : 1.5, [NOT_A_MESSAGE]: true }];
  return input === undefined ? [operation, request] : [operation, { ...request, colour: 'red', [NOT_A_MESSAGE]: true }];
}

const valid = oneOf(...NAMES).chain((operation) =>
  fc.record(REQUESTS[operation]!).map((request): Call => [operation, { ...request }]),
);

export const anyCall = fc.oneof(
  { weight: 2, arbitrary: valid },
  fc.tuple(valid, fc.nat(9), fc.nat(5)).map((parts) => spoiled(...parts)),
);
