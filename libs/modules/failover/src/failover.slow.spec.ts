import { beforeEach, describe, expect, it } from '@jest/globals';
import { CallTimeoutError, InvalidOptionError } from '@corral/client';
import { FailoverGroup } from './candidate/failover-group.js';
import { NoHealthyStandbyError, SwitchoverRejectedError } from './errors.js';
import type { Failover } from './failover.js';
import { type Actor, FailoverStage, GROUP, SESSION_TIMEOUT_MS } from './failover-stage.fake.js';
import type { GroupStatus } from './group/group-status.js';

const askedBy = 'ada';

let stage: FailoverStage;
let failover: Failover;
let observer: Actor['client'];

beforeEach(async () => {
  stage = new FailoverStage();
  ({ client: observer, failover } = await stage.observer());
});

/** Collects what a watch yields, without the changes of the candidates. */
const watched = (stopping?: AbortSignal): { id: string | undefined; stale: boolean }[] => {
  const seen: { id: string | undefined; stale: boolean }[] = [];
  const read = async (statuses: AsyncIterable<GroupStatus>): Promise<void> => {
    for await (const { active, stale } of statuses) {
      const last = seen.at(-1);
      if (last === undefined || last.id !== active?.id || last.stale !== stale) seen.push({ id: active?.id, stale });
    }
    seen.push({ id: 'end', stale: false });
  };
  void read(failover.watch(GROUP, { signal: stopping }));
  return seen;
};

describe('others', () => {
  it('find the active, and no active in a group that does not exist', async () => {
    expect(await stage.done(failover.activeOf(GROUP))).toBeUndefined();
    await stage.candidate('db-1', { address: '10.0.0.1:5432' });
    const active = await stage.done(failover.activeOf(GROUP));
    expect(active).toMatchObject({ id: 'db-1', address: '10.0.0.1:5432', sinceMs: stage.wallClockMs() });
    expect(() => failover.watch('a/b')).toThrow(InvalidOptionError);
  });

  it('follow the active, and keep the last known one, marked stale, while the ensemble is away', async () => {
    const stopping = new AbortController();
    const seen = watched(stopping.signal);
    await stage.ensemble.settle();
    const first = await stage.candidate('db-1');
    await stage.candidate('db-2');
    stage.ensemble.cut(observer);
    await stage.ensemble.pass(3 * SESSION_TIMEOUT_MS);
    expect(seen.at(-1)).toEqual({ id: 'db-1', stale: true });
    stage.kill(first);
    await stage.ensemble.pass(SESSION_TIMEOUT_MS + 200);
    stage.ensemble.heal(observer);
    await stage.ensemble.pass(SESSION_TIMEOUT_MS);
    expect(seen.at(-1)).toEqual({ id: 'db-2', stale: false });
    stopping.abort();
    await stage.ensemble.settle();
    expect(seen.at(-1)).toEqual({ id: 'end', stale: false });
  });
});

