import { describe, expect, it } from '@jest/globals';
import { ConsulCaller } from './consul-caller.js';
import { KeyStage, yaml } from './key-stage.js';

describe("simultaneous writes to keys of Consul's API", () => {
  const { config, first, publish, two, values } = new KeyStage();
  const put = (key: string, value: string, caller = first) => caller.start(`kv/shop/till/${key}`, 'PUT', value);
  const many = (count: number, prefix = 'k', caller = first) =>
    Array.from({ length: count }, (_, at) => put(`${prefix}${at}`, `${at}`, caller));
  const answersOf = async (writes: ReturnType<typeof many>): Promise<(number | string)[]> =>
    (await two.stage.wait(Promise.all(writes))).map(({ status, text }) => (status === 200 ? text : status));

  it('share releases, each of one author', async () => {
    const colleague = new ConsulCaller(two, { token: 'colleague' });
    expect(new Set(await answersOf([...many(40), ...many(1, 'other', colleague), ...many(40, 'more')]))).toEqual(
      new Set(['true']),
    );
    expect(Object.keys(await values('shop/till/'))).toHaveLength(81);
    const releases = (await config('till/releases')).releases as { author: string }[];
    expect(releases.length).toBeLessThan(10);
    expect(releases.filter(({ author }) => author === 'colleague')).toMatchObject([
      { comment: `set "shop/till/other0" through Consul's API` },
    ]);
  });

  it('fail only if they are at fault themselves', async () => {
    await publish([yaml('port: 80')], 'till', { schemas: { main: { properties: { port: { type: 'integer' } } } } });
    expect(await answersOf([...many(2), put('port', 'none')])).toEqual(['true', 'true', 422]);
    const writes = [...many(3), put('stale?cas=7', 'x'), put('lock?cas=0', 'a'), put('lock?cas=0', 'b')];
    expect(await answersOf(writes)).toEqual(['true', 'true', 'true', 'false', 'true', 'false']);
    expect(Object.values(await values('shop/till/'))).toEqual(['0', '1', '2', 'a', '80']);
  });
});
