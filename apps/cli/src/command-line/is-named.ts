import type { CommandUnknownOpts } from '@commander-js/extra-typings';

/** Whether the word is the name of the command, or one of its aliases. */
export const isNamed = (command: CommandUnknownOpts, word = ''): boolean =>
  command.name() === word || command.aliases().includes(word);
