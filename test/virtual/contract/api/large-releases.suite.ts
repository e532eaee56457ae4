/** Large answers leave a few at a time, and arrive whole through every kind of watch. */
import { describe, expect, it } from '@jest/globals';
import type { LinkAnswer } from '@corral/api/internal';
import { TwoPlatforms } from '../support/two-platforms.js';

const WEB = '/v1/config/namespaces/shop/applications/web';
const TEXT = 'ü€'.repeat(50_000);

describe('a large release', () => {
  const two = new TwoPlatforms();
  const release = (values: object) =>
    two.apis[0].send('POST', `${WEB}/releases`, {
      changes: [{ name: 'main', format: 'json', content: JSON.stringify(values) }],
    });

  it('reaches a link that follows it under many keys, in answers of a bounded size', async () => {
    await release({ text: TEXT });
    const request = { namespace: 'shop', application: 'web' };
    const follows = Array.from({ length: 12 }, (_, at) => ({
      key: `k${at}`,
      kind: 'config',
      request: { ...request, profiles: [`p${at}`] },
      revision: undefined as string | undefined,
    }));
    const counts: number[] = [];
    for (let sequence = 1; follows.some(({ revision }) => revision === undefined); sequence += 1) {
      const { body } = await two.apis[0].send('POST', '/v1/link', { process: 'p'.repeat(16), sequence, follows });
      const { events } = body as LinkAnswer;
      counts.push(events.length);
      for (const { data, key, revision } of events) {
        expect(data['values']).toEqual({ text: TEXT });
        follows.find((follow) => follow.key === key)!.revision = revision;
      }
    }
    expect(Math.max(...counts)).toBe(2);
  });

  it('arrives whole in a stream and a long poll, and before the next release', async () => {
    await release({ text: '' });
    const stream = await two.apis[0].events(`${WEB}/watch`);
    const first = await two.stage.wait(stream.next());
    const poll = two.apis[0].get(`${WEB}/effective?index=${first!.id}`);
    await release({ text: TEXT });
    expect((await poll).body.values).toEqual({ text: TEXT });
    await release({ text: 'short' });
    for (const text of [TEXT, 'short']) expect((await two.stage.wait(stream.next()))!.data.values).toEqual({ text });
    stream.close();
  });

  it('is refused if the full names of its keys would exhaust the memory, unlike one with many ordinary keys', async () => {
    const values = Object.fromEntries(Array.from({ length: 2000 }, (_, at) => [`k${at}`, 1]));
    const refused = await release({ ['s'.repeat(10_000)]: values });
    expect([refused.status, refused.body.detail]).toEqual([413, expect.stringContaining('full names of all keys')]);
    expect((await release({ ['s'.repeat(200)]: values })).status).toBe(201);
  });
});
