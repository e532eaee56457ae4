import { expect, it } from '@jest/globals';
import { lineEndOf } from './line-ends.js';

it('tells the line ends that an editor must give back', () => {
  expect(['a\nb', 'a\r\nb\r\n', 'a\r\nb\n', 'a\rb'].map(lineEndOf)).toEqual(['\n', '\r\n', 'mixed', 'mixed']);
});
