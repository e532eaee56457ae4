import { CommanderError } from '@commander-js/extra-typings';
import { ImportError } from '@corral/importers';
import { ConfigurationError } from '@corral/primitives';
import { CommandFailedError, Exit, ExitCode, UsageError } from './command.js';
import { programOf } from './command-line/program.js';
import { usageErrorInWords } from './command-line/usage-error.js';
import { commands } from './commands.js';
import type { CommandHost } from './host/command-host.js';
import { withoutControls } from './output/coloured-diff.js';

/** Runs a command line, and resolves with the exit code. Without a host, this machine's is loaded only by the commands that need it. */
export async function runOn(host: CommandHost | undefined, argv: readonly string[]): Promise<number> {
  const program = programOf({ commands, host, run: (words) => runOn(host, words) });
  const complain = (text: string): void =>
    host === undefined
      ? console.error(`corral: ${withoutControls(text)}`)
      : host.writeError(`corral: ${withoutControls(text)}\n`);
  try {
    await program.parseAsync(argumentsOf(argv), { from: 'user' });
    return ExitCode.ok;
  } catch (error) {
    if (error instanceof Exit) return error.exitCode;
    if (!(error instanceof CommanderError)) return report(error, argv[0] ?? '', complain);
    if (error.exitCode === 0) return ExitCode.ok;
    // A group without a command has printed its help.
    if (error.code !== 'commander.help') complain(usageErrorInWords(program, error));
    return ExitCode.usage;
  }
}

/** `corral help serve` is `corral serve --help`, and `corral` alone lists the commands. */
function argumentsOf([first = '--help', ...others]: readonly string[]): string[] {
  if (first === 'help') return [...others, '--help'];
  return [first === '--version' || first === '-v' ? 'version' : first, ...others];
}

async function report(error: unknown, name: string, complain: (text: string) => void): Promise<number> {
  if (error instanceof UsageError) {
    complain(error.message);
    return ExitCode.usage;
  }
  if (error instanceof CommandFailedError || error instanceof ConfigurationError || error instanceof ImportError) {
    for (const line of error.message.split('\n')) complain(line);
    return error instanceof CommandFailedError ? error.exitCode : ExitCode.failure;
  }
  // It is slow to load, and few commands fail.
  const { faultInWords } = await import('@corral/coordinator');
  const fault = faultInWords(error, name);
  if (fault === undefined) throw error;
  complain(fault);
  return ExitCode.failure;
}
