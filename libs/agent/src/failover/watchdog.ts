import type { Logger } from '@corral/primitives';
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { environmentOf, type Tool } from './tools/run-tool.js';

/**
 * The watchdog's program. Its first line of input is the tool; each further one is a deadline on the machine's monotonic clock, or 0 to disarm. It runs
 * the tool when a deadline passes, or when the agent ends while it is armed.
 */
const PROGRAM = `
  let tool, timer;
  const fire = () => {
    timer = undefined;
    const { program, args, ...options } = tool;
    const { status } = require('node:child_process').spawnSync(program, args, { ...options, stdio: 'ignore', timeout: 60000 });
    const outcome = status === 0 ? 'stopped the primary' : 'ran the emergency stop without success';
    try { require('node:fs').writeSync(2, 'corral watchdog: the lease was not renewed; ' + outcome + '\\n'); } catch {}
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
  require('node:readline').createInterface({ input: process.stdin })
    .on('line', (line) => {
      if (tool === undefined) return void (tool = JSON.parse(line));
      clearTimeout(timer);
      const remainingMs = Number(line) - Number(process.hrtime.bigint() / 1000000n);
      // After a stall of its own, it first reads the renewals that are waiting.
      const own = (timer = line === '0' ? undefined : setTimeout(() => setImmediate(() => timer === own && fire()), remainingMs));
    })
    .on('close', () => {
      if (timer !== undefined) fire();
      process.exit();
    });
`;

/** Stops the primary when its agent is killed or frozen, so it runs outside the agent's process. */
export interface Watchdog {
  /** Runs the emergency stop after this time, unless it is called again. */
  arm(remainingMs: number): void;
  disarm(): void;
  /** Runs the emergency stop if it is still armed. */
  close(): void;
}

/** A watchdog in a process of its own. */
export class ProcessWatchdog implements Watchdog {
  readonly #tool: Tool;
  readonly #logger: Logger;
  #child: ChildProcessByStdio<Writable, null, null> | undefined;

  constructor(tool: Tool, logger: Logger) {
    this.#tool = tool;
    this.#logger = logger;
    this.#send(0);
  }

  arm(remainingMs: number): void {
    this.#send(Number(process.hrtime.bigint() / 1_000_000n) + Math.floor(remainingMs));
  }

  disarm(): void {
    this.#send(0);
  }

  close(): void {
    this.#child?.stdin.end();
    this.#child = undefined;
  }

  #send(deadlineMs: number): void {
    (this.#child ??= this.#start()).stdin.write(`${deadlineMs}\n`);
  }

  #start(): ChildProcessByStdio<Writable, null, null> {
    // In a session of its own, so that a signal to the agent's process group does not reach it.
    const child = spawn(process.execPath, ['-e', PROGRAM], {
      detached: true,
      env: {},
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    const lost = (): void => {
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#logger('warn', 'the watchdog has ended; the next renewal starts another', {});
    };
    child.on('error', lost).on('exit', lost).unref();
    child.stdin.on('error', lost).write(`${JSON.stringify({ ...this.#tool, env: environmentOf(this.#tool) })}\n`);
    return child;
  }
}
