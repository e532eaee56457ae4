import { CallTimeoutError, type Client, InvalidPathError } from '@corral/client';
import { TestEnsemble } from '@corral/client/testing';
import { OpCode, Perms } from '@corral/model';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ForeignZnodeError } from '../contenders/contender.js';
import { type Grant, GrantLostError } from '../grant/grant.js';
import { Mutex } from './mutex.js';

const PATH = '/locks/invoice-run';
const SESSION_TIMEOUT_MS = 4000;

let ensemble: TestEnsemble;
let clients: Client[];
let first: Mutex;
let second: Mutex;

const done = <T>(promise: Promise<T>): Promise<T> => ensemble.result(promise);
const names = (): Promise<string[]> => done(clients[1]!.sync().then(() => clients[1]!.children(PATH)));

/** What a wait has come to so far. */
function outcomeOf(waiting: Promise<Grant | undefined>): { grant?: Grant; error?: unknown } {
  const outcome: { grant?: Grant; error?: unknown } = {};
  waiting.then(
    (grant) => (outcome.grant = grant!),
    (error: unknown) => (outcome.error = error),
  );
  return outcome;
}

beforeEach(async () => {
  ensemble = new TestEnsemble();
  const connect = (): Promise<Client> => ensemble.connect({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
  // The follower of the first client lags.
  clients = [await connect(), await connect(), await connect()];
  first = new Mutex(clients[0]!, PATH);
  second = new Mutex(clients[1]!, PATH);
});

afterEach(async () => {
  await done(Promise.all(clients.map((client) => client.close())));
});

describe('a mutex', () => {
  it('is held by one process at a time, in the order in which they asked', async () => {
    const grant = await done(first.acquire());
    const outcomes: { grant?: Grant }[] = [];
    for (const mutex of [second, new Mutex(clients[2]!, PATH), first]) {
      outcomes.push(outcomeOf(mutex.acquire()));
      await ensemble.settle();
    }
    const got = (): boolean[] => outcomes.map((outcome) => outcome.grant !== undefined);
    await ensemble.settle();
    expect([grant.isHeld, got()]).toEqual([true, [false, false, false]]);
    await done(grant.release());
    expect(got()).toEqual([true, false, false]);
    await done(outcomes[0]!.grant!.release());
    expect(got()).toEqual([true, true, false]);
    await done(outcomes[1]!.grant!.release());
    expect(got()).toEqual([true, true, true]);
  });

  it('has a fence that grows from grant to grant', async () => {
    const tokens: number[] = [];
    for (const mutex of [first, second, first]) {
      tokens.push(await done(mutex.run(({ fence }) => fence.token)));
    }
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  });

  it('runs an action while it is held, and is free afterwards, also when the action throws', async () => {
    expect(await done(first.run(() => clients[1]!.sync().then(() => clients[1]!.children(PATH))))).toHaveLength(1);
    await expect(done(first.run(() => Promise.reject(new Error('the action failed'))))).rejects.toThrow(
      'the action failed',
    );
    expect(await names()).toEqual([]);
  });

  it('is free for every other process when run has ended', async () => {
    // The first one's follower lags, and the second one's does not.
    const toldToGoOn = second.run(() => undefined).then(() => first.tryAcquire());
    expect(await done(toldToGoOn)).toBeDefined();
  });

  it('is free for the next call of its process when the release is on its way', async () => {
    const grant = await done(first.acquire());
    const released = grant.release();
    const next = await done(first.tryAcquire());
    expect(next?.isHeld).toBe(true);
    await done(released);
  });

  it('reports the error of the action, not that of a release that the server rejects', async () => {
    const acl = [{ perms: Perms.all & ~Perms.delete, scheme: 'world', id: 'anyone' }];
    await done(clients[1]!.create(PATH, '', { acl, createParents: true }));
    await expect(done(first.run(() => Promise.reject(new Error('the action failed'))))).rejects.toThrow(
      'the action failed',
    );
    expect(await names()).toHaveLength(1);
  });

  it('is not waited for by tryAcquire', async () => {
    const grant = await done(first.tryAcquire());
    expect(grant?.isHeld).toBe(true);
    expect(await done(second.tryAcquire())).toBeUndefined();
    expect(await names()).toHaveLength(1);
  });

  it('is given again to an owner that holds it, and released when the owner has released it as often', async () => {
    const owner = {};
    const outer = await done(first.acquire({ owner }));
    const inner = await done(first.acquire({ owner }));
    expect(inner.fence).toEqual(outer.fence);
    await done(inner.release());
    await done(inner.release());
    expect([inner.isHeld, outer.isHeld]).toEqual([false, true]);
    expect(await names()).toHaveLength(1);
    await done(outer.release());
    expect(outer.signal.aborted).toBe(true);
    expect(await names()).toEqual([]);
  });

  it('deletes its znodes after the last user', async () => {
    await done(first.run(() => undefined));
    await ensemble.pass(150_000);
    expect(await done(clients[1]!.exists('/locks'))).toBeUndefined();
  });

  it('can be released twice', async () => {
    const grant = await done(first.acquire());
    await done(Promise.all([grant.release(), grant.release()]));
    const next = await done(second.acquire());
    await done(grant.release());
    expect(next.isHeld).toBe(true);
    expect(() => {
      grant.throwIfLost();
    }).toThrow(GrantLostError);
  });
});

describe('waiting for a mutex', () => {
  beforeEach(async () => {
    await done(first.acquire());
  });

  it('ends after timeoutMs, and leaves no znode and no watch', async () => {
    const outcome = outcomeOf(second.acquire({ timeoutMs: 1000 }));
    await ensemble.settle();
    expect(await names()).toHaveLength(2);
    await ensemble.pass(1000);
    expect(outcome.error).toBeInstanceOf(CallTimeoutError);
    expect(await names()).toHaveLength(1);
  });

  it.each(['is on its way', 'was answered', 'was done and its answer is lost', 'was never sent'])(
    'ends when its signal says so, and leaves no znode, when the create %s',
    async (create) => {
      const waiting = new AbortController();
      const [, client] = clients;
      if (create === 'was never sent') ensemble.cut(client!);
      const outcome = outcomeOf(second.acquire({ signal: waiting.signal }));
      if (create === 'was answered') await ensemble.settle();
      else if (create !== 'was never sent') ensemble.untilRequest(OpCode.create2);
      if (create === 'was done and its answer is lost') ensemble.cut(client!);
      const reason = new Error('not needed any more');
      waiting.abort(reason);
      await ensemble.pass(500);
      expect(outcome).toEqual({ error: reason });
      ensemble.heal(client!);
      await ensemble.pass(2000);
      expect(await names()).toHaveLength(1);
    },
  );

  it('goes on at the end of the line when the session is lost', async () => {
    const outcome = outcomeOf(second.acquire());
    await ensemble.settle();
    ensemble.expire(clients[1]!);
    await ensemble.pass(1000);
    expect(await names()).toHaveLength(2);
    expect(outcome.grant).toBeUndefined();
    ensemble.expire(clients[0]!);
    await ensemble.pass(1000);
    expect(outcome.grant?.isHeld).toBe(true);
  });

  it('wakes one process for each change', async () => {
    const third = new Mutex(clients[2]!, PATH);
    const [leaving, staying] = [new AbortController(), new AbortController()];
    const outcomes = [
      outcomeOf(second.acquire({ signal: leaving.signal })),
      outcomeOf(third.acquire({ signal: staying.signal })),
    ];
    await ensemble.settle();
    leaving.abort();
    await ensemble.settle();
    expect(outcomes[1]!.grant).toBeUndefined();
    expect(await names()).toHaveLength(2);
  });
});

describe('wrong use of a mutex', () => {
  it('rejects an invalid path when it is constructed', () => {
    expect(() => new Mutex(clients[0]!, 'locks')).toThrow(InvalidPathError);
    expect(() => new Mutex(clients[0]!, '/')).toThrow(InvalidPathError);
  });

  it('is told with the path of the znode that is in the way', async () => {
    await done(clients[0]!.create(`${PATH}/config`, '', { createParents: true }));
    await expect(done(first.acquire())).rejects.toMatchObject({ name: 'ForeignZnodeError', path: `${PATH}/config` });
    expect(await names()).toEqual(['config']);
    await done(clients[0]!.create('/beacon', '', { mode: 'ephemeral' }));
    await expect(done(new Mutex(clients[0]!, '/beacon').acquire())).rejects.toBeInstanceOf(ForeignZnodeError);
  });
});
