import { CallTimeoutError, ConnectionLossError, InvalidOptionError } from '@corral/client';
import { RecipeStage } from '@corral/client/testing';
import { OpCode } from '@corral/model';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ForeignZnodeError } from '../contenders/contender.js';
import { Counter } from './counter.js';
import { IdBlocks } from './id-blocks.js';

const PATH = '/counters/invoices';

let stage: RecipeStage;

beforeEach(async () => {
  stage = await RecipeStage.open(3);
});

afterEach(() => stage.close());

describe('a counter', () => {
  let counters: Counter[];

  beforeEach(() => {
    counters = stage.clients.map((client) => new Counter(client, PATH));
  });

  it('counts every change of several processes, and tells each its own sum', async () => {
    const sums = await stage.done(Promise.all([...counters, ...counters, ...counters].map((counter) => counter.add())));
    expect(sums.sort((a, b) => a - b)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    await stage.done(counters[1]!.set(-40));
    expect(await stage.done(counters[0]!.get())).toBe(-40);
  });

  it.each([
    [OpCode.create, 'heal'],
    [OpCode.setData, 'heal'],
    [OpCode.setData, 'expire'],
  ] as const)(
    'counts once when the reply to request %i is lost (%s), also when others count on',
    async (type, then) => {
      const client = stage.clients[0]!;
      await stage.done(client.ensurePath('/counters'));
      if (type === OpCode.setData) await stage.done(counters[0]!.add());
      stage.cutAtRequest(type);
      const adding = await stage.begin(counters[0]!.add());
      const others = await stage.done(Promise.all([counters[1]!.add(), counters[2]!.add()]));
      if (then === 'expire') stage.ensemble.expire(client);
      stage.ensemble.heal(client);
      await stage.ensemble.pass(3000);
      expect(adding.error).toBeUndefined();
      expect(await stage.done(counters[0]!.get())).toBe(Math.max(adding.value!, ...others));
      expect(new Set([adding.value!, ...others]).size).toBe(3);
    },
  );

  it("reports a lost reply in Curator's layout, if another process may have written the same number", async () => {
    const counter = new Counter(stage.clients[0]!, PATH, { layout: 'atomic-long' });
    await stage.done(counter.set(1));
    stage.cutAtRequest(OpCode.setData);
    const adding = await stage.begin(counter.add());
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    expect([adding.error, (await stage.done(stage.clients[1]!.get(PATH))).data]).toEqual([
      expect.any(ConnectionLossError),
      Buffer.from([0, 0, 0, 0, 0, 0, 0, 2]),
    ]);
  });

  it('counts once when the session ends', async () => {
    stage.ensemble.expire(stage.clients[0]!);
    const adding = counters[0]!.add(5);
    await stage.ensemble.pass(2000);
    expect([await adding, await stage.done(counters[1]!.get())]).toEqual([5, 5]);
  });

  it('is watched over a lost session', async () => {
    const seen: number[] = [];
    const stopping = new AbortController();
    const watching = (async () => {
      for await (const value of counters[0]!.watch({ signal: stopping.signal })) seen.push(value);
    })();
    await stage.done(counters[1]!.add());
    stage.ensemble.expire(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    await stage.done(counters[1]!.add());
    stopping.abort();
    await stage.done(watching);
    expect(seen).toEqual([0, 1, 2]);
  });

  it('waits for a connection no longer than timeoutMs', async () => {
    stage.ensemble.cut(stage.clients[0]!);
    const adding = await stage.begin(counters[0]!.add(1, { timeoutMs: 100 }));
    await stage.ensemble.pass(100);
    expect(adding.error).toBeInstanceOf(CallTimeoutError);
  });

  it('rejects numbers that have no place in it, and data of another program', async () => {
    await expect(counters[0]!.add(0.5)).rejects.toBeInstanceOf(RangeError);
    await expect(stage.done(counters[0]!.set(Number.MAX_SAFE_INTEGER + 1))).rejects.toThrow(PATH);
    expect(() => new Counter(stage.clients[0]!, PATH, { layout: 'int' as 'shared-count' })).toThrow(InvalidOptionError);
    await stage.done(stage.clients[0]!.create(PATH, '10', { createParents: true }));
    await expect(stage.done(counters[0]!.add())).rejects.toBeInstanceOf(ForeignZnodeError);
  });
});

describe('ids in blocks', () => {
  const take = async (blocks: IdBlocks, count: number): Promise<number[]> => {
    const ids: number[] = [];
    while (ids.length < count) ids.push(await stage.done(blocks.next()));
    return ids;
  };

  it('are each handed out once, in the order of a process, for one write a block', async () => {
    const [near, far] = stage.clients.map((client) => new IdBlocks(client, PATH, { blockSize: 3 }));
    expect(await take(near!, 2)).toEqual([1, 2]);
    expect(await take(far!, 4)).toEqual([4, 5, 6, 7]);
    expect(await stage.done(Promise.all([near!.next(), near!.next(), near!.next()]))).toEqual([3, 10, 11]);
    expect((await stage.done(stage.clients[1]!.get(PATH))).stat.version).toBe(3);
  });

  it('do not come back when an operator deletes the counter', async () => {
    const blocks = new IdBlocks(stage.clients[0]!, PATH, { blockSize: 2 });
    await take(blocks, 2);
    await stage.done(stage.clients[1]!.delete(PATH));
    expect(await take(blocks, 2)).toEqual([3, 4]);
  });

  it('come from the block at hand without a connection; a call that needs a new one ends with its own limit', async () => {
    const blocks = new IdBlocks(stage.clients[0]!, PATH, { blockSize: 2 });
    await take(blocks, 1);
    stage.ensemble.cut(stage.clients[0]!);
    expect(await take(blocks, 1)).toEqual([2]);
    const patient = await stage.begin(blocks.next());
    const hasty = await stage.begin(blocks.next({ timeoutMs: 100 }));
    await stage.ensemble.pass(100);
    expect([patient, hasty.error]).toEqual([{}, expect.any(CallTimeoutError)]);
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    expect(patient).toEqual({ value: 3 });
  });

  it('are not counted in an ephemeral znode of another program, and so begin anew', async () => {
    const [client] = stage.clients;
    await stage.done(client!.create('/beacon', '', { mode: 'ephemeral' }));
    const taking = stage.done(new IdBlocks(client!, '/beacon').next());
    await expect(taking).rejects.toThrow('/beacon is in the way: it is ephemeral');
  });

  it('need a block of some size', () => {
    expect(() => new IdBlocks(stage.clients[0]!, PATH, { blockSize: 0 })).toThrow(InvalidOptionError);
  });
});
