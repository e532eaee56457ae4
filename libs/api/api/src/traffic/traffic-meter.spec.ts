import { expect, it } from '@jest/globals';
import { TRAFFIC_FAILED, TrafficMeter } from './traffic-meter.js';

it('counts a request that has hung once, by its result', () => {
  const meter = new TrafficMeter(() => 0);
  meter.read();
  meter.countRequest('served', 1, 'GET /search', Infinity);
  meter.countRequest(true, 1, 'GET /search', 30_000);
  const { counts } = meter.read().routes[0]!;
  expect([counts[TRAFFIC_FAILED], counts.reduce((a, b) => a + b)]).toEqual([1, 1]);
});
