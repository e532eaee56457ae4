import { RegistryStage } from '@corral/registry/testing';
import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { CallFailedError, NoInstanceError } from '../errors.js';
import type { CallTarget, InstancePool, PoolCallOptions } from '../types.js';
import { ServiceView } from '../watch/service-view.js';

/** What Node reports when an instance does not listen, as `fetch` passes it on. */
function refused(): Error {
  const cause = Object.assign(new Error('connect ECONNREFUSED 10.0.0.1:80'), { syscall: 'connect' });
  return new TypeError('fetch failed', { cause });
}

const response = (status: number): { status: number; headers: object } => ({ status, headers: {} });

describe('a call of a pool', () => {
  let stage: RegistryStage;
  let pool: InstancePool;
  /** The instances that were tried. */
  let tried: string[];

  beforeEach(async () => {
    stage = new RegistryStage();
    tried = [];
    const { registry } = await stage.actor();
    for (const id of ['a', 'b', 'c']) {
      await stage.result(registry.register({ service: 'web', id, address: '10.0.0.1', port: 80 }));
    }
    pool = registry.pool('web', { ejection: { consecutiveFailures: 1 } });
  });

  /** Behaves differently at each attempt. */
  function script<T>(...steps: (() => T | Promise<T>)[]): (target: CallTarget) => T | Promise<T> {
    return ({ instance }) => {
      tried.push(instance.id);
      return steps[tried.length - 1]!();
    };
  }
  const fail = (error: unknown) => (): never => {
    throw error;
  };

  it('waits until the instances are known, and says where to send the request', async () => {
    expect(await stage.result(pool.call(({ instance, url }) => `${instance.id} ${url}`))).toBe('a http://10.0.0.1:80');
  });

  it.each([
    ['https', { https: 8443 }],
    ['http', { https: 9443 }],
    ['http', { http: 8443, https: 8443 }],
  ])('calls the main port 8443 by %s if the named ports are %j', async (scheme, ports) => {
    const { registry } = await stage.actor();
    await stage.result(registry.register({ service: 'api', id: 'a', address: '10.0.0.1', port: 8443, ports }));
    expect(await stage.result(registry.pool('api').call(({ url }) => url))).toBe(`${scheme}://10.0.0.1:8443`);
  });

  it('calls only the HTTP port of instances that have registered another protocol first', async () => {
    const { registry } = await stage.actor();
    const instance = { service: 'api', address: '10.0.0.1', port: 4000 };
    await stage.result(registry.register({ ...instance, id: 'a', ports: { tcp: 4000 } }));
    await stage.result(registry.register({ ...instance, id: 'b', ports: { tcp: 4000, http: 80 } }));
    const api = registry.pool('api');
    const urls = await stage.result(Promise.all([1, 2, 3].map(() => api.call(({ url }) => url))));
    expect(new Set(urls)).toEqual(new Set(['http://10.0.0.1:80']));
  });

  it('passes on a thrown 4xx unchanged, without a retry or an ejection', async () => {
    const notFound = Object.assign(new Error('status code 404'), { response: { status: 404 } });
    await expect(stage.result(pool.call(script(fail(notFound)), { idempotent: true }))).rejects.toBe(notFound);
    expect(tried).toHaveLength(1);
    expect(new Set([1, 2, 3].map(() => pool.pick().instance.id)).size).toBe(3);
  });

  it('takes a number for the same key as its text', async () => {
    await stage.result(pool.ready());
    const { registry } = await stage.actor();
    const hashed = registry.pool('web', { strategy: { kind: 'consistent-hash' } });
    await stage.result(hashed.ready());
    const ids = Array.from({ length: 30 }, (_, id) => id);
    const picked = ids.map((key) => hashed.pick({ key }).instance.id);
    expect(picked).toEqual(ids.map((id) => hashed.pick({ key: String(id) }).instance.id));
    expect(new Set(picked).size).toBe(3);
  });

  it('sends nothing when the signal has aborted, or when no attempt is allowed', async () => {
    await stage.result(pool.ready());
    const send = script(() => 'sent');
    const called = (options: PoolCallOptions): Promise<string> => stage.result(pool.call(send, options));
    await expect(called({ signal: AbortSignal.abort(new Error('gave up')) })).rejects.toThrow('gave up');
    await expect(pool.call('/quote' as never)).rejects.toThrow(
      'send: must be a function such as ({ url }) => fetch(url)',
    );
    await expect(called({ attemptsMax: 0 })).rejects.toThrow('attemptsMax: must be a whole number from 1');
    expect(tried).toEqual([]);
  });

  it('works the candidates out once, not for each call', async () => {
    const instances = jest.spyOn(ServiceView.prototype, 'instances', 'get');
    await stage.result(pool.call(() => 'first'));
    instances.mockClear();
    await stage.result(pool.call(() => 'second'));
    expect(instances).not.toHaveBeenCalled();
    instances.mockRestore();
  });

  it('is retried on another instance when no connection was made', async () => {
    const called = pool.call(script(fail(refused()), fail(refused()), () => 'done'));
    expect(await stage.result(called)).toBe('done');
    expect(new Set(tried).size).toBe(3);
  });

  it('is not repeated when the service may have seen the request, unless that is harmless', async () => {
    const reset = new Error('read ECONNRESET');
    const error: unknown = await stage.result(pool.call(script(fail(reset))).catch((caught: unknown) => caught));
    expect(error).toBeInstanceOf(CallFailedError);
    expect(error).toMatchObject({ cause: reset, attempts: [{ instanceId: 'a', error: reset }] });
    const again = script<string>(fail(reset), () => 'done');
    tried = [];
    expect(await stage.result(pool.call(again, { idempotent: true }))).toBe('done');
  });

  it('returns a response with status 5xx, after it was retried if that is harmless', async () => {
    const busy = (): object => response(503);
    expect(await stage.result(pool.call(script(busy)))).toMatchObject({ status: 503 });
    tried = [];
    const called = pool.call(
      script(busy, () => response(200)),
      { idempotent: true },
    );
    expect(await stage.result(called)).toMatchObject({ status: 200 });
    tried = [];
    expect(await stage.result(pool.call(script(busy, busy), { idempotent: true, attemptsMax: 2 }))).toMatchObject({
      status: 503,
    });
  });

  it('lets an instance that failed rest, and one whose caller gave up not', async () => {
    const end = new AbortController();
    const abandoned = pool.call(() => new Promise(() => undefined), { key: 'k', signal: end.signal });
    await stage.ensemble.settle();
    end.abort(new Error('enough'));
    await expect(abandoned).rejects.toThrow('enough');
    const idsOf = (): string[] => [1, 2, 3].map(() => pool.pick().instance.id).sort();
    expect(idsOf()).toEqual(['a', 'b', 'c']);
    await stage.result(pool.call(script(() => response(500))));
    expect(new Set(idsOf())).toEqual(new Set(['a', 'b', 'c'].filter((id) => id !== tried[0])));
  });

  it.each([
    ['only it leaves calls unanswered', (id: string) => id === 'a', ['b', 'c']],
    ['callers give up at every instance', (_id: string, count: number) => count % 2 === 0, ['a', 'b', 'c']],
  ])('lets an instance rest after any abort, but only if its peers answer: %s', async (_when, hangs, left) => {
    for (let count = 0; count < 15; count += 1) {
      const end = new AbortController();
      const send = ({ instance }: CallTarget) => (hangs(instance.id, count) ? new Promise(() => undefined) : 'done');
      const called = pool.call(send, { signal: end.signal }).catch(() => undefined);
      await stage.ensemble.settle();
      end.abort();
      await called;
    }
    expect([...new Set([1, 2, 3].map(() => pool.pick().instance.id))].sort()).toEqual(left);
  });

  it('lets an instance rest that outlasts the time limit in the signal of its caller', async () => {
    const end = new AbortController();
    const late = pool.call(
      script(() => new Promise(() => undefined)),
      { signal: end.signal },
    );
    await stage.ensemble.settle();
    end.abort(new DOMException('too late', 'TimeoutError'));
    await expect(late).rejects.toThrow('too late');
    expect([1, 2, 3].map(() => pool.pick().instance.id)).not.toContain(tried[0]);
  });

  it('leaves an instance that does not answer for another, when that is harmless', async () => {
    const silent = (): Promise<string> => new Promise(() => undefined);
    const called = pool.call(
      script<string>(silent, () => 'done'),
      { idempotent: true, timeoutMs: 3000 },
    );
    await stage.ensemble.pass(1000);
    expect(await called).toBe('done');
    tried = [];
    const late = pool.call(script(silent), { timeoutMs: 3000 }).catch((error: unknown) => error);
    await stage.ensemble.pass(3000);
    expect(await late).toMatchObject({ name: 'CallFailedError', cause: { name: 'CallTimeoutError' } });
  });

  it('is not retried any more when most calls fail', async () => {
    const call = (): Promise<unknown> => {
      tried = [];
      const reset = fail(new Error('read ECONNRESET'));
      return pool.call(script(reset, reset, reset), { idempotent: true }).catch(() => tried.length);
    };
    let retries = 0;
    for (let i = 0; i < 20; i += 1) retries += Number(await stage.result(call())) - 1;
    // 10 in reserve, and one for every fifth call.
    expect(retries).toBe(13);
  });

  it('takes a whole burst past an instance that refuses connections', async () => {
    const send = async ({ instance }: CallTarget) => (instance.id === 'a' ? Promise.reject(refused()) : 'done');
    const burst = Array.from({ length: 100 }, () => pool.call(send).catch(() => 'failed'));
    expect(new Set(await stage.result(Promise.all(burst)))).toEqual(new Set(['done']));
  });

  it.each([
    [0.5, 'x'],
    [1, 'NoInstanceError'],
  ])('with shareMax %d, ends with %s when only an ejected instance can be reached', async (shareMax, outcome) => {
    const { registry } = await stage.actor();
    const register = (id: string) =>
      stage.result(registry.register({ service: 'two', id, address: '127.0.0.1', port: 80 }));
    await register('x');
    const other = await register('y');
    const two = registry.pool('two', { ejection: { consecutiveFailures: 1, shareMax } });
    await stage.result(two.call(() => response(500), { exclude: new Set(['y']) }));
    const afterCrash = two.call(({ instance }) => (instance.id === 'y' ? fail(refused())() : instance.id));
    expect(await stage.result(afterCrash.catch(() => 'refused'))).toBe(shareMax < 1 ? 'x' : 'refused');
    await stage.result(other.update({ status: 'DOWN' }));
    await stage.ensemble.pass(1000);
    expect(await stage.result(two.call(({ instance }) => instance.id).catch(({ name }: Error) => name))).toBe(outcome);
  });

  it('leaves instances ejected while any other remains', async () => {
    const { registry } = await stage.actor();
    const fourth = await stage.result(registry.register({ service: 'web', id: 'd', address: '127.0.0.1', port: 80 }));
    await stage.ensemble.pass(1000);
    for (let i = 0; i < 2; i += 1) await stage.result(pool.call(() => response(500), { exclude: new Set('cd') }));
    await stage.result(fourth.update({ status: 'DOWN' }));
    await stage.ensemble.pass(1000);
    expect([1, 2, 3].map(() => pool.pick().instance.id)).toEqual(['c', 'c', 'c']);
  });

  it('fails at once when the service has no instance', async () => {
    const { registry } = await stage.actor();
    await expect(stage.result(registry.pool('none').call(() => 'done'))).rejects.toThrow(NoInstanceError);
  });

  it.each([
    [
      { address: '10.0.0.1', metadata: { 'corral-config': 'prod/cart' } },
      '1 outside the namespace staging, which has its own application for it (start that, or delete its configuration if the service has moved)',
    ],
    [
      { address: '127.0.0.1', host: 'other', hostAddresses: ['192.0.2.1'] },
      '1 on the loopback of another host (let the service listen on all interfaces)',
    ],
  ])('names the cause and the remedy if the only instance, %j, is not meant for the caller', async (spec, reason) => {
    const { registry } = await stage.actor();
    registry.reach.useConfig({ namespace: 'staging', application: 'web', statusOf: async () => ({ release: 1 }) });
    await stage.result(registry.register({ service: 'cart', id: 'a', port: 80, ...spec }));
    await expect(stage.result(registry.pool('cart').call(() => 'done'))).rejects.toThrow(reason);
  });
});
