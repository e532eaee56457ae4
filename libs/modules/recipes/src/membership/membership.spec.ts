import { CallTimeoutError, ClientClosedError, InvalidPathError } from '@corral/client';
import { RecipeStage, TestEnsemble } from '@corral/client/testing';
import { OpCode } from '@corral/model';
import type { ServerId } from '@corral/primitives';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ForeignZnodeError } from '../contenders/contender.js';
import { Group, type GroupMembers } from './group.js';
import { PersistentNode } from './persistent-node.js';

const PATH = '/groups/indexers';

let stage: RecipeStage;
let groups: Group[];

beforeEach(async () => {
  stage = await RecipeStage.open(3);
  groups = stage.clients.map((client) => new Group(client, PATH));
});

afterEach(() => stage.close());

const plain = (members: GroupMembers): Record<string, string> =>
  Object.fromEntries([...members].map(([id, data]) => [id, data.toString()]));

const members = async (): Promise<Record<string, string>> => plain(await stage.done(groups[0]!.members()));

describe('a group', () => {
  it('lists its members with their data, until they leave', async () => {
    expect(await members()).toEqual({});
    const [a, b] = await stage.done(Promise.all([groups[1]!.join('a', '1'), groups[2]!.join('b')]));
    expect(await members()).toEqual({ a: '1', b: '' });
    await stage.done(a.set('2'));
    expect(await members()).toEqual({ a: '2', b: '' });
    await stage.done(b.close());
    await stage.done(b.close());
    expect(await members()).toEqual({ a: '2' });
    await expect(stage.done(b.set('3'))).rejects.toBeInstanceOf(ClientClosedError);
  });

  it('is watched over a lost session: every state that lasts is seen', async () => {
    const seen: Record<string, string>[] = [];
    const stopping = new AbortController();
    const watching = (async () => {
      for await (const list of groups[0]!.watch({ signal: stopping.signal })) seen.push(plain(list));
    })();
    const member = await stage.done(groups[1]!.join('a', '1'));
    await stage.done(member.set('2'));
    stage.ensemble.expire(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    await stage.done(member.close());
    stopping.abort();
    await stage.done(watching);
    expect(seen).toEqual([{}, { a: '1' }, { a: '2' }, {}]);
  });

  it('loses a member that dies, and one that was cut off comes back by itself', async () => {
    await stage.done(Promise.all([groups[1]!.join('a', '1'), groups[2]!.join('b', '1')]));
    stage.ensemble.cut(stage.clients[1]!);
    await stage.ensemble.pass(stage.sessionTimeoutMs / 2);
    expect(await members()).toEqual({ a: '1', b: '1' });
    await stage.ensemble.pass(2 * stage.sessionTimeoutMs);
    expect(await members()).toEqual({ b: '1' });
    stage.ensemble.heal(stage.clients[1]!);
    await stage.ensemble.pass(stage.sessionTimeoutMs);
    expect(await members()).toEqual({ a: '1', b: '1' });
  });

  it('reports the znode of another program, which is no member', async () => {
    const path = `${PATH}/config`;
    await stage.done(stage.clients[1]!.create(path, '', { createParents: true }));
    await expect(members()).rejects.toMatchObject({ name: 'ForeignZnodeError', path });
    const watching = (async () => {
      for await (const list of groups[0]!.watch()) throw new Error(`there are ${list.size} members`);
    })();
    await expect(stage.done(watching)).rejects.toMatchObject({ name: 'ForeignZnodeError', path });
  });

  it('rejects an id that is no name', async () => {
    await expect(groups[0]!.join('a/b')).rejects.toBeInstanceOf(InvalidPathError);
    await expect(groups[0]!.join('')).rejects.toBeInstanceOf(InvalidPathError);
  });
});

describe('a persistent node', () => {
  const path = `${PATH}/a`;
  const data = async (): Promise<string | undefined> => {
    const [reader] = stage.clients;
    return (await stage.done(reader!.sync().then(() => reader!.getOrUndefined(path))))?.data.toString();
  };

  it('is created again after an operator has deleted it, with its last data', async () => {
    const node = new PersistentNode(stage.clients[0]!, path, '1');
    await stage.done(node.start());
    const setting = node.set('2');
    await stage.done(stage.clients[1]!.delete(path));
    await stage.done(setting);
    expect(await data()).toBe('2');
    await stage.done(stage.clients[1]!.delete(path));
    expect(await data()).toBe('2');
  });

  it('is there once when the reply to its creation is lost, and goes when it is closed then', async () => {
    await stage.done(stage.clients[0]!.ensurePath(PATH));
    const node = new PersistentNode(stage.clients[0]!, path, '1');
    stage.cutAtRequest(OpCode.create);
    const starting = await stage.begin(node.start({ timeoutMs: 100 }));
    await stage.ensemble.pass(100);
    expect(starting.error).toBeInstanceOf(CallTimeoutError);
    const closing = await stage.begin(node.close());
    stage.ensemble.heal(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    expect([closing, await stage.children(PATH)]).toEqual([{ value: undefined }, []]);
  });

  it('is taken over by a newer process, which the older one leaves in place and follows', async () => {
    const [older, newer] = stage.clients.map((client, at) => new PersistentNode(client, path, `${at}`));
    await stage.done(older!.start());
    await stage.done(newer!.start());
    await stage.ensemble.pass(10_000);
    expect(await data()).toBe('1');
    await stage.done(newer!.close());
    expect(await data()).toBe('0');
    stage.ensemble.expire(stage.clients[0]!);
    await stage.ensemble.pass(2000);
    expect(await data()).toBe('0');
  });

  it('reports a znode of another program, and replaces it once that is gone', async () => {
    await stage.done(stage.clients[1]!.create(path, 'other', { createParents: true }));
    const node = new PersistentNode(stage.clients[0]!, path, '1');
    await expect(stage.done(node.start())).rejects.toBeInstanceOf(ForeignZnodeError);
    await stage.done(stage.clients[1]!.delete(path));
    await stage.ensemble.pass(5000);
    expect(await data()).toBe('1');
    const below = new PersistentNode(stage.clients[0]!, `${path}/below`);
    await expect(stage.done(below.start())).rejects.toMatchObject({ name: 'ForeignZnodeError', path });
  });

  it('takes over from a session of a member with an id above 127', async () => {
    const ensemble = new TestEnsemble({ serverId: 200 as ServerId }, { memberCount: 1 });
    const [former, present] = [await ensemble.connect(), await ensemble.connect()];
    await ensemble.result(former.create('/node', 'former', { mode: 'ephemeral' }));
    await ensemble.result(new PersistentNode(present, '/node', 'present').start());
    expect((await ensemble.result(former.get('/node'))).data.toString()).toBe('present');
    await ensemble.result(Promise.all([former.close(), present.close()]));
  });
});
