import { InvalidOptionError } from '@corral/client';
import { RecipeStage } from '@corral/client/testing';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ForeignZnodeError } from '../contenders/contender.js';
import { IdGenerator } from './id-generator.js';

const PATH = '/ids/orders';
const START_MS = Date.UTC(2026, 0, 1);
const WORKER_BITS = 10n;
const SEQUENCE_BITS = 12n;

let stage: RecipeStage;
let clockMs: number;

const clock = (): number => clockMs;
const workerOf = (id: bigint): bigint => BigInt.asUintN(Number(WORKER_BITS), id >> SEQUENCE_BITS);

beforeEach(async () => {
  stage = await RecipeStage.open(3);
  clockMs = START_MS;
});

afterEach(() => stage.close());

async function take(ids: IdGenerator, count: number): Promise<bigint[]> {
  const taken: bigint[] = [];
  await stage.done(ids.next());
  while (taken.length < count) taken.push(await ids.next());
  return taken;
}

const isAscending = (ids: readonly bigint[]): boolean => ids.every((id, at) => at === 0 || id > ids[at - 1]!);

describe('an id generator', () => {
  it('makes ids that are unique among processes, fit 63 bits and follow time', async () => {
    const generators = stage.clients.map((client) => new IdGenerator(client, PATH, { clock }));
    const ids: bigint[] = [];
    // More than a millisecond has room for.
    for (const generator of generators) ids.push(...(await take(generator, 5000)));
    expect(new Set(ids).size).toBe(15_000);
    expect(generators.length).toBe(new Set(ids.map(workerOf)).size);
    clockMs += 1000;
    const later = await stage.done(generators[0]!.next());
    expect(ids.every((id) => id > 0n && id < later)).toBe(true);
    expect(later < 1n << 63n).toBe(true);
  });

  it('goes on in order when the clock goes back', async () => {
    const generator = new IdGenerator(stage.clients[0]!, PATH, { clock });
    const before = await take(generator, 10);
    clockMs -= 3_600_000;
    const after = await take(generator, 5000);
    expect(isAscending([...before, ...after])).toBe(true);
  });

  it('repeats no id of a former process with the same worker number and a clock that was ahead', async () => {
    const first = new IdGenerator(stage.clients[0]!, PATH, { clock });
    const before = await take(first, 10);
    await stage.done(first.close());
    const worker = workerOf(before[0]!);
    clockMs -= 3_600_000;
    const second = new IdGenerator(stage.clients[1]!, PATH, { clock, preferredWorker: Number(worker) });
    const after = await take(second, 10);
    expect([workerOf(after[0]!), isAscending([...before, ...after])]).toEqual([worker, true]);
  });

  it('waits while the connection is away for long, and then goes on with a worker number that it holds', async () => {
    const generator = new IdGenerator(stage.clients[0]!, PATH, { clock });
    const before = await take(generator, 2);
    stage.ensemble.cut(stage.clients[0]!);
    expect((await stage.begin(generator.next())).value).toBeGreaterThan(before[1]!);
    await stage.ensemble.pass(2 * stage.sessionTimeoutMs);
    const waiting = await stage.begin(generator.next());
    expect(waiting).toEqual({});
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(5000);
    expect(waiting.value).toBeGreaterThan(before[1]!);
  });

  it('rejects an invalid clock, and data of another program', async () => {
    expect(() => new IdGenerator(stage.clients[0]!, PATH, { clock: 5 as never })).toThrow(InvalidOptionError);
    expect(() => new IdGenerator(stage.clients[0]!, PATH, { preferredWorker: 1024 })).toThrow(InvalidOptionError);
    await stage.done(stage.clients[0]!.create(`${PATH}/7`, 'seven', { createParents: true }));
    const generator = new IdGenerator(stage.clients[0]!, PATH, { preferredWorker: 7 });
    await expect(stage.done(generator.next())).rejects.toBeInstanceOf(ForeignZnodeError);
  });
});
