import { CommanderError, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { ImportError } from '@corral/importers';
import { ConfigurationError, nearest } from '@corral/primitives';
import { programOf } from './command-line/program.js';
import { CommandFailedError, Exit, ExitCode, UsageError } from './command.js';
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

/** Matches commander's message for an argument that its parser has rejected. The last group is the parser's reason. */
const INVALID_ARGUMENT = /^command-argument value '(.*)' is invalid for argument '(.*)'\. (.*)\.$/s;

/** Describes a usage error in one line: commander's message, followed by the correct usage. */
function usageErrorInWords(program: CommandUnknownOpts, { code, message }: CommanderError): string {
  const command = usedCommand(program);
  const path = pathOf(command);
  const [problem = '', suggestion = ''] = message.replace(/^error: /, '').split('\n');
  const [, similar] = /Did you mean (?:one of )?(.+)\?\)$/.exec(suggestion) ?? [];
  // Commander suggests even a command that does something else, such as "promote" for "remove".
  const isNear = code !== 'commander.unknownCommand' || nearest(command.args[0] ?? '', similar?.split(', ') ?? []);
  if (similar !== undefined && isNear) return `${problem}; did you mean ${similar}?`;
  const right = `write: ${path} ${command.usage().replace(/^\[options\] ?/, '')}`.trimEnd();
  if (code === 'commander.missingArgument') return `${problem}; ${right}`;
  if (code === 'commander.excessArguments') {
    const takesText = command.registeredArguments.length > 0;
    return `too many arguments; ${right}${takesText ? '; put quotes around text with spaces' : ''}`;
  }
  if (code === 'commander.unknownCommand' && command.parent !== null) {
    const names = command
      .createHelp()
      .visibleCommands(command)
      .map((each) => each.name());
    return `${problem}; the commands are ${names.join(', ')}`;
  }
  const [, value, argument, hint] = INVALID_ARGUMENT.exec(problem) ?? [];
  if (hint !== undefined) return `${argument}: "${value}" is invalid; ${hint[0]?.toLowerCase()}${hint.slice(1)}`;
  return `${problem.replace(/\.$/, '')}; see ${path} --help`;
}

/** The innermost command that the command line names. */
function usedCommand(program: CommandUnknownOpts): CommandUnknownOpts {
  const next = program.commands.find((command) => command.name() === program.args[0]);
  return next === undefined ? program : usedCommand(next);
}

const pathOf = (command: CommandUnknownOpts): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
