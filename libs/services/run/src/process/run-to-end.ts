import { spawn } from 'node:child_process';
import { closeSync, fstatSync, readSync } from 'node:fs';
import { openScratchFile } from './output-files.js';
import { OutputTail, withOutput } from './output-tail.js';
import { killTree } from './process-tree.js';
import { exitOf } from './supervised-process.js';

const OUTPUT_BYTES_MAX = 32_768;

export interface RunToEndOptions {
  readonly env?: NodeJS.ProcessEnv | undefined;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Runs a short command without a shell, and resolves with the end of its output. @throws an error with that, unless it exits with 0 */
export async function runToEnd(
  [program = '', ...args]: readonly string[],
  { env, signal, timeoutMs }: RunToEndOptions,
): Promise<string> {
  signal.throwIfAborted();
  const file = openScratchFile();
  try {
    const child = spawn(program, args, { env, stdio: ['ignore', file ?? 'pipe', file ?? 'pipe'], detached: true });
    const piped = new OutputTail();
    const streams = [child.stdout, child.stderr];
    for (const stream of streams) stream?.setEncoding('utf8').on('data', (text: string) => piped.add(text));
    let isLate = false;
    const kill = (): void => {
      isLate = true;
      if (child.pid !== undefined) killTree(child.pid, true);
    };
    const timer = setTimeout(kill, timeoutMs);
    signal.addEventListener('abort', kill);
    const { code, description } = await exitOf(program, child);
    clearTimeout(timer);
    signal.removeEventListener('abort', kill);
    for (const stream of streams) stream?.destroy();
    signal.throwIfAborted();
    const output = file === undefined ? piped.text : endOf(file);
    if (code === 0) return output;
    const reason = isLate ? `${program} did not finish within ${timeoutMs} ms` : description;
    throw withOutput(reason, output);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function endOf(file: number): string {
  const { size } = fstatSync(file);
  const bytes = Buffer.alloc(Math.min(size, OUTPUT_BYTES_MAX));
  return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, size - bytes.length));
}
