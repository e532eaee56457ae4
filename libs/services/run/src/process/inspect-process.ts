import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { liveProcesses } from './process-table.js';
import { unlessUnreadable } from './unless-unreadable.js';

export interface ProcessState {
  readonly children: readonly number[];
  /** Whether the process's handler would get the signal now. The value is true if the system does not tell. */
  readonly isReceptive: boolean;
}

/**
 * Returns the state of a process, or `undefined` if there is no such process or the system does not list processes. With `workerFile`, only
 * workers count as children. A child is no worker if it is known to have no open file with that text in its name, or if it handles the
 * signal itself, as a second master does. If no child is a worker, all children count.
 */
export function inspectProcess(pid: number, signal: NodeJS.Signals, workerFile?: string): ProcessState | undefined {
  // The status is read before the children, so that a receptive process has already started all the children of its last signal.
  const status = statusOf(pid);
  const table = liveProcesses();
  if (table?.some((entry) => entry.pid === pid) !== true) return undefined;
  const children = table.flatMap((entry) => (entry.parent === pid ? entry.pid : []));
  const workers =
    workerFile === undefined
      ? []
      : children.filter((child) => mayHaveOpen(child, workerFile) && !handles(child, signal));
  return {
    children: workers.length > 0 ? workers : children,
    isReceptive: status === undefined || isReceptive(status, constants.signals[signal]),
  };
}

/** Reads the signal masks in the text of `/proc/PID/status`. Some sandboxes omit them. */
export function isReceptive(status: string, signalNumber: number): boolean {
  const isIn = (mask: string): boolean | undefined => {
    const [, hex] = new RegExp(`^${mask}:\\s*([\\da-f]+)$`, 'm').exec(status) ?? [];
    return hex === undefined ? undefined : ((BigInt(`0x${hex}`) >> BigInt(signalNumber - 1)) & 1n) === 1n;
  };
  return isIn('SigCgt') !== false && !['SigBlk', 'SigPnd', 'ShdPnd'].some(isIn);
}

function handles(pid: number, signal: NodeJS.Signals): boolean {
  const [, hex = '0'] = /^SigCgt:\s*([\da-f]+)$/m.exec(statusOf(pid) ?? '') ?? [];
  return ((BigInt(`0x${hex}`) >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
}

function mayHaveOpen(pid: number, name: string): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`).includes(name));
  } catch {
    return true;
  }
}

function statusOf(pid: number): string | undefined {
  return unlessUnreadable(() => readFileSync(`/proc/${pid}/status`, 'utf8'));
}
