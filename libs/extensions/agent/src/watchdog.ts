import type { LeaseTerms } from '@corral/failover';
import type { Logger } from '@corral/primitives';
import { AgentSetupError, readIfExists, writeDurably } from '@corral/run';
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { Driver } from './driver.js';
import { environmentOf, type Tool } from './tools/run-tool.js';
import type { WatchdogOrder } from './watchdog-process.js';

/** The path leads to built code, even in programs that run from the sources. The bundler recognizes this form, and ships the file. */
const PROGRAM = fileURLToPath(new URL('../dist/watchdog-process.js', import.meta.url));

/** Stops the primary when its lease ends although its agent is dead or frozen, so it runs outside the agent's process. */
export interface Watchdog {
  /** Runs the emergency stop after this time, unless `arm` is called again. A watchdog that ignores the terms only stops more often. */
  arm(remainingMs: number, terms?: LeaseTerms): void;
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
  /** Returns the last `crashNote` that the previous agent's watchdog was given, if that agent has died. */
  readCrashNote?(): string | undefined;
}

/** A watchdog in a process of its own. */
export class ProcessWatchdog implements Watchdog {
  readonly #driver: Driver;
  readonly #logger: Logger;
  readonly #file: string | undefined;
  #child: ChildProcessByStdio<Writable, null, null> | undefined;
  /** The tools that `#child` has, as JSON. */
  #sentTool: string | undefined;
  #lastOrder: WatchdogOrder = {};

  /** The driver is asked for its tools at each renewal, because their password can change. @throws AgentSetupError */
  constructor(driver: Driver, logger: Logger) {
    if (!existsSync(PROGRAM)) throw new AgentSetupError(`the watchdog ${PROGRAM} is missing; install Corral again`);
    this.#driver = driver;
    this.#logger = logger;
    this.#file = driver.watchdogFile;
    this.disarm();
  }

  arm(remainingMs: number, { crashNote: text, replies }: LeaseTerms = {}): void {
    const path = this.#driver.adopt && this.#file;
    this.#arm(remainingMs, {
      replies,
      crashFile: path === undefined || text === undefined ? undefined : { path, text },
    });
  }

  readCrashNote(): string | undefined {
    return this.#file && readIfExists(this.#file);
  }

  outlive(remainingMs: number): void {
    if (this.#file === undefined) throw new Error('its driver names no file for the watchdog');
    const text = randomUUID();
    writeDurably(this.#file, text);
    this.#arm(remainingMs, { replies: this.#lastOrder.replies, whileFile: { path: this.#file, text } });
  }

  relieve(): void {
    if (this.#file !== undefined && existsSync(this.#file)) rmSync(this.#file, { force: true });
  }

  #arm(remainingMs: number, order: WatchdogOrder): void {
    const deadlineMs = Number(process.hrtime.bigint() / 1_000_000n) + Math.floor(remainingMs);
    this.#child ??= this.#start();
    const tools = [this.#driver.emergencyStop, this.#driver.replyProbe];
    const text = JSON.stringify(tools);
    const [tool, replyProbe] =
      text === this.#sentTool ? [] : tools.map((each) => each && { ...each, env: environmentOf(each) as Tool['env'] });
    this.#sentTool = text;
    this.#send({ ...order, deadlineMs, tool, replyProbe });
  }

  disarm(): void {
    this.#send({});
  }

  close(): void {
    // An agent that ends by itself closes its session, so the rest of the lease would no longer exclude a successor.
    if (this.#child !== undefined && this.#lastOrder.crashFile !== undefined) this.#arm(0, {});
    this.#child?.stdin.end();
    this.#child = undefined;
  }

  #send(order: WatchdogOrder): void {
    this.#lastOrder = order;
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
