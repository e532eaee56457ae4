/** Seeded sequences of HTTP requests, as a script sends them. They use only what every compared release accepts. */
import { Prng } from '../../../harness/prng.js';

export interface Request {
  readonly method: string;
  readonly path: string;
  readonly body?: Readonly<Record<string, unknown>>;
}

export interface Step extends Request {
  /** What the script means by the request. The allowed differences refer to it. */
  readonly act: string;
}

export interface Sequence {
  readonly steps: readonly Step[];
  /** These reads follow every step, and show what consumers get. */
  readonly views: readonly string[];
}

const STEPS = 8;
const STATUSES = ['UP', 'DOWN', 'DRAINING'];

/** The life of one instance, which its process and an operator both change. */
export function registrySequence(seed: number): Sequence {
  const random = new Prng(seed);
  const service = `/v1/registry/services/service-${seed}`;
  const instance = `${service}/instances/a`;
  const kind = random.pick(['plain', 'plain', 'incarnated', 'static'] as const);
  let starts = 0;
  const register = (): Step => {
    starts += 1;
    const fields = { address: '127.0.0.1', port: 1, status: random.pick([undefined, ...STATUSES]) };
    if (kind === 'static')
      return { act: 'register', method: 'PUT', path: `${service}/static-instances/a`, body: fields };
    const incarnation = kind === 'incarnated' ? `run-${starts}` : undefined;
    const body = { ...fields, id: 'a', ttlMs: 600_000, incarnation };
    return { act: 'register', method: 'POST', path: `${service}/instances`, body };
  };
  const patch = (act: string, path: string, body: Step['body'] & object): Step => ({
    act,
    method: 'PATCH',
    path,
    body,
  });
  const ownStatus = (): Step => patch('own status', instance, { status: random.pick(STATUSES) });
  const enable = (): Step => patch('enable', `${instance}/availability`, { status: 'UP' });
  const override = (): Step =>
    patch('override', `${instance}/availability`, { status: random.pick(['DOWN', 'DRAINING']) });
  const choices: readonly (() => Step)[] = [
    register,
    ownStatus,
    ownStatus,
    enable,
    enable,
    override,
    override,
    () => patch('own weight', instance, { weight: random.below(4) }),
    () => patch('weight', `${instance}/availability`, { weight: random.below(4) }),
    () =>
      patch('describe', instance, { version: `1.${random.below(3)}`, metadata: { track: random.pick(['a', 'b']) } }),
    () => ({ act: 'heartbeat', method: 'PUT', path: `${instance}/heartbeat` }),
    () =>
      random.chance(0.7)
        ? { act: 'own status', method: 'POST', path: `${instance}/drain`, body: { graceMs: 300_000 } }
        : { act: 'deregister', method: 'DELETE', path: instance },
  ];
  const steps = [register(), ...Array.from({ length: STEPS }, () => random.pick(choices)())];
  return { steps, views: [`${service}/instances`, `${service}/instances?healthy=true`] };
}

const CONTENTS: Readonly<Record<string, readonly string[]>> = {
  yaml: ['port: 80', 'port: 8080\ndb:\n  host: a\n  pool: 5', 'db:\n  host: b', 'db: null', 'hosts: [a, b]', 'port: ['],
  json: ['{"port":81}', '{"db":{"pool":7},"hosts":["c"]}', '{"port":"high"}', '{}'],
  properties: ['db.host=c', 'db.pool=9\nflag=true', 'port=82'],
  env: ['DB_HOST=d', 'PORT=83\nFLAG=yes'],
};

/** Releases, rollbacks and schemas of one application and of its namespace's defaults. */
export function configSequence(seed: number): Sequence {
  const random = new Prng(seed);
  const applications = `/v1/config/namespaces/namespace-${seed}/applications`;
  const cart = `${applications}/cart`;
  const document = (): object => ({ name: random.pick(['main', 'extra']), profile: random.pick([undefined, 'eu']) });
  const publish = (scope: string): Step => {
    const format = random.pick(Object.keys(CONTENTS));
    const changes = [{ ...document(), format, content: random.pick(CONTENTS[format]!) }];
    const expectedRelease = random.chance(0.15) ? random.between(1, 3) : undefined;
    return { act: 'publish', method: 'POST', path: `${scope}/releases`, body: { changes, expectedRelease } };
  };
  const post = (act: string, path: string, body: Step['body'] & object): Step => ({ act, method: 'POST', path, body });
  const release = (): string => `${cart}/releases/${random.between(1, 3)}`;
  const schema = { properties: { port: { type: 'integer', maximum: 1000 } } };
  const choices: readonly (() => Step)[] = [
    () => publish(cart),
    () => publish(cart),
    () => publish(cart),
    () => publish(`${applications}/_defaults`),
    () => post('delete document', `${cart}/releases`, { changes: [{ ...document(), delete: true }] }),
    () => post('rollback', `${release()}/rollback`, {}),
    () => post('emergency rollback', `${release()}/emergency-rollback`, { reason: 'outage' }),
    () => ({ act: 'set schema', method: 'PUT', path: `${cart}/schemas/main`, body: { schema } }),
    () => ({ act: 'remove', method: 'DELETE', path: random.pick([`${cart}/schemas/main`, cart]) }),
  ];
  const steps = [publish(cart), ...Array.from({ length: STEPS }, () => random.pick(choices)())];
  return { steps, views: [`${cart}/effective`, `${cart}/effective?profiles=eu`, `${cart}/documents`] };
}
