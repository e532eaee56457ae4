import type { Command } from '@commander-js/extra-typings';
import { ExitCode } from '../command.js';
import type { CommandHost } from '../host/command-host.js';

/** Adds arguments, options and the action to a command that has a name and a summary. */
export type DefineCommand = (command: Command, line: CommandLine) => unknown;

/** The whole command line, for commands that run or complete others. */
export interface CommandLine {
  readonly commands: CommandTable;
  /** Default: this machine. */
  readonly host?: CommandHost | undefined;
  /** Resolves with the exit code. */
  run(argv: readonly string[]): Promise<number>;
}

/** A command, or a group of them, as the list of all commands shows it. */
export interface CommandEntry {
  /** The heading under which it is listed. Without one, it is hidden. */
  readonly heading?: string | undefined;
  readonly summary: string;
  /** Loads the code when the command is used, so that none slows the others down. */
  readonly load: () => Promise<DefineCommand>;
}

/** All commands by name, in the order of the help. */
export type CommandTable = ReadonlyMap<string, CommandEntry>;

const EXIT_CODES = {
  [ExitCode.ok]: 'success',
  [ExitCode.failure]: 'failure',
  [ExitCode.usage]: 'invalid command line',
};

/** What stands below the options of a command. */
interface HelpNotes {
  /** Command lines that work as they are printed; a test runs them. */
  readonly examples: readonly string[];
  /** What the exit codes mean, where it is not the usual. */
  readonly exitCodes?: Readonly<Record<number, string>>;
}

/** For `addHelpText('after', …)`. */
export function notes({ examples, exitCodes = {} }: HelpNotes): string {
  const codes = Object.entries({ ...EXIT_CODES, ...exitCodes }).map(
    ([code, meaning]) => `  ${code.padEnd(4)} ${meaning}`,
  );
  return ['', 'Examples:', ...examples.map((example) => `  ${example}`), '', 'Exit codes:', ...codes].join('\n');
}
