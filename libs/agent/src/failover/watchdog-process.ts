/**
 * The watchdog's process. It reads one order per line, and runs the emergency stop when a deadline passes, or when the agent ends while it is armed. It
 * imports only Node.js modules, so that it starts quickly and stays small.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Tool } from './tools/run-tool.js';

export interface WatchdogOrder {
  /** The deadline, on the machine's monotonic clock. An order without a deadline disarms the watchdog. */
  readonly deadlineMs?: number;
  /** Replaces the emergency stop. Its `env` is the whole environment. */
  readonly tool?: Tool;
  /**
   * With this file, the deadline stays in force after the agent has ended. The next agent disarms the watchdog by deleting or replacing the
   * file.
   */
  readonly whileFile?: { readonly path: string; readonly text: string };
}

const STOP_MS_MAX = 60_000;
const BUSY_RETRY_MS = 100;
const RELIEF_POLL_MS = 200;

let tool: Tool | undefined;
let whileFile: WatchdogOrder['whileFile'];
/** The timer exists exactly while the watchdog is armed. */
let timer: NodeJS.Timeout | undefined;

function disarm(): void {
  clearTimeout(timer);
  timer = undefined;
}

function arm(delayMs: number): void {
  disarm();
  // After a stall of its own, the watchdog first reads the renewals that are waiting.
  const own = setTimeout(() => setImmediate(() => timer === own && stopPrimary()), Math.max(0, delayMs));
  timer = own;
}

/** Whether the next agent has deleted or replaced the file. Any other error in reading the file proves nothing. */
function isRelieved(): boolean {
  try {
    return whileFile !== undefined && readFileSync(whileFile.path, 'utf8') !== whileFile.text;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

function onAgentEnd(): void {
  if (timer === undefined) return;
  if (whileFile === undefined) stopPrimary();
  else setInterval(() => isRelieved() && disarm(), RELIEF_POLL_MS).unref();
}

function stopPrimary(): void {
  disarm();
  if (tool === undefined || isRelieved()) return;
  const { args, busyText, cwd, env, gid, program, uid } = tool;
  // Only a command with `busyText` gets a pipe, because a daemon that another command starts would keep the pipe open.
  const stdio = ['ignore', 'ignore', busyText === undefined ? 'ignore' : 'pipe'] as const;
  const { status, stderr } = spawnSync(program, args, { cwd, env, gid, uid, stdio: [...stdio], timeout: STOP_MS_MAX });
  // Other failures are final, because a later attempt could stop the server of the next agent.
  if (status !== 0 && busyText !== undefined && String(stderr).includes(busyText)) arm(BUSY_RETRY_MS);
  else report(status === 0 ? 'stopped the primary' : 'ran the emergency stop without success');
}

function report(outcome: string): void {
  try {
    writeSync(2, `corral watchdog: the lease was not renewed; ${outcome}\n`);
  } catch {
    // The reader of the agent's log has ended.
  }
}

function obey(line: string): void {
  let order: WatchdogOrder;
  try {
    order = JSON.parse(line) as WatchdogOrder;
  } catch {
    // The agent was killed in the middle of a line. The previous order stands.
    return;
  }
  tool = order.tool ?? tool;
  whileFile = order.whileFile;
  if (order.deadlineMs === undefined) disarm();
  else arm(order.deadlineMs - Number(process.hrtime.bigint() / 1_000_000n));
}

// The watchdog ignores these signals, because a service manager sends them to every process of the agent's unit.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
createInterface({ input: process.stdin }).on('line', obey).on('close', onAgentEnd);
