import { readIfExists } from '@corral/run';
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { signalProcess } from './run-tool.js';

const POLL_MS = 10;

/** Whether the process runs and, where `/proc` tells, has a matching name. A zombie does not run. */
export function isRunning(pid: number, name: RegExp): boolean {
  if (!(pid > 0)) return false;
  try {
    if (!existsSync('/proc/self/stat')) return process.kill(pid, 0);
    const [, command = '', state] = /\((.*)\) (\S)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? [];
    return state !== 'Z' && name.test(command);
  } catch {
    return false;
  }
}

/** Kills a process and its children, even if they are frozen. */
export function killWithChildren(pid: number): void {
  const children = readIfExists(`/proc/${pid}/task/${pid}/children`)?.match(/\d+/g) ?? [];
  for (const each of [pid, ...children.map(Number)]) signalProcess(each, 'SIGKILL');
}

/** Resolves with whether the condition held within `timeoutMs`. @throws the signal's reason, what `holds` throws */
export async function waitFor(
  holds: () => Promise<boolean> | boolean,
  signal: AbortSignal,
  timeoutMs = Infinity,
): Promise<boolean> {
  const startMs = performance.now();
  while (!(await holds())) {
    const elapsedMs = performance.now() - startMs;
    if (elapsedMs >= timeoutMs) return false;
    await delay(Math.min(POLL_MS + elapsedMs / 20, 250));
    signal.throwIfAborted();
  }
  return true;
}

/** A value that changes whenever the process runs. It is absent if the process has ended, or `/proc` does not tell. */
export function activityOf(pid: number): string | undefined {
  const switches = readIfExists(`/proc/${pid}/status`)?.match(/(?<=ctxt_switches:\s+)\d+/g);
  // A process that has a core to itself is never switched out, but uses processor time.
  const times = readIfExists(`/proc/${pid}/stat`)?.replace(/.*\) /s, '').split(' ').slice(11, 13);
  return switches && times ? [...switches, ...times].join() : undefined;
}
