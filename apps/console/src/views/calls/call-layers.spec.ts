import { expect, it } from '@jest/globals';
import { around, type Call, layersOf } from './call-layers.js';

const callsOf = (text: string): Call[] => text.split(' ').map((pair) => ({ from: pair[0]!, to: pair[1]! }));

it('finds indirect callers, and only direct callees', () => {
  expect(around('c', callsOf('ab bc cd de xd'))).toEqual(['c', 'b', 'd', 'a']);
});

it('puts a service below all its callers, also with cycles', () => {
  expect(layersOf(['c', 'b', 'a'], callsOf('ab bc ac cc'))).toEqual([['a'], ['b'], ['c']]);
  expect(layersOf(['a', 'b'], callsOf('ab ba'))).toEqual([['b'], ['a']]);
});
