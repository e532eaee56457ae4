import type { PlatformClient } from '@corral/platform-client';
import { HostClock } from '@corral/timing';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ProblemError } from '../contract/problem.js';
import type { LinkMessageDto } from '../contract/processes/link.js';
import { Connection } from './connection.js';
import { LeasedRegistration } from './leased-registration.js';

type Request = (
  method: string,
  path: string,
  input: { timeoutMs: number; onStale?: (isStale: boolean) => void; query?: { leaseId?: string }; body?: object },
) => Promise<unknown>;

const instance = { id: 'p1', address: '127.0.0.7' };
const NO_SOCKETS = { load: () => Promise.reject(new Error('this platform only polls')) };

/** Serves the link by the heartbeats of a platform that knows only single routes. */
const withLink =
  (request: Request): Request =>
  async (method, path, input) => {
    if (path !== '/v1/link') return request(method, path, input);
    const { instances = [], waitMs } = input.body as LinkMessageDto;
    const answer = {
      isCurrent: true,
      renewed: [] as unknown[],
      gone: [] as unknown[],
      events: [],
      stale: [],
      errors: [],
    };
    await new Promise((resolve) => setTimeout(resolve, waitMs));
    for (const query of instances) {
      await request('put', path, { ...input, query }).then(
        (view) => answer.renewed.push(view),
        (error: ProblemError) => answer.gone.push({ ...query, problem: error.toDocument(undefined) }),
      );
    }
    return answer;
  };

