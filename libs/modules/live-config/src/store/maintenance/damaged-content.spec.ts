/** Contents are named by their hash and kept for many releases. One that an operator has overwritten is written again by the release that needs it. */
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { limits } from '../../values/limits.js';

it.each([
  ['one znode', 100],
  ['several znodes', limits.znodeBytesMax + 1],
])('a content of %s', async (_size, sizeBytes) => {
  const stage = new ConfigStage({ memberCount: 1 });
  const client = await stage.client();
  const store = stage.store(client);
  const text = (content: string) => ({ scope: SCOPE, changes: [{ name: 'main', format: 'text', content } as const] });
  const content = randomBytes(sizeBytes).toString('base64');
  await stage.run(store.publish(text(content)));
  const contents = '/corral/config/shop/cart/contents';
  const [hash] = await stage.run(client.children(contents));
  await stage.run(store.publish(text('other')));

  await stage.run(client.set(`${contents}/${hash}`, 'overwritten'));
  expect((await stage.run(store.publish(text(content)))).release.release).toBe(3);
  const fresh = stage.subscribe(client);
  const { documents } = await stage.run(fresh.ready());
  expect(documents.get('main')?.content).toBe(content);
  await stage.run(client.set(`${contents}/${hash}`, 'overwritten'));
  expect(await stage.run(store.repair(SCOPE))).toEqual([`${contents}/${hash}`]);
  expect((await stage.run(client.exists(`${contents}/${hash}`)))?.version).toBe(0);
});
