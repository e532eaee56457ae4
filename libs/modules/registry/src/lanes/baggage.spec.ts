import { expect, it } from '@jest/globals';
import { baggageWithLane, laneInBaggage } from './baggage.js';

it.each([
  ['corral-lane=pr-42', 'pr-42'],
  ['user=ann, corral-lane = pr-42 ;ttl=1,x=y', 'pr-42'],
  [['user=ann', 'corral-lane=pr-42'], 'pr-42'],
  ['corral-lane=pr%2D42', 'pr-42'],
  ['corral-lane=pr-42%3Bttl%3D1', 'pr-42'],
  ['corral-lane=100%', undefined],
  ['my-corral-lane=pr-42', undefined],
  ['note=corral-lane=pr-42', undefined],
  ['corral-lane', undefined],
  ['corral-lane=', undefined],
  ['corral-lane=a:b', undefined],
  [`corral-lane=${'a'.repeat(63)}`, 'a'.repeat(63)],
  [`corral-lane=${'a'.repeat(64)}`, undefined],
  [7, undefined],
])('reads %j as the lane %s', (header, lane) => {
  expect(laneInBaggage(header)).toBe(lane);
});

it.each([
  [undefined, 'corral-lane=pr-42'],
  ['user=ann%20b;p=1, x = y', 'user=ann%20b;p=1, x = y,corral-lane=pr-42'],
  ['corral-lane=pr-1,user=ann', 'user=ann,corral-lane=pr-42'],
  ['corral-lane=pr-42 , user=ann', 'corral-lane=pr-42 , user=ann'],
])('names the lane in %j, and keeps the other members', (header, expected) => {
  expect(baggageWithLane(header, 'pr-42')).toBe(expected);
});
