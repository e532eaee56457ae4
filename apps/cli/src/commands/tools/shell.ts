import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { Exit, ExitCode } from '../../command.js';
import { connected } from '../../ensemble/connection-options.js';

const DESCRIPTION = `Type commands without "corral" before them. They share one session. Tab completes, the
arrow keys go through the history, and "exit" or Ctrl-D leaves. Without a terminal, the
commands come from standard input, and the first that fails ends the shell.`;

/** `corral shell` */
export const shell: DefineCommand = (command, line) =>
  connected(command)
    .description(DESCRIPTION)
    .addHelpText('after', notes({ examples: ['corral shell', 'corral shell --server 127.0.0.1:2181'] }))
    .action(async (options) => {
      const { runShell } = await import('../../shell/run-shell.js');
      const exitCode = await runShell(line, options);
      if (exitCode !== ExitCode.ok) throw new Exit(exitCode);
    });
