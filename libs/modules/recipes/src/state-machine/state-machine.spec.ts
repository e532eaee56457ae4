import { FencedError, InvalidOptionError, InvalidPathError } from '@corral/client';
import { RecipeStage } from '@corral/client/testing';
import { OpCode } from '@corral/model';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ForeignZnodeError } from '../contenders/contender.js';
import { Mutex } from '../locks/mutex.js';
import { InvalidEventError, StateMachine, type StateMachineOptions } from './state-machine.js';

type State = { readonly name: 'new' | 'closed' } | { readonly name: 'paid'; readonly cents: number };
type Event = { readonly type: 'pay'; readonly cents: number } | { readonly type: 'close' };

const PATH = '/orders/42';
const OPTIONS: StateMachineOptions<State, Event> = {
  initial: { name: 'new' },
  transition: (state, event) => {
    if (state.name === 'closed') return undefined;
    if (event.type === 'close') return { name: 'closed' };
    return { name: 'paid', cents: event.cents + (state.name === 'paid' ? state.cents : 0) };
  },
};

let stage: RecipeStage;
let machines: StateMachine<State, Event>[];

beforeEach(async () => {
  stage = await RecipeStage.open(3);
  machines = stage.clients.map((client) => new StateMachine(client, PATH, OPTIONS));
});

afterEach(() => stage.close());

const pay = (at: number, cents: number): Promise<State> => stage.done(machines[at]!.send({ type: 'pay', cents }));

describe('a state machine', () => {
  it('makes one transition at a time, each from the state that the one before led to', async () => {
    expect([await stage.done(machines[0]!.state()), await stage.done(machines[0]!.history())]).toEqual([
      { name: 'new' },
      [],
    ]);
    const states = await Promise.all([pay(0, 1), pay(1, 2), pay(2, 4)]);
    const history = await stage.done(machines[0]!.history());
    expect(await stage.done(machines[0]!.state())).toEqual({ name: 'paid', cents: 7 });
    expect(history.map(({ number }) => number)).toEqual([1, 2, 3]);
    expect(new Set(history.map(({ state }) => state))).toEqual(new Set(states));
    expect(history[2]).toEqual({
      number: 3,
      event: { type: 'pay', cents: expect.any(Number) },
      state: { name: 'paid', cents: 7 },
      atMs: expect.any(Number),
    });
  });

  it('rejects an event that the present state does not allow, also when the follower at hand lags', async () => {
    await stage.done(machines[1]!.send({ type: 'close' }));
    const error = await pay(0, 1).catch((cause: unknown) => cause);
    expect(error).toBeInstanceOf(InvalidEventError);
    expect(error).toMatchObject({ path: PATH, state: { name: 'closed' }, event: { type: 'pay' } });
    expect(await stage.done(machines[0]!.history())).toHaveLength(1);
  });

  it.each(['heal', 'expire'] as const)(
    'makes a transition once when its reply is lost (%s), also when other processes send on',
    async (then) => {
      await pay(1, 1);
      stage.cutAtRequest(OpCode.setData);
      const sending = await stage.begin(machines[0]!.send({ type: 'pay', cents: 10 }));
      await pay(1, 100);
      if (then === 'expire') stage.ensemble.expire(stage.clients[0]!);
      stage.ensemble.heal(stage.clients[0]!);
      await stage.ensemble.pass(3000);
      expect(sending.error).toBeUndefined();
      expect(await stage.done(machines[1]!.state())).toEqual({ name: 'paid', cents: 111 });
    },
  );

  it('keeps its state when the process that changed it dies', async () => {
    await pay(0, 5);
    stage.ensemble.silence(stage.clients[0]!);
    await stage.ensemble.pass(3 * stage.sessionTimeoutMs);
    expect(await stage.done(machines[1]!.state())).toEqual({ name: 'paid', cents: 5 });
  });

  it('is watched over a lost connection, a lost session and a deletion: no transition is left out', async () => {
    const seen: [number, string][] = [];
    const stopping = new AbortController();
    await pay(1, 1);
    await pay(1, 2);
    const watching = (async () => {
      for await (const { event, number } of machines[0]!.watch({ signal: stopping.signal }))
        seen.push([number, event.type]);
    })();
    await stage.ensemble.settle();
    stage.ensemble.cut(stage.clients[0]!);
    await pay(1, 3);
    await pay(1, 4);
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    stage.ensemble.expire(stage.clients[0]!);
    await stage.done(machines[1]!.send({ type: 'close' }));
    await stage.ensemble.pass(2000);
    await stage.done(machines[1]!.delete());
    await stage.done(machines[1]!.delete());
    await pay(1, 1);
    stopping.abort();
    await stage.done(watching);
    expect(seen).toEqual([
      [2, 'pay'],
      [3, 'pay'],
      [4, 'pay'],
      [5, 'close'],
      [1, 'pay'],
    ]);
  });

  it('keeps no more than historyMax transitions', async () => {
    const machine = new StateMachine(stage.clients[0]!, PATH, { ...OPTIONS, historyMax: 2 });
    for (const cents of [1, 2, 3]) await stage.done(machine.send({ type: 'pay', cents }));
    expect((await stage.done(machine.history())).map(({ number }) => number)).toEqual([2, 3]);
    expect(await stage.done(machine.state())).toEqual({ name: 'paid', cents: 6 });
  });

  it('is changed only by the holder of a grant, if that is wanted', async () => {
    const grant = await stage.done(new Mutex(stage.clients[0]!, '/locks/orders').acquire());
    const { fence } = grant;
    await stage.done(machines[0]!.send({ type: 'pay', cents: 1 }, { fence }));
    await stage.done(grant.release());
    const late = stage.done(machines[0]!.send({ type: 'close' }, { fence }));
    await expect(late).rejects.toBeInstanceOf(FencedError);
  });

  it('rejects wrong options, and data of another program', async () => {
    const [client] = stage.clients;
    expect(() => new StateMachine(client!, 'orders', OPTIONS)).toThrow(InvalidPathError);
    expect(() => new StateMachine(client!, PATH, { ...OPTIONS, historyMax: 0 })).toThrow(InvalidOptionError);
    expect(() => new StateMachine(client!, PATH, { initial: 1 } as never)).toThrow(InvalidOptionError);
    for (const data of ['paid', '"paid"', 'null', '{}']) {
      await stage.done(client!.create(PATH, data, { createParents: true }));
      await expect(pay(1, 1)).rejects.toMatchObject({ name: 'ForeignZnodeError', path: PATH });
      await expect(stage.done(machines[1]!.state())).rejects.toBeInstanceOf(ForeignZnodeError);
      await stage.done(client!.delete(PATH));
    }
  });
});
