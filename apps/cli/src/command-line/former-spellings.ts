/** Spellings of earlier releases keep working, but help and completion leave them out. A renamed command uses commander's `alias`. */
import { type Argument, type CommandUnknownOpts, Option } from '@commander-js/extra-typings';

/** Adds a hidden flag that sets the value of another. */
export function addFormerFlag(command: CommandUnknownOpts, former: string, current: string): void {
  const target = command.options.find(({ long }) => long === current)!;
  const option = new Option(target.flags.replace(/^.*--[\w-]+/, former)).hideHelp();
  command.addOption(Object.assign(option, { attributeName: () => target.attributeName(), parseArg: target.parseArg }));
}

/** Lets an argument with choices take the former name of one. */
export function withFormerChoice<A extends Argument<string, unknown, unknown>>(
  argument: A,
  former: string,
  current: string,
): A {
  const parse = argument.parseArg!;
  return Object.assign(argument, { parseArg: (text: string) => parse(text === former ? current : text, undefined) });
}

export const isNamed = (command: CommandUnknownOpts, word = ''): boolean =>
  command.name() === word || command.aliases().includes(word);
