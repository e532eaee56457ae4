import { expect, it } from '@jest/globals';
import { Silence } from './election-link.js';

it('gives a connection up when repeated votes get no answer', () => {
  const silence = new Silence();
  expect([0, 2000, 4000, 6000, 8000].map((atMs) => silence.asked(atMs))).toEqual([false, false, false, false, true]);
});

it('counts anew after an answer, and in a later election', () => {
  const silence = new Silence();
  for (const atMs of [0, 2000, 4000, 6000]) silence.asked(atMs);
  silence.heard();
  expect([silence.asked(8000), silence.asked(60_000)]).toEqual([false, false]);
});
