import { TestEnsemble } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import type { InstanceDrain } from '../instance/instance-drain.js';
import type { ServiceInstance } from '../instance/instance.js';
import { reportActivity } from './report-activity.js';

const OPEN = { activity: 'busy', detail: '1 open connection' };
const CALL = { activity: 'busy', detail: '1 call in flight' };

it.each([
  ['a platform', true, [{ ...OPEN, hasOnlyConnections: true }, CALL]],
  ['a platform of 0.7.0, which refuses the flag,', false, [OPEN, CALL]],
])('%s learns of an idle connection, and at once of a call on it', async (_name, knowsFlag, expected) => {
  const ensemble = new TestEnsemble();
  const stored: InstanceDrain[] = [];
  let calls = 0;
  reportActivity({
    registration: {
      instance: { status: 'DRAINING', drain: { activity: 'unknown' } } as ServiceInstance,
      onChange: () => () => undefined,
      update: async ({ drain }) => {
        if (!knowsFlag && 'hasOnlyConnections' in drain) throw new Error('drain.hasOnlyConnections is unknown');
        stored.push(drain);
      },
    },
    activity: () => ({ calls, connections: 1 }),
    timers: ensemble.timers,
    signal: new AbortController().signal,
  });
  await ensemble.pass(1000);
  calls = 1;
  await ensemble.pass(500);
  expect(stored).toEqual(expected);
});
