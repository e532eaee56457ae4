/** A process that runs command lines of `corral` one after the other: starting a process for each would take a minute. */
import { run } from '@corral/cli';
import { setTimeout as delay } from 'node:timers/promises';

/** A command line without `corral`. */
export interface CommandRequest {
  readonly args: readonly string[];
  /** Whether it runs until Ctrl-C, which comes with its first output. */
  readonly isEndless: boolean;
}

/** How it ended, and everything that it printed. */
export interface CommandReply {
  readonly code: number;
  readonly output: string;
}

/** A command that hangs is named, and the next ones are tried. */
const TIMEOUT_MS = 30_000;

async function reply({ args, isEndless }: CommandRequest): Promise<CommandReply> {
  let output = '';
  const write = (chunk: string | Uint8Array): boolean => {
    output += typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
    if (isEndless) setImmediate(() => process.emit('SIGINT'));
    return true;
  };
  const { stderr, stdout } = process;
  const [writeOut, writeError] = [stdout.write.bind(stdout), stderr.write.bind(stderr)];
  [stdout.write, stderr.write] = [write, write];
  try {
    const code = await Promise.race([run(args), delay(TIMEOUT_MS, -1, { ref: false })]);
    return { code, output };
  } catch (error) {
    return { code: -1, output: `${output}${error instanceof Error ? error.stack : String(error)}` };
  } finally {
    [stdout.write, stderr.write] = [writeOut, writeError];
  }
}

process.on('message', (request: CommandRequest) => {
  void reply(request).then((answer) => process.send?.(answer));
});
