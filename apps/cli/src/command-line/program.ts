import { Command, type CommandUnknownOpts, Help, type Option } from '@commander-js/extra-typings';
import { addressArgumentOf, passContext } from '../contexts/choose-context.js';
import { CONNECTION_HEADING } from '../ensemble/connection-options.js';
import { viaPlatform } from '../platform/platform-options.js';
import type { CommandLine } from './command-table.js';
import { durationText } from './parsers.js';

/** Help is as wide on every terminal, so that a test can tell that it fits. */
const COLUMNS = 80;

/** The whole command line. The code of a command is loaded when it is used. */
export function programOf(line: CommandLine): CommandUnknownOpts {
  const program = viaPlatform(new Command('corral'))
    .description('Manage services, configuration, failover and shards, and the servers of Corral.')
    .usage('COMMAND [options]')
    .enablePositionalOptions()
    .exitOverride()
    .helpOption('-h, --help', 'show help')
    .helpCommand(false)
    .configureOutput({ outputError: () => undefined, getOutHelpWidth: () => COLUMNS, getErrHelpWidth: () => COLUMNS })
    .configureHelp(helpStyle)
    .addHelpText('after', '\n"corral COMMAND --help" shows help and examples for a command.')
    .addHelpText('after', 'A duration is 500ms, 30s, 5m, 2h or 7d; a bare number is milliseconds.')
    .hook('preSubcommand', (_program, command) => load(line, command))
    .hook('preAction', passConnection)
    .hook('preAction', (_program, command) => passHost(line, command))
    .hook('preAction', (_program, command) => passContext(command))
    .hook('preAction', (_program, command) => reportIgnoredVariable(command));
  for (const [name, { heading, summary }] of line.commands) {
    program
      .command(name, { hidden: heading === undefined })
      .summary(summary)
      .helpGroup(heading ?? '')
      .helpCommand(false);
  }
  return program;
}

/** Adds what the code of a command defines. */
export async function load(line: CommandLine, command: CommandUnknownOpts): Promise<void> {
  const define = await line.commands.get(command.name())?.load();
  define?.(command as unknown as Command, line);
}

/** Options of the connection may stand before the command, as in `corral --server zk1 get /a`. */
function passConnection(program: Pick<Command, 'opts'>, command: CommandUnknownOpts): void {
  for (const [name, value] of Object.entries(program.opts())) {
    const isKnown = command.options.some((option) => option.attributeName() === name);
    if (!isKnown) command.error(`error: '${command.name()}' does not take the options of a connection`);
    if (command.getOptionValueSource(name) === undefined) command.setOptionValue(name, value);
  }
}

function passHost({ host }: CommandLine, command: CommandUnknownOpts): void {
  const connects = command.options.some((option) => option.attributeName() === 'server');
  if (connects && host !== undefined) command.setOptionValue('commandHost', host);
}

/** How help is laid out, where it differs from commander's way. */
const helpStyle: Partial<Help> = {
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

/** Says so when the environment seems to name an ensemble, but the command is going to use the default one. */
function reportIgnoredVariable(command: CommandUnknownOpts): void {
  const takesServer = command.options.some((option) => option.attributeName() === 'server');
  const address: unknown =
    command.getOptionValue('server') ?? command.getOptionValue('chosenContext') ?? addressArgumentOf(command);
  if (!takesServer || address !== undefined) return;
  const { CORRAL_SERVER, CORRAL_URL } = process.env;
  // The doctor has no flag for a platform, but asks that of CORRAL_URL about the services.
  if (command.name() === 'doctor' || command.options.some((option) => option.long === '--url')) {
    if (CORRAL_URL || command.getOptionValue('url') !== undefined) return;
  } else if (CORRAL_URL && !CORRAL_SERVER) {
    console.error('corral: CORRAL_URL has no effect; this command connects to the ensemble, named by CORRAL_SERVER');
    return;
  }
  const name = ignoredVariable(process.env);
  if (name !== undefined)
    console.error(`corral: ${name} has no effect; the variable for the ensemble is CORRAL_SERVER`);
}

/**
 * A variable such as CORRAL_CONNECT that holds an address, while CORRAL_SERVER is not set. Names with a further underscore belong to platforms and
 * fencing hooks, and values such as `tcp://10.0.0.1:2181` are set by Kubernetes.
 */
export function ignoredVariable(environment: NodeJS.ProcessEnv): string | undefined {
  if (environment['CORRAL_SERVER']) return undefined;
  return Object.keys(environment).find(
    (name) => /^CORRAL_[A-Z]+$/.test(name) && /^[\w.-]+:\d+(,|\/|$)/.test(environment[name] ?? ''),
  );
}