describe('a switchover', () => {
  it('has the active end before the next one acts, fences nothing, and is kept with who asked', async () => {
    await stage.candidate('db-1', { priority: 3 });
    await stage.candidate('db-2', { priority: 2 });
    await stage.candidate('db-3', { priority: 1 });
    const transition = await stage.done(failover.switchover(GROUP, { to: 'db-3', askedBy }));
    expect(stage.takeEvents()).toEqual(['db-1 acts', 'db-1 ends', 'db-3 acts']);
    expect(transition).toMatchObject({ from: 'db-1', to: 'db-3', cause: 'switchover', askedBy, oldActive: 'stopped' });
    await stage.done(failover.switchover(GROUP, { askedBy }));
    expect(stage.takeEvents()).toEqual(['db-3 ends', 'db-1 acts']);
    expect((await stage.done(failover.status(GROUP))).transitions).toHaveLength(3);
  });

  it('is rejected if there is no active, no such standby, or an unhealthy one', async () => {
    const rejected = (to: string | undefined): Promise<unknown> =>
      expect(stage.done(failover.switchover(GROUP, { to, askedBy }))).rejects.toThrow(SwitchoverRejectedError);
    await rejected(undefined);
    await stage.candidate('db-1');
    await rejected(undefined);
    const probe = (): Promise<void> => Promise.reject(new Error('broken'));
    await stage.candidate('db-2', { healthCheck: { probe } });
    for (const to of [undefined, 'db-1', 'db-2', 'db-3']) await rejected(to);
    expect(stage.takeEvents()).toEqual(['db-1 acts']);
    const forced = await stage.done(failover.failover(GROUP, { to: 'db-2', askedBy }));
    expect(forced).toMatchObject({ to: 'db-2', cause: 'failover', askedBy });
  });

  it('is rejected at once if its target is unknown or active already, also when it is forced', async () => {
    await stage.candidate('db-1');
    await stage.candidate('db-2');
    const forcedTo = (to: string): Promise<unknown> => stage.done(failover.failover(GROUP, { to, askedBy }));
    await expect(forcedTo('db-3')).rejects.toThrow('db-3 is not a candidate; there are db-1, db-2');
    await expect(forcedTo('db-1')).rejects.toThrow('db-1 is active already');
  });

  it('is rejected at once if no standby is healthy, also when it is forced, with the problem of each', async () => {
    const rejectionOf = (change: Promise<unknown>): Promise<NoHealthyStandbyError> =>
      stage.done(change).then(
        () => Promise.reject(new Error('it was accepted')),
        (error: NoHealthyStandbyError) => error,
      );
    const forced = { askedBy, timeoutMs: 1000 };
    expect((await rejectionOf(failover.failover(GROUP, forced))).message).toContain('there is no other candidate');
    await stage.candidate('db-1');
    const probe = (): Promise<void> => Promise.reject(new Error('broken'));
    await stage.candidate('db-2', { healthCheck: { probe } });
    for (const change of [failover.failover(GROUP, forced), failover.switchover(GROUP, { askedBy })]) {
      const error = await rejectionOf(change);
      expect(error).toBeInstanceOf(NoHealthyStandbyError);
      expect(error).toBeInstanceOf(SwitchoverRejectedError);
      expect(error.standbys).toEqual([{ id: 'db-2', problem: expect.stringContaining('broken') }]);
      expect(error.message).toMatch(/no standby is healthy: db-2 \(.*broken.*\); a failover to one of them by name/);
    }
    expect(stage.takeEvents()).toEqual(['db-1 acts']);
  });

  it('fences an active that does not end in time', async () => {
    stage.stuck.add('db-1');
    await stage.candidate('db-1', { stopTimeoutMs: 2000 });
    await stage.candidate('db-2');
    const outcome = failover.switchover(GROUP, { askedBy });
    await stage.ensemble.pass(1900);
    expect(stage.takeEvents()).toEqual(['db-1 acts']);
    await stage.ensemble.pass(200);
    expect(stage.takeEvents()).toEqual(['db-2 fences db-1', 'db-2 acts']);
    expect(await stage.done(outcome)).toMatchObject({ cause: 'switchover', askedBy, oldActive: 'fenced' });
  });

  it('ends with an error when the session of the operator does', async () => {
    stage.stuck.add('db-1');
    await stage.candidate('db-1', { fence: undefined });
    await stage.candidate('db-2', { fence: undefined });
    const rejected = expect(failover.switchover(GROUP, { askedBy })).rejects.toThrow('the request was deleted');
    await stage.ensemble.settle();
    stage.ensemble.expire(observer);
    await stage.ensemble.pass(1000);
    await rejected;
  });

  it('is withdrawn when the wait for it ends', async () => {
    stage.stuck.add('db-1');
    await stage.candidate('db-1', { fence: undefined });
    await stage.candidate('db-2', { fence: undefined });
    const outcome = failover.switchover(GROUP, { askedBy, timeoutMs: 1000 });
    const rejected = expect(outcome).rejects.toThrow(CallTimeoutError);
    await stage.ensemble.pass(2000);
    await rejected;
    expect(await stage.done(observer.exists(`/failover/${GROUP}/request`))).toBeUndefined();
  });

  it('does not happen after an outage in which it has failed, although the next one does', async () => {
    const candidates = [await stage.candidate('db-1'), await stage.candidate('db-2')];
    await stage.ensemble.pass(1000);
    stage.takeEvents();
    for (const { client } of candidates) stage.ensemble.silence(client);
    const rejected = expect(failover.switchover(GROUP, { askedBy, timeoutMs: 5000 })).rejects.toThrow(CallTimeoutError);
    await stage.ensemble.settle();
    stage.ensemble.stop();
    stage.ensemble.cut(observer);
    await stage.ensemble.pass(120_000);
    await rejected;
    for (const { client } of candidates) stage.ensemble.heal(client);
    stage.ensemble.restart();
    await stage.ensemble.pass(20_000);
    const other = (await stage.observer()).failover;
    expect((await stage.done(other.status(GROUP))).transitions.map(({ cause }) => cause)).not.toContain('switchover');
    const { active } = await stage.done(other.status(GROUP));
    expect((await stage.done(other.switchover(GROUP, { askedBy }))).from).toBe(active!.id);
  });
});

it('an active that holds its grant cannot be confirmed as fenced', async () => {
  await stage.candidate('db-1');
  await stage.candidate('db-2', { priority: 1 });
  await expect(stage.done(failover.confirmFenced(GROUP))).rejects.toThrow('db-1 holds its grant');
  expect(stage.takeEvents()).toEqual(['db-1 acts']);
});

