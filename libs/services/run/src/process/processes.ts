import type { InstanceActivity } from '@corral/registry';
import type { ProcessState } from './inspect-process.js';
import type { RunToEndOptions } from './run-to-end.js';
import type { ProcessOptions, SupervisedProcess } from './supervised-process.js';

export type StartedProcess = Pick<
  SupervisedProcess,
  | 'exit'
  | 'exited'
  | 'isAnyAlive'
  | 'noteProcesses'
  | 'observeProcesses'
  | 'output'
  | 'pid'
  | 'signal'
  | 'signalAll'
  | 'stop'
  | 'survivors'
>;

/** The processes and signals of a host: the operating system's, or a simulator's. */
export interface Processes {
  start(command: readonly string[], options: ProcessOptions): StartedProcess;
  /** Runs a short command, and resolves with the end of its output. @throws an error with that output, unless the command exits with 0 */
  runToEnd(command: readonly string[], options: RunToEndOptions): Promise<string>;
  /** Returns the state of a process, or `undefined` if the process is not visible. */
  inspect(pid: number, signal: NodeJS.Signals, workerFile?: string): ProcessState | undefined;
  /**
   * Returns the connections that the started processes have accepted at these ports. If the method is missing or returns `undefined`,
   * drains wait a fixed time.
   */
  connections?(ports: readonly number[]): InstanceActivity | undefined;
  /** Handles signals to this process until the returned function is called. */
  onSignals(signals: readonly NodeJS.Signals[], handle: (signal: NodeJS.Signals) => void): () => void;
  /** Whether this process runs in the foreground of a terminal. */
  isForegroundJob(): boolean;
  /** As PID 1, starts to reap orphans. Resolves with false if that is needed and impossible. */
  reapOrphans(): Promise<boolean>;
}
