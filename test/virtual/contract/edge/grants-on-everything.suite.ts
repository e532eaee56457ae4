/** Znodes can belong to any module, so a role on all modules but one must not reach them. */
import { describe, expect, it } from '@jest/globals';
import { TwoPlatforms } from '../support/two-platforms.js';

const PARTS = ['namespace', 'services', 'locks', 'failover', 'sharding'];
const adminOf = (part: string) => ({ role: 'admin', [part]: '*' });
/** Until the platforms have read the changed token file. */
const RELOAD_MS = 1000;

describe('deleting a znode', () => {
  const two = new TwoPlatforms();

  it.each(PARTS)('requires the admin role on the whole of %s too', async (part) => {
    const others = PARTS.filter((each) => each !== part).map(adminOf);
    two.tokens.add(
      { name: 'without', grants: others },
      { name: 'partly', grants: [...others, { role: 'admin', [part]: 'shop' }] },
      { name: 'writer', grants: [...others, { role: 'writer', [part]: '*' }] },
      { name: 'admin', grants: [...others, adminOf(part)] },
    );
    await two.stage.sleep(RELOAD_MS);
    const { client } = two.stage;
    await two.stage.wait(client.create('/orders'));
    const remove = async (token: string) => {
      const { status } = await two.as(token).send('DELETE', '/v1/znodes?path=/orders');
      await two.stage.sleep(0);
      return { token, status, exists: (await two.stage.wait(client.exists('/orders'))) !== undefined };
    };
    for (const token of ['without', 'partly', 'writer'])
      expect(await remove(token)).toEqual({ token, status: 403, exists: true });
    expect(await remove('admin')).toMatchObject({ exists: false });
  });
});
