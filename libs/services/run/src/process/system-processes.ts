import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { inspectProcess } from './inspect-process.js';
import { countArrivals, openConnections } from './open-connections.js';
import type { Processes } from './processes.js';
import { runToEnd } from './run-to-end.js';
import { isForegroundJob, onSignals } from './signals.js';
import { SupervisedProcess } from './supervised-process.js';

const P_ALL = 0;
const P_PID = 1;
const WNOHANG = 1;
const WEXITED = 4;
const WNOWAIT = 0x1000000;
const SIGINFO_BYTES = 128;
const RETRY_MS = 20;

/**
 * PID 1 inherits every orphan, and must wait for it or it stays a zombie. Node.js waits only for its own children, so this calls
 * the C library through koffi. Call it before the first spawn. Resolves with `false` if that is necessary and koffi is missing.
 */
async function reapOrphans(): Promise<boolean> {
  if (process.pid !== 1 || process.platform !== 'linux') return true;
  const koffi = (await import('koffi').catch(() => undefined))?.default;
  if (koffi === undefined) return false;
  const waitid = koffi.load(null).func('int waitid(int, unsigned int, void *, int)');
  const pidOffset = koffi.sizeof('void *') === 8 ? 16 : 12;
  const own = new Set<ChildProcess>();
  subscribe('child_process', (message) => {
    const child = (message as { readonly process: ChildProcess }).process;
    own.add(child);
    child.once('exit', () => own.delete(child)).once('close', () => own.delete(child));
  });
  const reap = (): void => {
    for (;;) {
      const info = Buffer.alloc(SIGINFO_BYTES);
      waitid(P_ALL, 0, info, WEXITED | WNOHANG | WNOWAIT);
      const pid = new Int32Array(info.buffer, info.byteOffset + pidOffset, 1)[0]!;
      if (pid === 0) return;
      // Node.js must get the exit status of its own child. Orphans behind it are found afterwards.
      if ([...own].some((child) => child.pid === pid)) return void setTimeout(reap, RETRY_MS).unref();
      waitid(P_PID, pid, info, WEXITED | WNOHANG);
    }
  };
  process.on('SIGCHLD', reap);
  return true;
}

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
