/** Spellings of release 0.1.0a and later ones keep working, but help and completion leave them out. A renamed command uses commander's `alias`. */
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

/**
 * Recognizes `corral token NAME` of earlier releases, where the name could be anything, even `list`. That form has a grant and one operand,
 * and each of its flags takes a value.
 */
export function isFormerCreate([command, ...words]: readonly string[]): boolean {
  const operands = words.filter(
    (word, index) => !word.startsWith('-') && !/^(?:-o|--[\w-]+)$/.test(words[index - 1] ?? ''),
  );
  const hasGrant = words.some((word) => /^--(?:namespace|services|locks|failover|sharding)\b/.test(word));
  return command === 'token' && hasGrant && operands.length <= 1;
}
