import { CallTimeoutError } from '@corral/client';
import { expect, it } from '@jest/globals';
import { timeoutError } from '../ensemble/ensemble.js';
import { problemOf } from './problem-of.js';

it('blames the quorum for a timeout only while there is no connection', () => {
  expect(problemOf(timeoutError(false)).detail).toContain('no quorum');
  for (const error of [timeoutError(true), new CallTimeoutError('get', 5)]) {
    expect(problemOf(error)).toMatchObject({ status: 503, detail: expect.stringMatching(/^the request timed out/) });
    expect(problemOf(error).detail).not.toContain('quorum');
  }
});
