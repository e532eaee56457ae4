import { expect, it } from '@jest/globals';
import { slackBody } from './send-message.js';

const cart = { namespace: 'shop', application: 'cart', release: 3, author: 'ada', comment: '' };
const textOf = (type: string, data: object): string =>
  (JSON.parse(slackBody(JSON.stringify({ type, data }))) as { text: string }).text;

it.each([
  [
    'config.released',
    { ...cart, comment: '<!channel> & co' },
    'shop/cart: ada published release 3 (&lt;!channel&gt; &amp; co)',
  ],
  ['config.rolled_back', { ...cart, restoredRelease: 1 }, 'shop/cart: ada rolled back to release 1'],
  ['approval.requested', { ...cart, id: 'a1' }, 'shop/cart: change a1 by ada awaits approval'],
  [
    'approval.rejected',
    { ...cart, id: 'a1', decision: { by: 'token:bob' } },
    'shop/cart: token:bob rejected change a1 by ada',
  ],
  ['failover.completed', { group: 'db', to: 'db-1', cause: 'start' }, 'Failover group db: db-1 is active (start)'],
  ['of.a_later_release', {}, 'of.a_later_release'],
])('says %s in a sentence', (type, data, text) => {
  expect(textOf(type, data)).toBe(text);
});

it('cuts a long comment', () => {
  expect(textOf('config.released', { ...cart, comment: '<'.repeat(1000) })).toHaveLength(2000);
});
