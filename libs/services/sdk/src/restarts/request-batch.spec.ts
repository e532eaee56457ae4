import { expect, it } from '@jest/globals';
import { RequestBatch } from './supervisor-link.js';

it('hands each request over once, with its route and class of duration, and keeps saying that it can count', () => {
  const batch = new RequestBatch();
  batch.count('served', 0, 'other requests', 0);
  for (const ms of [10, 20, 900]) batch.count('served', 1, 'GET /a', ms);
  const idle = ['served', 0, 'other requests', 0];
  expect(batch.take()).toEqual([idle, ['served', 2, 'GET /a', 10], ['served', 1, 'GET /a', 900]]);
  expect(batch.take()).toEqual([idle]);
});
