import { sendFourLetterWord } from '@corral/net';
import { networkProbes } from '@corral/registry/internal';
import { HostClock } from '@corral/timing';
import { Worker } from 'node:worker_threads';
import { collectDefaultMetrics } from 'prom-client';
import type { Host } from './host.js';

/** The default of 10 ms would wake an idle process a hundred times a second. */
const EVENT_LOOP_SAMPLE_MS = 100;

/** The machine that this process runs on. */
export const SYSTEM_HOST: Host = {
  clock: HostClock.system,
  probes: networkProbes,
  askMember: sendFourLetterWord,
  fetch: (url, init) => fetch(url, init),
  collectMetrics: (register) => collectDefaultMetrics({ register, eventLoopMonitoringPrecision: EVENT_LOOP_SAMPLE_MS }),
  startThread: (file, options) => new Worker(file, options),
};
