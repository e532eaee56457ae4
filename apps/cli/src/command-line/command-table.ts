import type { Command } from '@commander-js/extra-typings';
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
