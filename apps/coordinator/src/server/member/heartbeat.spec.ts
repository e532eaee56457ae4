import { expect, it } from '@jest/globals';
import { CoordinatorSettings } from '../../configuration/coordinator-settings.js';
import { heartbeatOf } from './ensemble-parts.js';

it.each([
  [{}, { intervalMs: 100, timeoutMs: 1000, learnerTimeoutMs: 3000 }],
  [{ syncLimitTicks: 20 }, { intervalMs: 100, timeoutMs: 4000, learnerTimeoutMs: 12_000 }],
  [
    { tickMs: 100, syncLimitTicks: 20 },
    { intervalMs: 50, timeoutMs: 1000, learnerTimeoutMs: 2000 },
  ],
  [{ tickMs: 100 }, undefined],
  [{ heartbeatMs: 0 }, undefined],
  [{ heartbeatMs: 50 }, { intervalMs: 50, timeoutMs: 400 }],
])('chooses the heartbeat for %j', (settings, heartbeat) => {
  expect(heartbeatOf({ ...new CoordinatorSettings(), ...settings })).toEqual(heartbeat);
});
