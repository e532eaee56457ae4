/** Seeded requests over a few names, so that they often meet. */
import { seeded } from '@corral/client/testing';

export interface ConsulRequest {
  readonly method: 'GET' | 'POST' | 'PUT';
  /** The path below `/v1/`. */
  readonly path: string;
  readonly body?: unknown;
}

/** A request for both servers, or new values for the keys below `shop/till/`. */
export type Step = ConsulRequest | { readonly values: Readonly<Record<string, string>> };

const NAMES = ['web', 'cart'];
/**
 * No two of these ids share a default check id, and each instance keeps its address and port. The servers differ there, and the spec has
 * separate cases for that.
 */
const IDS = ['web', 'web-1', 'web/2', 'cart', 'cart:a'];
const TAGS = ['v1', 'V2', 'a=b,c'];
const STATUSES = ['passing', 'warning', 'critical'];
const KEYS = ['a', 'ab', 'db/host', 'db/pool/size', 'dbx'];

const HEALTH_FILTERS = [
  'Service.Meta.team == blue',
  'Service.Meta["team"] != "blue"',
  '"v1" in Service.Tags and Service.Port != 80',
  'not (Service.Tags is empty) or Service.ID == `web`',
  'Service.Tags not contains v1',
  'team in Service.Meta',
  'Service.ID contains "eb"',
  'Checks.Status == critical',
  'Checks.Status != passing',
  'Service.Meta is not empty',
];

const MISTAKES: readonly ConsulRequest[] = [
  ...[
    ...['health/service/', 'catalog/service/', 'health/checks/', 'kv/', 'nothing', 'agent/service/register'],
    ...['index=x', 'wait=soon', 'passing=maybe', 'stale&consistent'].map((query) => `health/service/web?${query}`),
    ...['dc=other', 'filter=Nope==1', 'filter=(Service.ID'].map((query) => `health/service/web?${query}`),
  ].map((path) => ({ method: 'GET' as const, path })),
  ...[
    '{',
    {},
    { Name: 'web', Port: '80' },
    { Name: 'web', Address: '0.0.0.0' },
    { Name: 'web', Tags: 'v1' },
    { Name: 'web', Meta: { 'consul-x': 'y' } },
    { Name: 'web', Check: { TTL: 'soon' } },
    { Name: 'web', Check: { TTL: '1h', Status: 'fine' } },
    { Name: 'web', Check: { TCP: '127.0.0.1:1' } },
    { Name: 'web', Chek: { TTL: '1h' } },
  ].map((body) => ({ method: 'PUT' as const, path: 'agent/service/register', body })),
  { method: 'PUT', path: 'agent/service/maintenance/web' },
  { method: 'PUT', path: 'agent/check/update/service:web', body: { Status: 'fine' } },
  { method: 'POST', path: 'catalog/services' },
];

export function* stepsOf(seed: number, count: number): Generator<Step> {
  const random = seeded(seed);
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)]!;
  const some = <T>(choices: readonly T[]): T[] => choices.filter(() => random() < 0.5);
  const maybe = <T>(value: T): T | undefined => pick([value, undefined]);
  const inPath = (id: string): string => pick([id, encodeURIComponent(id)]);
  const checkId = (): string => inPath(`service:${pick(IDS)}${pick(['', '', ':1', ':2', ':extra'])}`);
  const check = (): object => ({ TTL: pick(['1h', '3600.0s']), Status: maybe(pick(STATUSES)), Notes: maybe('note') });
  const put = (path: string, body?: unknown): Step => ({ method: 'PUT', path: `agent/${path}`, body });
  const get = (...paths: string[]): Step => ({ method: 'GET', path: pick(paths) });
  const register = (id = pick(IDS)): Step => {
    const fields = Object.entries({
      Name: NAMES.find((name) => id.startsWith(name)),
      ID: NAMES.includes(id) ? maybe(id) : id,
      Address: id === 'cart' ? 'localhost' : maybe('127.0.0.1'),
      Port: [80, 81, undefined][IDS.indexOf(id) % 3],
      Tags: pick([some(TAGS), null]),
      Meta: maybe({ team: pick(['blue', 'red']) }),
      Weights: maybe({ Passing: 5, Warning: 2 }),
      TaggedAddresses: maybe({ wan: { Address: '127.0.9.9', Port: 443 } }),
      EnableTagOverride: id === 'web-1' || undefined,
      ...pick([{}, { Check: check() }, { Check: check() }, { Checks: [check(), check()] }]),
    }).map(([name, value]) => [pick([name, name.toLowerCase()]), value]);
    return put(`service/register${pick(['', '?replace-existing-checks=true'])}`, Object.fromEntries(fields));
  };
  const name = (): string => pick([...NAMES, 'WEB', 'none']);
  const selection = (): string =>
    some([`tag=${pick(['v1', 'v2'])}`, `passing${pick(['', '=1', '=false'])}`, 'stale', 'dc=dc1']).join('&');
  const key = (): string =>
    pick(['', 'shop/', 'shop/t', ...['', 'db', 'db/', ...KEYS].map((end) => `shop/till/${end}`)]);
  const makers: (() => Step)[] = [
    register,
    register,
    () => put(`service/deregister/${inPath(pick(IDS))}`),
    () => put(`service/maintenance/${inPath(pick(IDS))}?enable=${pick([true, false, false])}&reason=${pick(TAGS)}`),
    () => put(`check/${pick(['pass', 'pass', 'warn', 'fail'])}/${checkId()}`),
    () => put(`check/update/${checkId()}`, { Status: pick(STATUSES), Output: 'said' }),
    (id = pick(IDS)) => put('check/register', { ...check(), Name: 'extra', ID: `service:${id}:extra`, ServiceID: id }),
    () => put(`check/deregister/${checkId()}`),
    () => ({ values: Object.fromEntries(some(KEYS).map((each) => [each, pick(['', '1.10', 'grüß', 'a\nb'])])) }),
    () => get(`health/service/${name()}?${selection()}`),
    () => get(`health/service/${pick(NAMES)}?filter=${encodeURIComponent(pick(HEALTH_FILTERS))}`),
    () => get(`catalog/service/${name()}?${selection()}`, `health/checks/${name()}`),
    () => get('catalog/services', 'catalog/services?filter=ServiceMeta.team==blue', 'catalog/datacenters'),
    () => get(`health/state/${pick([...STATUSES, 'any'])}`, 'health/node/n1', 'health/node/none'),
    () => get('catalog/nodes', 'catalog/node/n1', 'catalog/node/none', 'catalog/node-services/n1'),
    () => get('agent/services', 'agent/checks', `agent/service/${inPath(pick(IDS))}`),
    () => get(`kv/${key()}?${pick(['', 'raw', 'recurse', 'keys', 'keys&separator=/'])}`),
    () => get(`kv/${key()}?${pick(['', 'recurse=true&index=1&wait=1ms'])}`),
    () => pick(MISTAKES),
  ];
  for (let made = 0; made < count; made++) yield pick(makers)();
}