describe('a preferred candidate', () => {
  it('takes over again once it was healthy for long enough, if that is wanted', async () => {
    await stage.candidate('db-2', { priority: 1, failBackAfterMs: 30_000 });
    await stage.candidate('db-1', { priority: 2, failBackAfterMs: 30_000 });
    await stage.ensemble.pass(29_000);
    expect(stage.takeEvents()).toEqual(['db-2 acts']);
    await stage.ensemble.pass(2000);
    expect(stage.takeEvents()).toEqual(['db-2 ends', 'db-1 acts']);
  });

  it('stays a standby otherwise', async () => {
    await stage.candidate('db-2', { priority: 1 });
    await stage.candidate('db-1', { priority: 2 });
    await stage.ensemble.pass(120_000);
    expect(stage.takeEvents()).toEqual(['db-2 acts']);
  });
});

it('a group that fails over again and again is in quarantine, until an operator forces a failover', async () => {
  const actors: Actor[] = [];
  const flapping = { failoversMax: 2, quarantineMs: 60_000 };
  for (const id of ['db-1', 'db-2', 'db-3', 'db-4', 'db-5']) actors.push(await stage.candidate(id, { flapping }));
  for (const actor of actors.slice(0, 3)) {
    stage.kill(actor);
    await stage.ensemble.pass(SESSION_TIMEOUT_MS + 200);
  }
  expect(stage.takeEvents().at(-1)).toBe('db-3 acts');
  await stage.ensemble.pass(50_000);
  expect(stage.takeEvents()).toEqual([]);
  const obstacles = async (): Promise<unknown[]> =>
    (await stage.done(failover.status(GROUP))).candidates.map(({ obstacle }) => obstacle);
  const quarantine = expect.stringMatching(/^the group fails over too often; it waits until \d{4}-/);
  expect(await obstacles()).toEqual([quarantine, quarantine]);
  await stage.ensemble.pass(10_000);
  expect(stage.takeEvents()).toEqual(['db-4 fences db-3', 'db-4 acts']);
  expect(await obstacles()).toEqual([undefined, undefined]);
  stage.kill(actors[3]!);
  await stage.ensemble.pass(60_000);
  expect(stage.takeEvents()).toEqual([]);
  await stage.done(failover.failover(GROUP, { askedBy }));
  expect(stage.takeEvents()).toEqual(['db-5 fences db-4', 'db-5 acts']);
});

it('ends a quarantine on time although the wall clocks of the candidates disagree', async () => {
  const flapping = { failoversMax: 1, quarantineMs: 20_000 };
  const offBy = (skewMs: number) => ({ flapping, wallClockMs: () => stage.wallClockMs() + skewMs });
  const first = await stage.candidate('db-1', offBy(0));
  const second = await stage.candidate('db-2', offBy(300_000));
  await stage.candidate('db-3', offBy(-300_000));
  for (const actor of [first, second]) {
    stage.kill(actor);
    await stage.ensemble.pass(SESSION_TIMEOUT_MS + 200);
  }
  expect(stage.takeEvents().at(-1)).toBe('db-2 acts');
  await stage.ensemble.pass(20_000);
  expect(stage.takeEvents()).toEqual(['db-3 fences db-2', 'db-3 acts']);
});

it('a candidate is for a client, and not for its promise', () => {
  const promise = Promise.resolve() as never;
  expect(() => new FailoverGroup(promise, GROUP, { id: 'a' })).toThrow('client: is the promise of a client');
});

describe('a misspelled option', () => {
  const any = (value: unknown): never => value as never;

  it('is rejected, with the one that was meant', async () => {
    const candidate = (options: object): FailoverGroup =>
      new FailoverGroup(observer, GROUP, any({ id: 'a', ...options }));
    expect(() => candidate({ prioriti: 1 })).toThrow('did you mean priority?');
    expect(() => candidate({ fencing: { timeout: 1 } })).toThrow('did you mean timeoutMs?');
    expect(() => candidate({ healthCheck: { interval: 1 } })).toThrow('did you mean intervalMs?');
    expect(() => failover.connection(GROUP, any({ conect: 1 }))).toThrow('did you mean connect?');
    await expect(failover.switchover(GROUP, any({ askedby: 'a' }))).rejects.toThrow('did you mean askedBy?');
    await expect(failover.status(GROUP, any({ timeout: 1 }))).rejects.toThrow('did you mean timeoutMs?');
  });
});

it('leaves no timer behind that keeps the process alive after Client.close()', async () => {
  const healthCheck = { probe: () => Promise.resolve() };
  const actors = [await stage.candidate('a', { healthCheck }), await stage.candidate('b', { failBackAfterMs: 5000 })];
  for (const client of [observer, ...actors.map((actor) => actor.client)]) await stage.done(client.close());
  await stage.ensemble.settle();
  expect(stage.ensemble.timers.nextDueMs).toBe(Infinity);
});
