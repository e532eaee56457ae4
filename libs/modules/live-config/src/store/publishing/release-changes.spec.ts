import { SCOPE } from '@corral/live-config/testing';
import { expect, it } from '@jest/globals';
import { stage, store } from '../../store-stage.fake.js';

const warningsOf = async (content: string) =>
  (await stage.run(store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content }] }))).warnings;

it('refuses an empty document in the place of another', async () => {
  expect(await warningsOf('')).toBeUndefined();
  expect(await warningsOf('# pool\nsize: 1')).toBeUndefined();
  await expect(warningsOf('# generated\r\n---\r\n')).rejects.toThrow('main is empty');
  expect(await warningsOf('{}')).toBeUndefined();
});
