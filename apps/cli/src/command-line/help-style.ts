import { type Command, type CommandUnknownOpts, Help, type Option } from '@commander-js/extra-typings';
import { CONNECTION_HEADING } from '../ensemble/connection-options.js';
import { durationText } from './parsers.js';

/** How help is laid out, where it differs from commander's way. */
export const helpStyle: Partial<Help> = {
  commandDescription: (command) => paragraphs(command.description() || sentence(command.summary())),
  optionDescription: describeOption,
  subcommandTerm: (command) => command.name(),
  groupItems: withConnectionLast,
  formatHelp: withCommandsFirst,
};

function withCommandsFirst(command: CommandUnknownOpts, helper: Help): string {
  const text = Help.prototype.formatHelp.call(helper, command, helper);
  if (command.commands.length === 0) return text;
  const blocks = text.trimEnd().split('\n\n');
  const isOptions = (block: string): boolean => /^.*:\n {2}-/.test(block);
  return `${[...blocks.filter((block) => !isOptions(block)), ...blocks.filter(isOptions)].join('\n\n')}\n`;
}

/** Source lines are joined, and the help wraps them again. */
const paragraphs = (text: string): string => text.replace(/(?<!\n)\n(?!\n)/g, ' ');

const sentence = (summary: string): string => `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;

function describeOption({ argChoices = [], defaultValue, description, flags }: Option): string {
  const choices = argChoices.every((choice) => description.includes(choice)) ? [] : [argChoices.join(', ')];
  const isDuration = typeof defaultValue === 'number' && flags.includes('duration');
  const byDefault = isDuration ? durationText(defaultValue) : String(defaultValue);
  const hasDefault = defaultValue !== undefined && !description.includes(byDefault);
  const notes = [...choices, ...(hasDefault ? [`default ${byDefault}`] : [])];
  return notes.length === 0 ? description : `${description} (${notes.join('; ')})`;
}

/** The options of a connection are the same everywhere, so they stand below the command's own. */
function withConnectionLast<T extends Option | Command | CommandUnknownOpts>(
  _all: T[],
  visible: T[],
  headingOf: (item: T) => string,
): Map<string, T[]> {
  // A hidden option must not decide where its group stands.
  const items = visible as Option[];
  const groups = new Help().groupItems(items, items, headingOf as (option: Option) => string);
  const connection = groups.get(CONNECTION_HEADING);
  if (connection !== undefined && groups.delete(CONNECTION_HEADING)) groups.set(CONNECTION_HEADING, connection);
  return groups as unknown as Map<string, T[]>;
}
