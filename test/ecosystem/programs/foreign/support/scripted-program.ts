/** Runs a client program that prints a transcript, and restarts the server when the program asks for it. */
import { TestProcess } from '../../../../harness/test-process.js';
import type { ControlledServer } from './controlled-server.js';

/** How to start a program; an argument `%direct` or `%cuttable` is replaced by that address of the server. */
export interface ProgramCommand {
  readonly command: string;
  readonly arguments: readonly string[];
  readonly timeoutMs: number;
  /** What the program reads; absent for one that talks with the runner instead. */
  readonly input?: string;
}

/** How a program ended and what it printed. */
export interface ProgramRun {
  readonly code: number | null;
  readonly transcript: readonly string[];
  readonly errors: string;
}

/**
 * A line of output with this prefix is a request about the server, and not part of the transcript. The answer goes to the program's input.
 */
const REQUEST_MARK = '!';

/** The same program with its standard error among its standard output, in the order in which it wrote both. */
export function withErrorsInTranscript(program: ProgramCommand): ProgramCommand {
  return {
    ...program,
    command: 'sh',
    arguments: ['-c', 'exec "$0" "$@" 2>&1', program.command, ...program.arguments],
  };
}

/** Runs the program against the server to its end. */
export async function runScripted(program: ProgramCommand, server: ControlledServer): Promise<ProgramRun> {
  const client = new TestProcess(
    program.command,
    program.arguments.map((argument) =>
      argument.replace('%direct', server.address).replace('%cuttable', server.cuttableAddress),
    ),
    { stdio: 'pipe' },
  );
  if (program.input !== undefined) client.child.stdin?.end(program.input);
  const transcript: string[] = [];
  let errors = '';
  client.onLine((line) => {
    if (program.input !== undefined || !line.startsWith(REQUEST_MARK)) {
      transcript.push(line);
      return;
    }
    server.obey(line.slice(REQUEST_MARK.length)).then(
      () => client.child.stdin?.write('done\n'),
      (error: unknown) => {
        errors += `${String(error)}\n`;
        client.signal('SIGKILL');
      },
    );
  });
  const { code, signal } = await client.ended(program.timeoutMs);
  if (signal !== null) errors += `ended with ${signal}; the time limit is ${program.timeoutMs} ms\n`;
  return { code, transcript, errors: client.stderr + errors };
}
