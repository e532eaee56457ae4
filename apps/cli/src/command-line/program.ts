import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { passContext } from '../contexts/choose-context.js';
import { reportIgnoredVariable } from '../ensemble/ignored-variable.js';
import { viaPlatform } from '../platform/platform-options.js';
import type { CommandLine } from './command-table.js';
import { helpStyle } from './help-style.js';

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
