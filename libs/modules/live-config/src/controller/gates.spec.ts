import { describe, expect, it } from '@jest/globals';
import { startRollout } from '../records/rollout-state.js';
import { type CheckedInstance, createGates, type GateSources, prometheusReading, registryReading } from './gates.js';

const one = (id: string, health: CheckedInstance['health'], check: unknown = {}): CheckedInstance => ({
  id,
  health,
  check,
});

describe("a service's checks as a gate", () => {
  it.each<[string, CheckedInstance[], string[], string]>([
    ['all pass', [one('a', 'passing'), one('b', 'passing')], [], 'pass'],
    ['one fails', [one('a', 'passing'), one('b', 'failing')], [], 'fail'],
    ['one has not answered', [one('a', 'passing'), one('b', 'unknown')], [], 'unknown'],
    ['one has no check', [one('a', 'passing'), { id: 'b', health: 'unknown' }], [], 'pass'],
    [
      'one says that it is down',
      [one('a', 'passing'), { id: 'b', health: 'unknown', status: 'DOWN', ownStatus: 'DOWN' }],
      [],
      'unknown',
    ],
    ['an operator has disabled one', [one('a', 'passing'), { id: 'b', health: 'unknown', status: 'DOWN' }], [], 'pass'],
    ['there is none', [], [], 'unknown'],
    ['one fails that does not run the release', [one('a', 'passing'), one('b', 'failing')], ['a'], 'pass'],
    ['the one that runs the release fails', [one('a', 'passing'), one('b', 'failing')], ['b'], 'fail'],
    ['all fail, on both releases', [one('a', 'failing'), one('b', 'failing')], ['b'], 'unknown'],
  ])('%s', (_title, instances, onRelease, verdict) => {
    expect(registryReading(instances, new Set(onRelease)).result).toBe(verdict);
  });
});

describe('the gate that every platform has', () => {
  it.each([
    ['fails when an instance rejects the release', ['95 > 50'], 1, { failure: 'pricing-1 rejected it (95 > 50)' }],
    ['waits for instances that have not answered', [], 1, 'unknown'],
    ['passes when all have applied it', [], 0, 'pass'],
  ])('%s', async (_title, errors, laggingCount, verdict) => {
    const report = { failed: errors.map((error) => ({ instanceId: 'pricing-1', error })), laggingCount };
    const store = { acknowledgement: () => Promise.resolve(report) } as unknown as GateSources['store'];
    const { applied } = createGates(new Map(), { store, instances: () => Promise.resolve([]) });
    const stage = { select: { percent: 10 }, soakMs: 0 };
    const question = {
      scope: { namespace: 'shop', application: 'pricing' },
      state: startRollout(2, 1, [stage], 0),
      stage,
    };
    expect(await applied!(question, new AbortController().signal)).toEqual(verdict);
  });
});

describe('a metric as a gate', () => {
  const vector = (...values: string[]): unknown => ({
    status: 'success',
    data: { resultType: 'vector', result: values.map((value) => ({ metric: {}, value: [1, value] })) },
  });

  it.each<[string, unknown, { min?: number; max?: number }, string]>([
    ['within', vector('0.5'), { max: 1 }, 'pass'],
    ['above', vector('1.5'), { max: 1 }, 'fail'],
    ['below', vector('1.5'), { min: 2 }, 'fail'],
    ['one of several above', vector('0.5', '2'), { max: 1 }, 'fail'],
    ['no number', vector('NaN'), { max: 1 }, 'unknown'],
    ['infinite', vector('+Inf'), { max: 1 }, 'fail'],
    ['infinite below', vector('-Inf'), { min: 0 }, 'fail'],
    ['infinite without a bound on that side', vector('+Inf'), { min: 0 }, 'pass'],
    ['above, beside no number', vector('NaN', '2'), { max: 1 }, 'fail'],
    ['within, beside no number', vector('NaN', '0'), { max: 1 }, 'unknown'],
    ['no series', vector(), { max: 1 }, 'unknown'],
    ['a scalar', { data: { resultType: 'scalar', result: [1, '3'] } }, { min: 3 }, 'pass'],
    ['an error', { status: 'error' }, { max: 1 }, 'unknown'],
    ['not even an answer', undefined, { max: 1 }, 'unknown'],
  ])('%s', (_title, answer, bounds, verdict) => {
    expect(prometheusReading(answer, bounds).result).toBe(verdict);
  });

  it('shows the value that is out of bounds', () => {
    expect(prometheusReading(vector('0.5', '2'), { max: 1 }).seen).toBe('2 is above the maximum 1');
  });
});
