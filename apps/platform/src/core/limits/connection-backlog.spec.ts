import { HostClock } from '@corral/timing';
import { afterEach, expect, it, jest } from '@jest/globals';
import { setImmediate as turn } from 'node:timers/promises';
import { ConnectionBacklog } from './connection-backlog.js';

afterEach(() => void jest.restoreAllMocks());

it.each([
  ['expects no late renewal after bursts that are accepted quickly', 1, false],
  ['expects late renewals for ten seconds after connections had to wait', 50, true],
])('%s', async (_title, turnMs, isExpected) => {
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const backlog = new ConnectionBacklog(HostClock.system, { delaysClients: false });
  for (let burst = 0; burst < 3; burst += 1) {
    for (let count = 0; count < 40; count += 1) {
      backlog.accepted();
      nowMs += turnMs;
      await turn();
    }
    expect(backlog.hasDelayedRenewals).toBe(true);
    await turn();
    nowMs += 5000;
    expect(backlog.hasDelayedRenewals).toBe(isExpected);
    expect(backlog.hasDelayedConnections).toBe(true);
  }
  nowMs += 5000;
  expect(backlog.hasDelayedRenewals).toBe(false);
});
