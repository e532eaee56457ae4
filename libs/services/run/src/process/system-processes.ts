import { inspectProcess } from './inspect-process.js';
import { countArrivals, openConnections } from './open-connections.js';
import type { Processes } from './processes.js';
import { reapOrphans } from './reap-orphans.js';
import { runToEnd } from './run-to-end.js';
import { isForegroundJob, onSignals } from './signals.js';
import { SupervisedProcess } from './supervised-process.js';

export const systemProcesses: Processes = {
  start: (command, options) => {
    countArrivals();
    return new SupervisedProcess(command, options);
  },
  runToEnd,
  inspect: inspectProcess,
  connections: openConnections,
  onSignals,
  isForegroundJob,
  reapOrphans,
};
