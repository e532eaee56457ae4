import { describe, expect, it } from '@jest/globals';
import { valueProblems } from './value-problems.js';

describe('what is wrong with a document', () => {
  it('is shown at its value, and what is wrong elsewhere is named', () => {
    const errors = [
      { field: 'discount/percent', message: 'must be <= 50' },
      { field: '*/currency', message: 'must be string' },
      { field: 'limits/max', message: 'must be >= 1' },
    ];
    expect(valueProblems({ errors, message: '' }, 'discount')).toEqual([
      { pointer: '/percent', message: 'must be <= 50' },
      { pointer: '/currency', message: 'must be string' },
      { pointer: '', message: 'limits/max must be >= 1' },
    ]);
  });
});
