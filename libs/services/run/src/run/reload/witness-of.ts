import { withLimit } from '@corral/timing';
import { readFileSync } from 'node:fs';
import type { ProcessState } from '../../process/inspect-process.js';
import { RELOAD_SIGNALS } from '../known-programs.js';
import type { Confirm, RunHost } from '../options.js';
import { newWorkers } from './new-workers.js';
import { postgresWitness } from './postgres.js';
import { prometheusWitness } from './prometheus.js';
import { INQUIRY_MS_MAX, LOADED, type Witness } from './witness.js';

/** `ownPid` is that of the supervised process, if there is one. */
export function witnessOf(confirm: Confirm, host: RunHost, ownPid: () => number | undefined): Witness {
  const get = (url: string, signal: AbortSignal): Promise<string> =>
    withLimit(host.clock, INQUIRY_MS_MAX, [signal], (limit) => host.httpGet(url, limit));
  switch (confirm.kind) {
    case 'command':
      return async () => async (checksum, signal) => {
        const env = { ...process.env, CORRAL_CHECKSUM: checksum };
        await host.processes.runToEnd(confirm.command, { env, timeoutMs: INQUIRY_MS_MAX, signal });
        return LOADED;
      };
    case 'http':
      return async () => async (checksum, signal) =>
        (await get(confirm.url, signal)).includes(checksum)
          ? LOADED
          : { kind: 'absent', reason: 'the answer does not contain the checksum of the files' };
    case 'postgres':
      return postgresWitness(host.processes, confirm.connection);
    case 'prometheus':
      return prometheusWitness((signal) => get(`${confirm.url.replace(/\/$/, '')}/metrics`, signal));
    case 'gunicorn':
    case 'haproxy':
    case 'nginx': {
      const { kind, pidFile } = confirm;
      // Each worker of gunicorn has a heartbeat file. Other children of the master, such as helpers, outlive a reload.
      const workerFile = kind === 'gunicorn' ? '/wgunicorn-' : undefined;
      const inspect = (): ProcessState => {
        const pid = pidFile === undefined ? ownPid() : Number.parseInt(readFileSync(pidFile, 'utf8'), 10);
        const state = pid === undefined ? undefined : host.processes.inspect(pid, RELOAD_SIGNALS[kind], workerFile);
        if (state === undefined) throw new Error(`the process of ${pidFile ?? kind} is not visible`);
        return state;
      };
      return newWorkers(inspect, { replacesAll: kind === 'gunicorn' });
    }
  }
}
