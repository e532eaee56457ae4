import { expect, it } from '@jest/globals';
import { SharedEvents } from './shared-events.js';

const event = (letter: string) => ({ revision: '1.0', kind: 'config', text: letter.repeat(40) });

it('keeps equal texts once, makes room from idle views, and refuses a view beyond the limit', () => {
  const idle: ReturnType<typeof event>[] = [];
  const events = new SharedEvents(100, () => idle.splice(0).forEach((each) => events.release(each)));
  const first = events.take(event('a'));
  for (let view = 0; view < 100; view += 1) expect(events.take(event('a'))).toBe(first);
  idle.push(events.take(event('b')));
  events.take(event('c'));
  expect(() => events.take(event('d'))).toThrow('would exceed its limit');
  events.release(event('c'));
  expect(events.take(event('d')).text).toContain('d');
});
