import { describe, expect, it } from '@jest/globals';
import { stagesOf } from './stages.js';

describe('the stages of a gradual release', () => {
  it('are percentages that grow', () => {
    expect(stagesOf('10 %, 50', 5, false)).toEqual([
      { select: { percent: 10 }, soakMs: 300_000, promote: 'auto', gate: 'applied' },
      { select: { percent: 50 }, soakMs: 300_000, promote: 'auto', gate: 'applied' },
    ]);
    for (const wrong of ['', '50, 10', '10, 10', '0', '120', 'ten']) expect(stagesOf(wrong, 5, true)).toBeUndefined();
  });
});
