/**
 * The watchdog's process. It reads one order per line, and runs the emergency stop when the primary's lease ends. It imports only Node.js
 * modules, so that it starts quickly and stays small.
 */
import { execFile, spawnSync } from 'node:child_process';
import { readFileSync, writeSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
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
  /**
   * The watchdog writes this file when the agent dies, and then treats it as `whileFile`. The file proves that death to the next agent.
   * Without either file, no agent could adopt the primary, so it is stopped at once.
   */
  readonly crashFile?: WatchdogOrder['whileFile'];
  /** Replaces the program that prints a line for each synchronous standby, which changes with each reply. */
  readonly replyProbe?: Tool;
  /** While the agent is silent, fresh replies of this many standbys renew the lease, as they would through the agent. */
  readonly replies?: { readonly count: number; readonly renewalMs: number };
}

const STOP_MS_MAX = 60_000;
const BUSY_RETRY_MS = 100;
const RELIEF_POLL_MS = 200;
const PROBE_INTERVAL_MS = 400;
/** An agent that has sent no order for this part of a renewal is dead or frozen. */
const SILENT_SHARE = 0.25;

const nowMs = (): number => Number(process.hrtime.bigint() / 1_000_000n);

let tool: Tool | undefined;
let replyProbe: Tool | undefined;
let lastOrder: WatchdogOrder = {};
let probeTimer: NodeJS.Timeout | undefined;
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
  const { crashFile } = lastOrder;
  if (timer === undefined) return;
  if ((whileFile ?? crashFile) === undefined) return stopPrimary();
  setInterval(() => isRelieved() && disarm(), RELIEF_POLL_MS).unref();
  if (whileFile !== undefined || crashFile === undefined) return;
  // The write is asynchronous, so that a hung disk cannot delay the stop. It is exclusive, because the directory may be another user's.
  writeFile(crashFile.path, crashFile.text, { flag: 'wx', mode: 0o600 }).then(
    () => (whileFile = crashFile),
    () => undefined,
  );
}

/** Renews the lease for as long as this order is the last. A line that `known` lacks is a reply that arrived after `known` was asked for. */
function probeReplies(order: WatchdogOrder, known?: { readonly lines: string[]; readonly askedAtMs: number }): void {
  const { deadlineMs = 0, replies } = order;
  if (replyProbe === undefined || replies === undefined) return;
  const { args, cwd, env, gid, program, uid } = replyProbe;
  const askedAtMs = nowMs();
  execFile(program, args, { cwd, env, gid, uid, timeout: Math.ceil(replies.renewalMs) }, (error, output) => {
    if (order !== lastOrder || timer === undefined) return;
    const lines = output.split('\n').filter((line) => line !== '');
    const hasLeft = error === null && lines.length < replies.count;
    const isFresh = error === null && lines.filter((line) => !known?.lines.includes(line)).length >= replies.count;
    if (hasLeft) arm(deadlineMs - nowMs());
    else if (isFresh && known !== undefined) arm(Math.max(deadlineMs, known.askedAtMs + replies.renewalMs) - nowMs());
    probeTimer = setTimeout(probeReplies, PROBE_INTERVAL_MS, order, isFresh ? { lines, askedAtMs } : known).unref();
  });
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
  replyProbe = order.replyProbe ?? replyProbe;
  whileFile = order.whileFile;
  lastOrder = order;
  clearTimeout(probeTimer);
  if (order.replies !== undefined)
    probeTimer = setTimeout(() => probeReplies(order), SILENT_SHARE * order.replies.renewalMs).unref();
  if (order.deadlineMs === undefined) disarm();
  else arm(order.deadlineMs - nowMs());
}

// The watchdog ignores these signals, because a service manager sends them to every process of the agent's unit.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
createInterface({ input: process.stdin }).on('line', obey).on('close', onAgentEnd);
