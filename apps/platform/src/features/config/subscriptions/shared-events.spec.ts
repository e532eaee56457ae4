import type { ConfigTree } from '@corral/live-config';
import { expect, it } from '@jest/globals';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { SharedEvents } from './shared-events.js';

const MB = 1_000_000;
const documentOf = (values: ConfigTree) => ({ revision: '1.0', release: 1, defaultsRelease: 0, values, documents: [] });
const large = (letter: string, size = 4 * MB) => documentOf({ a: letter.repeat(size) });

it('keeps equal texts once, makes room from idle views, and refuses a view beyond the limit', () => {
  const idle: FeedEvent[] = [];
  const reasons: string[] = [];
  const events = new SharedEvents(
    10 * MB,
    () => idle.splice(0).forEach((each) => events.release(each)),
    (reason) => reasons.push(reason),
  );
  const first = events.take(large('a'));
  for (let view = 0; view < 3; view += 1) expect(events.take(large('a')) === first).toBe(true);
  idle.push(events.take(large('b')));
  const third = events.take(large('c'));
  expect(() => events.take(large('d'))).toThrow('would exceed its limit');
  expect(reasons).toHaveLength(1);
  events.release(third);
  expect(events.take(large('d')).text.includes('ddd')).toBe(true);
});

it('keeps room for ordinary configurations beside large ones', () => {
  const events = new SharedEvents(
    10 * MB,
    () => undefined,
    () => undefined,
  );
  for (const letter of 'ab') events.take(large(letter, 4.4 * MB));
  expect(() => events.take(large('c', MB))).toThrow('would exceed its limit');
  expect(events.take(documentOf({ port: 80 })).text).toContain('"port":80');
});

it.each([
  ['repeats one value', { a: new Array(1000).fill('x'.repeat(MB)) }],
  ['needs two bytes for each character', { a: 'x'.repeat(3 * MB), b: '€' }],
  ['has many keys', { a: new Array(200_000).fill(1) }],
])('refuses a configuration that %s before it builds the text', (_name, values) => {
  const events = new SharedEvents(
    10 * MB,
    () => undefined,
    () => undefined,
  );
  expect(() => events.take(documentOf(values))).toThrow('would exceed its limit');
});
