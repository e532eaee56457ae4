import type { Logger } from '@corral/primitives';
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { AgentSetupError } from './setup-error.js';
import { writeDurably } from './tools/files.js';
import { environmentOf, type Tool } from './tools/run-tool.js';
import type { WatchdogOrder } from './watchdog-process.js';

/** The path leads to built code, even in programs that run from the sources. The bundler recognizes this form, and ships the file. */
const PROGRAM = fileURLToPath(new URL('../../dist/failover/watchdog-process.js', import.meta.url));

/** Stops the primary when its agent is killed or frozen, so it runs outside the agent's process. */
export interface Watchdog {
  /** Runs the emergency stop after this time, unless `arm` is called again. */
  arm(remainingMs: number): void;
  disarm(): void;
  /** Ends the watchdog, which first runs the emergency stop if it is still armed. */
  close(): void;
  /**
   * Keeps the watchdog armed for this time after `close`, so that the next agent can take over. Without this method and `relieve`, a
   * restart of the agent stops a primary.
   */
  outlive?(remainingMs: number): void;
  /** Disarms the watchdog that has outlived the previous agent, if there is one. */
  relieve?(): void;
}

/** A watchdog in a process of its own. */
export class ProcessWatchdog implements Watchdog {
  readonly #emergencyStop: () => Tool;
  readonly #logger: Logger;
  readonly #file: string | undefined;
  #child: ChildProcessByStdio<Writable, null, null> | undefined;
  /** The emergency stop that `#child` has, as JSON. */
  #sentTool: string | undefined;

  /** `emergencyStop` is asked at each renewal, because its password can change. `outlive` requires the `file`. @throws AgentSetupError */
  constructor(emergencyStop: () => Tool, logger: Logger, file?: string) {
    if (!existsSync(PROGRAM)) throw new AgentSetupError(`the watchdog ${PROGRAM} is missing; install Corral again`);
    this.#emergencyStop = emergencyStop;
    this.#logger = logger;
    this.#file = file;
    this.disarm();
  }

  arm(remainingMs: number): void {
    this.#arm(remainingMs);
  }

  outlive(remainingMs: number): void {
    if (this.#file === undefined) throw new Error('its driver names no file for the watchdog');
    const text = randomUUID();
    writeDurably(this.#file, text);
    this.#arm(remainingMs, { path: this.#file, text });
  }

  relieve(): void {
    if (this.#file !== undefined && existsSync(this.#file)) rmSync(this.#file, { force: true });
  }

  #arm(remainingMs: number, whileFile?: WatchdogOrder['whileFile']): void {
    const deadlineMs = Number(process.hrtime.bigint() / 1_000_000n) + Math.floor(remainingMs);
    this.#child ??= this.#start();
    const tool = this.#emergencyStop();
    const text = JSON.stringify(tool);
    const env = text === this.#sentTool ? undefined : (environmentOf(tool) as Tool['env']);
    this.#sentTool = text;
    this.#send({ deadlineMs, whileFile, tool: env && { ...tool, env } });
  }

  disarm(): void {
    this.#send({});
  }

  close(): void {
    this.#child?.stdin.end();
    this.#child = undefined;
  }

  #send(order: WatchdogOrder): void {
    (this.#child ??= this.#start()).stdin.write(`${JSON.stringify(order)}\n`);
  }

  #start(): ChildProcessByStdio<Writable, null, null> {
    // The watchdog runs in a session of its own, so that a signal to the agent's process group does not reach it.
    const child = spawn(process.execPath, [PROGRAM], { detached: true, env: {}, stdio: ['pipe', 'ignore', 'inherit'] });
    const lost = (): void => {
      if (this.#child !== child) return;
      this.#child = undefined;
      this.#logger('warn', 'the watchdog has ended; the next renewal starts another', {});
    };
    child.on('error', lost).on('exit', lost).unref();
    child.stdin.on('error', lost);
    this.#sentTool = undefined;
    return child;
  }
}
