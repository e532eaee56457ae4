import { describe, expect, it } from '@jest/globals';
import type { InstanceEvent } from '../../common/api/types.js';
import { lanesOf } from './lanes.js';

const events: readonly InstanceEvent[] = [
  { atMs: 10, id: 'old', state: 'up' },
  { atMs: 20, id: 'steady', state: 'up' },
  { atMs: 30, id: 'old', state: 'gone' },
  { atMs: 120, id: 'new', state: 'up' },
  { atMs: 150, id: 'new', state: 'failing' },
  { atMs: 160, id: 'new', state: 'gone' },
];

describe('the time line of a service', () => {
  it('shows each instance as long as it was there, and leaves out those that were gone before', () => {
    expect(lanesOf(events, 100, 200)).toEqual([
      {
        id: 'new',
        changedAtMs: 160,
        spans: [
          { state: 'up', fromMs: 120, toMs: 150 },
          { state: 'failing', fromMs: 150, toMs: 160 },
        ],
      },
      { id: 'steady', changedAtMs: 0, spans: [{ state: 'up', fromMs: 100, toMs: 200 }] },
    ]);
  });
});
