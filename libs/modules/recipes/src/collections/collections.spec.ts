import { InvalidPathError } from '@corral/client';
import { RecipeStage } from '@corral/client/testing';
import { OpCode } from '@corral/model';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { InvalidValueError } from '../shared-value/codec.js';
import type { CollectionChange } from './shared-collection.js';
import { SharedMap, SharedSet } from './shared-keys.js';
import { SharedList } from './shared-list.js';

const PATH = '/flags';

let stage: RecipeStage;

beforeEach(async () => {
  stage = await RecipeStage.open(3);
});

afterEach(() => stage.close());

/** Collects the changes until the signal aborts. */
function follow<V>(changes: AsyncIterable<CollectionChange<V>>): CollectionChange<V>[] {
  const seen: CollectionChange<V>[] = [];
  void (async () => {
    for await (const change of changes) seen.push(change);
  })();
  return seen;
}

describe('a shared map', () => {
  let maps: SharedMap<number>[];

  beforeEach(async () => {
    maps = stage.clients.map((client) => new SharedMap<number>(client, PATH));
    await stage.done(Promise.all(maps.map((map) => map.ready())));
  });

  it.each([undefined, null, { id: 1 }])('refuses the key %p, which would collide with others', async (key) => {
    await expect(stage.done(maps[0]!.set(key as never, 1))).rejects.toThrow(/key: must be a string/);
    expect([...maps[0]!]).toEqual([]);
  });

  it('has what this process wrote as soon as the call is done, and what others wrote soon', async () => {
    await stage.done(maps[0]!.set('a', 1));
    await stage.done(Promise.all(maps.map((map) => map.update('a', (value) => value! + 1))));
    await stage.done(maps[1]!.set('..', 5));
    expect(maps.map((map) => [...map].sort())).toEqual(
      maps.map(() => [
        ['..', 5],
        ['a', 4],
      ]),
    );
    await stage.done(maps[2]!.delete('a'));
    await stage.done(maps[2]!.delete('a'));
    expect([maps[0]!.get('a'), maps[0]!.has('a'), maps[0]!.has('..'), maps[0]!.size]).toEqual([
      undefined,
      false,
      true,
      1,
    ]);
  });

  it('tells each change, also of the time without a connection', async () => {
    await stage.done(maps[1]!.set('a/b', 1));
    const seen = follow(maps[0]!.changes());
    await stage.done(maps[1]!.set('a/b', 2));
    stage.ensemble.cut(stage.clients[0]!);
    await stage.done(maps[1]!.delete('a/b'));
    await stage.done(maps[1]!.set('c', 3));
    expect([maps[0]!.isStale, maps[0]!.get('a/b')]).toEqual([true, 2]);
    stage.ensemble.expire(stage.clients[0]!);
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(3000);
    const ofKey = (key: string): unknown[] => seen.filter((change) => change.key === key);
    expect(ofKey('a/b')).toEqual([
      { type: 'added', key: 'a/b', value: 1 },
      { type: 'updated', key: 'a/b', value: 2, previous: 1 },
      { type: 'removed', key: 'a/b', previous: 2 },
    ]);
    expect([ofKey('c'), seen.length]).toEqual([[{ type: 'added', key: 'c', value: 3 }], 4]);
  });

  it('ends its changes with the signal, and with the map', async () => {
    const stopping = new AbortController();
    const ends = [maps[0]!.changes({ signal: stopping.signal }), maps[1]!.changes()].map(async (changes) => {
      for await (const change of changes) throw new Error(change.type);
      return 'ended';
    });
    await stage.ensemble.settle();
    stopping.abort();
    maps[1]!.close();
    expect(await stage.done(Promise.all(ends))).toEqual(['ended', 'ended']);
  });

  it('reports data of another program, and keeps the last valid value', async () => {
    const errors: string[] = [];
    const onInvalid = ({ path }: InvalidValueError): void => void errors.push(path);
    const map = new SharedMap<number>(stage.clients[0]!, PATH, { onInvalid });
    await stage.done(map.set('a', 1));
    await stage.done(stage.clients[1]!.set(`${PATH}/a`, '{'));
    await stage.done(stage.clients[1]!.create(`${PATH}/%`, '1'));
    expect([[...map], errors]).toEqual([[['a', 1]], [`${PATH}/a`, `${PATH}/%`]]);
    await expect(stage.done(map.set('', 1))).rejects.toBeInstanceOf(InvalidPathError);
  });
});

describe('a shared set', () => {
  it('has each text once, from several processes', async () => {
    const [near, far] = stage.clients.map((client) => new SharedSet(client, PATH));
    await stage.done(Promise.all([near!.add('a'), far!.add('a'), far!.add('b')]));
    expect([[...near!].sort(), near!.has('b')]).toEqual([['a', 'b'], true]);
    await stage.done(far!.delete('a'));
    expect([...near!]).toEqual(['b']);
  });
});

describe('a shared list', () => {
  it('keeps the order in which items were added, each once also when the reply is lost', async () => {
    const [near, far] = stage.clients.map((client) => new SharedList<string>(client, PATH));
    await stage.done(far!.push('a'));
    stage.cutAtRequest(OpCode.create);
    const pushing = await stage.begin(near!.push('b'));
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    const last = await stage.done(far!.push('c'));
    expect([...near!]).toEqual([
      [expect.any(String), 'a'],
      [pushing.value, 'b'],
      [last, 'c'],
    ]);
    await stage.done(far!.delete(pushing.value!));
    await stage.done(far!.delete(pushing.value!));
    expect([...near!].map(([, value]) => value)).toEqual(['a', 'c']);
  });
});