async function register(request: Request, fields = instance): Promise<LeasedRegistration> {
  const connection = new Connection(
    { request: withLink(request), sockets: NO_SOCKETS } as unknown as PlatformClient,
    HostClock.system,
    () => 0.5,
    'ada',
  );
  const registration = new LeasedRegistration(connection, 'pricing', fields);
  await registration.start({});
  return registration;
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('keeps the lease alive while an overloaded platform delays a change of status', async () => {
  let heartbeats = 0;
  const registration = await register(async (method) => {
    if (method === 'put') heartbeats += 1;
    if (method === 'patch') await new Promise((_, reject) => setTimeout(reject, 10_000, new Error('overloaded')));
    return { instance, lease: { leaseId: 'lease', heartbeatEveryMs: 3_000 } };
  });
  const failure = registration.update({ status: 'UP' }).catch((error: Error) => error.message);
  await jest.advanceTimersByTimeAsync(10_000);
  expect([await failure, heartbeats]).toEqual(['overloaded', 6]);
});

it('waits for a platform to report that the ensemble is unreachable, but leaves time to try another', async () => {
  const lease = { leaseId: 'lease', ttlMs: 15_000, heartbeatEveryMs: 5_000 };
  // The platform's wait includes the time slot in which its requests share a deadline.
  const PLATFORM_WAIT_MS = 5_100;
  let timeoutMs = 0;
  await register(async (method, _path, input) => {
    if (method === 'put') timeoutMs = input.timeoutMs;
    return { instance, lease };
  });
  await jest.advanceTimersByTimeAsync(lease.heartbeatEveryMs + 10);
  expect(timeoutMs).toBeGreaterThan(PLATFORM_WAIT_MS + 1000);
  expect(lease.heartbeatEveryMs + timeoutMs).toBeLessThanOrEqual(lease.ttlMs - 2000);
});

it('calls a listener once that was added twice', async () => {
  const registration = await register(async () => ({ instance, lease: { leaseId: 'lease', heartbeatEveryMs: 5_000 } }));
  await jest.advanceTimersByTimeAsync(0);
  const listener = jest.fn();
  registration.onChange(listener);
  registration.onChange(listener);
  await registration.update({ weight: 2 });
  await jest.advanceTimersByTimeAsync(0);
  expect(listener).toHaveBeenCalledTimes(1);
});

it('repeats an update that its own second registration has overtaken', async () => {
  const seen = { posts: 0, updated: [] as string[] };
  const registration = await register(async (method, _path, { query }) => {
    if (method === 'post') seen.posts += 1;
    if (method === 'patch' && query!.leaseId === 'lease-1') await new Promise((resolve) => setTimeout(resolve, 6_000));
    if (query?.leaseId === 'lease-1') throw new ProblemError(seen.posts === 1 ? 'not-found' : 'conflict', 'it is over');
    if (method === 'patch') seen.updated.push(query!.leaseId!);
    return { instance, lease: { leaseId: `lease-${seen.posts}`, ttlMs: 15_000, heartbeatEveryMs: 5_000 } };
  });
  const failure = registration.update({ weight: 2 }).catch((error: Error) => error.message);
  await jest.advanceTimersByTimeAsync(7_000);
  expect([await failure, seen]).toEqual([undefined, { posts: 2, updated: ['lease-2'] }]);
});

it('does not undo a newer update when it repeats an older one', async () => {
  const updates: unknown[] = [];
  let posts = 0;
  const registration = await register(async (method, _path, { body, query }) => {
    if (method === 'post') posts += 1;
    if (method === 'patch' && query!.leaseId === 'lease-1') await new Promise((resolve) => setTimeout(resolve, 6_000));
    if (query?.leaseId === 'lease-1') throw new ProblemError('not-found', 'it is over');
    if (method === 'patch') updates.push(body);
    return { instance, lease: { leaseId: `lease-${posts}`, ttlMs: 15_000, heartbeatEveryMs: 5_000 } };
  });
  const older = registration.update({ status: 'UP' });
  await jest.advanceTimersByTimeAsync(5_500);
  await registration.update({ status: 'DRAINING' });
  await jest.advanceTimersByTimeAsync(1_000);
  await older;
  expect(updates).toEqual([{ status: 'DRAINING' }, { status: 'DRAINING' }]);
});

describe('a process whose second registration got no answer', () => {
  const own = { ...instance, incarnation: 'run-1' };
  const listedWith = (fields: object, leaseId = 'lease-2') => ({ ...fields, lease: { leaseId } });
  async function loseAnswer(
    fields: typeof instance,
    listed: object | ((onStale?: (isStale: boolean) => void) => object),
  ) {
    const seen = { posts: 0, ended: [] as string[] };
    const registration = await register(async (method, _path, { onStale, query }) => {
      onStale?.(false);
      if (method === 'get') return typeof listed === 'function' ? (listed(onStale) as object) : listed;
      if (method === 'post' && ++seen.posts === 2) throw new ProblemError('outcome-unknown', 'the answer was lost');
      if (query?.leaseId === 'lease-1')
        throw new ProblemError(seen.posts === 1 ? 'not-found' : 'conflict', 'it is over');
      if (method === 'delete') seen.ended.push(query!.leaseId!);
      return { instance: fields, lease: { leaseId: `lease-${seen.posts}`, ttlMs: 15_000, heartbeatEveryMs: 5_000 } };
    }, fields);
    await jest.advanceTimersByTimeAsync(5_500);
    return { registration, seen };
  }

  it.each([
    ['replaces that registration', own, listedWith(own), 3],
    ['leaves the registration of another run alone', own, listedWith({ ...own, incarnation: 'run-2' }), 2],
    ['does not trust a list that still has its old lease', own, listedWith(own, 'lease-1'), 2],
    [
      'does not trust a stale list',
      own,
      (onStale?: (isStale: boolean) => void) => (onStale?.(true), listedWith(own)),
      2,
    ],
    ['cannot recognize itself without an incarnation', instance, listedWith(instance), 2],
  ])('%s', async (_what, fields, listed, expectedPosts) => {
    const { registration, seen } = await loseAnswer(fields, listed);
    await jest.advanceTimersByTimeAsync(10_500);
    expect([seen.posts, registration.isRegistered]).toEqual([expectedPosts, expectedPosts === 3]);
  });

  it('leaves without an error if it cannot read who has the id', async () => {
    const { registration } = await loseAnswer(own, () => {
      throw new ProblemError('ensemble-away', 'there is no quorum');
    });
    await expect(registration.leave()).resolves.toBeUndefined();
  });

  it('ends that registration when it leaves', async () => {
    const { registration, seen } = await loseAnswer(own, listedWith(own));
    await registration.leave();
    expect(seen.ended).toEqual(['lease-2']);
  });
});
