import type { CommanderError, CommandUnknownOpts } from '@commander-js/extra-typings';

/** Matches commander's message for an argument that its parser has rejected. The last group is the parser's reason. */
const INVALID_ARGUMENT = /^command-argument value '(.*)' is invalid for argument '(.*)'\. (.*)\.$/s;

/** Describes a usage error in one line: commander's message, followed by the correct usage. */
export function usageErrorInWords(program: CommandUnknownOpts, { code, message }: CommanderError): string {
  const command = usedCommand(program);
  const path = pathOf(command);
  const [problem = '', suggestion = ''] = message.replace(/^error: /, '').split('\n');
  const [, similar] = /Did you mean (?:one of )?(.+)\?\)$/.exec(suggestion) ?? [];
  if (similar !== undefined) return `${problem}; did you mean ${similar}?`;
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
