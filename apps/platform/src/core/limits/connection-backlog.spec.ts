import { setImmediate as turn } from 'node:timers/promises';
import { HostClock } from '@corral/client/internal';
import { expect, it } from '@jest/globals';
import { ConnectionBacklog } from './connection-backlog.js';

it('ends the wave of a start with the first turn that accepts no connection', async () => {
  const backlog = new ConnectionBacklog(HostClock.system, { delaysClients: true });
  backlog.accepted();
  await turn();
  expect(backlog.isStartupWave).toBe(true);
  await turn();
  expect(backlog.isStartupWave).toBe(false);
});

it('ends the wave of a start when clients have had their time, although connections keep coming', () => {
  const load = { delaysClients: true };
  const backlog = new ConnectionBacklog(HostClock.system, load);
  backlog.accepted();
  expect(backlog.isStartupWave).toBe(true);
  load.delaysClients = false;
  backlog.accepted();
  expect(backlog.isStartupWave).toBe(false);
});
