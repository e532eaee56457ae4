import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { killTool, spawnTool, type Tool, toolError } from './run-tool.js';

const END = 'corral-end-of-reply';

export interface Dialect {
  /** The command that prints this text on a line of its own. */
  readonly echo: (text: string) => string;
  /** Whether the output shows that the command was refused, in which case the reply may never end. */
  readonly isBroken?: (stdout: string, stderr: string) => boolean;
}

/** A database shell that stays open, because starting one for each health check costs more than the database's own work. */
export class ToolSession {
  readonly #tool: Tool;
  readonly #dialect: Dialect;
  #child: ChildProcessWithoutNullStreams | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(tool: Tool, dialect: Dialect) {
    this.#tool = tool;
    this.#dialect = dialect;
  }

  /** Resolves with the output of idempotent commands. They are repeated once if an old connection turns out to be closed. */
  ask(commands: string, signal: AbortSignal): Promise<string> {
    const reply = this.#queue.then(async () => {
      const wasOpen = this.#child !== undefined;
      try {
        return await this.#exchange(commands, signal);
      } catch (error) {
        if (!wasOpen) throw error;
        return this.#exchange(commands, signal);
      }
    });
    this.#queue = reply.catch(() => undefined);
    return reply;
  }

  close(): void {
    if (this.#child !== undefined) killTool(this.#child);
    this.#child = undefined;
  }

  #open(): ChildProcessWithoutNullStreams {
    const child = spawnTool(this.#tool);
    child.on('error', () => undefined);
    child.once('close', () => {
      if (this.#child === child) this.#child = undefined;
    });
    return child;
  }

  async #exchange(commands: string, signal: AbortSignal): Promise<string> {
    signal.throwIfAborted();
    const child = (this.#child ??= this.#open());
    let [stdout, stderr] = ['', ''];
    const { echo, isBroken } = this.#dialect;
    let stopListening = (): void => undefined;
    try {
      return await new Promise<string>((resolve, reject) => {
        const fail = (): void => reject(toolError(this.#tool, stderr || stdout || 'ended without a reply'));
        const abort = (): void => reject(signal.reason as Error);
        const look = (): void => {
          // A refusal is checked first, because its cause may end before the echo runs, and both lines may then arrive together.
          if (isBroken?.(stdout, stderr) === true) fail();
          else if (stdout.endsWith(`${END}\n`)) resolve(stdout.slice(0, -END.length - 1).trim());
        };
        child.stdout.on('data', (text: string) => ((stdout += text), look()));
        child.stderr.on('data', (text: string) => ((stderr += text), look()));
        child.once('close', fail);
        signal.addEventListener('abort', abort);
        stopListening = () => {
          child.stdout.removeAllListeners('data');
          child.stderr.removeAllListeners('data');
          child.off('close', fail);
          signal.removeEventListener('abort', abort);
        };
        child.stdin.write(`${commands}\n${echo(END)}\n`);
      });
    } catch (error) {
      this.close();
      throw error;
    } finally {
      stopListening();
    }
  }
}
