import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { Exit, ExitCode, UsageError } from '../../command.js';
import { applyContext } from '../../contexts/choose-context.js';
import { withFlags } from './run-flags.js';

const DESCRIPTION = `Run COMMAND, register it while it is healthy, and keep its configuration current. A release is acknowledged only if COMMAND is healthy with it.
Without COMMAND, do the same as a sidecar for a program that runs elsewhere.`;

const EXAMPLES = [
  'corral run --service billing --port 8000 --check none -- true',
  'corral run --config shop/web --file web.json --once',
];

const EXIT_CODES = {
  [ExitCode.failure]: 'and others: that of COMMAND',
  [ExitCode.wrapperFailure]: 'no valid configuration, or the registration was denied',
  [ExitCode.commandNotExecutable]: 'COMMAND cannot be started',
  [ExitCode.commandNotFound]: 'COMMAND does not exist',
  [ExitCode.signalled]: '+N, signal N ended COMMAND',
};

/** `corral run [options] -- COMMAND` */
export const runCommand: DefineCommand = (bare) => {
  const command = withFlags(bare)
    .description(DESCRIPTION)
    .usage('[options] [-- COMMAND]')
    .passThroughOptions()
    .addHelpText('after', notes({ examples: EXAMPLES, exitCodes: EXIT_CODES }));
  const scopes = new Set<string>();
  command.on('option:config', (scope: string) => scopes.add(scope));
  command.action(async (words, { options: file }) => {
    const inFile = file === undefined ? [] : (await import('./options-file.js')).applyOptionsFile(command, file);
    applyContext(command);
    if (scopes.size > 1)
      throw new UsageError('--config takes one application; put shared values into the defaults of its namespace');
    const { startRun } = await import('./start-run.js');
    throw new Exit(await startRun(command.opts(), words.length > 0 ? words : inFile));
  });
};
