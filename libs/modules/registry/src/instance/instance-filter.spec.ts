import { collect, RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import { checkFilter } from '../check-options.js';
import type { ServiceUpdate } from '../watch/service-update.js';
import { checkInstanceSpec } from './check-instance.js';
import { decodeInstance, encodeInstance } from './curator-json.js';
import { type InstanceFilter, matchesFilter } from './instance-filter.js';
import { instanceOf } from './instance.fake.js';

const web = { service: 'web', address: '127.0.0.1', port: 80 };
const idsOf = (instances: readonly { readonly id: string }[]): string[] => instances.map(({ id }) => id).sort();

describe('tags', () => {
  it("are stored in the field `corral`, which Curator's readers ignore", () => {
    const json = encodeInstance(instanceOf('a', { tags: ['primary'] }));
    expect(JSON.parse(json)).toEqual({
      ...JSON.parse(encodeInstance(instanceOf('a'))),
      corral: { status: 'UP', tags: ['primary'] },
    });
    expect(decodeInstance('web', 'a', Buffer.from(json)).tags).toEqual(['primary']);
  });

  it.each([undefined, 'primary', [], [7, 'a,b']])('are absent in a record that has %j', (tags) => {
    const data = Buffer.from(JSON.stringify({ address: '127.0.0.1', corral: { tags } }));
    expect(decodeInstance('web', 'a', data)).not.toHaveProperty('tags');
  });

  it.each<[unknown, string]>([
    ['primary', 'tags: must be a list of strings, not string'],
    [['ok', 'a,b'], 'tags.1: must be a string of 1 to 255 characters, without commas'],
    [[''], 'tags.0'],
    [['a\n'], 'tags.0'],
    [Array.from({ length: 65 }, String), 'at most 64'],
  ])('cannot be %j', (tags, message) => {
    expect(() => checkInstanceSpec({ ...web, tags: tags as string[] })).toThrow(message);
  });
});

describe('a filter', () => {
  const instance = instanceOf('a', { tags: ['a', 'b'], metadata: { team: 'shop', empty: '' }, zone: 'eu' });

  it.each<[InstanceFilter, boolean]>([
    [{}, true],
    [{ tags: ['b', 'a'], metadata: { team: 'shop', empty: '' }, zone: 'eu' }, true],
    [{ tags: ['a', 'c'] }, false],
    [{ tags: ['A'] }, false],
    [{ metadata: { missing: '' } }, false],
    [{ tags: ['a'], zone: 'us' }, false],
    [{ version: '1' }, false],
  ])('%j matches: %s', (filter, matches) => {
    expect(matchesFilter(instance, filter)).toBe(matches);
  });

  it('with a misspelled field is rejected, because it would select every instance', () => {
    expect(() => checkFilter({ tag: 'a' } as InstanceFilter)).toThrow(/filter\.tag.*tags/);
  });

  it('narrows lists, pools and watches, and follows changes of tags', async () => {
    const stage = new RegistryStage();
    const { registry } = await stage.actor();
    const filter = { tags: ['primary'] };
    const a = await stage.result(registry.register({ ...web, id: 'a', tags: ['primary'] }));
    const b = await stage.result(registry.register({ ...web, id: 'b' }));
    const updates = collect(registry.watch('web', { filter }));
    const [pool, unfiltered] = [registry.pool('web', { filter }), registry.pool('web')];
    await stage.result(pool.ready());
    expect(idsOf(await stage.result(registry.instances('web', { filter })))).toEqual(['a']);
    expect([pool.pick().instance.id, pool.pick().instance.id]).toEqual(['a', 'a']);
    expect(idsOf(unfiltered.instances)).toEqual(['a', 'b']);

    await stage.result(b.update({ weight: 2 }));
    await stage.result(a.update({ tags: [] }));
    expect(() => pool.pick()).toThrow('service web has no instance matching {"tags":["primary"]}');
    await stage.result(b.update({ tags: ['primary'] }));
    expect(pool.pick().instance.id).toBe('b');
    await stage.result(b.update({ weight: 3 }));
    await stage.result(a.leave());
    await stage.result(b.leave());

    const summary = (update: ServiceUpdate): unknown =>
      update.kind === 'full'
        ? idsOf(update.instances)
        : [idsOf(update.added), idsOf(update.updated), update.removed].join('|');
    expect(updates.map(summary)).toEqual([['a'], '||a', 'b||', '|b|', '||b']);
  });
});
