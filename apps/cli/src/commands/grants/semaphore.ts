import type { DefineCommand } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { defineHeld } from './held-group.js';
import { runHolding, runOf } from './run-command.js';

/** `corral semaphore run|status|list` */
export const semaphore: DefineCommand = (group) => {
  runOf(group, {
    what: 'Run a command while holding a permit. As many processes run theirs as there are permits.',
    example: 'corral semaphore run imports --permits 3 -- echo "one of three"',
  })
    .requiredOption('--permits <n>', 'number of permits; the same for every process', wholeNumber)
    .action((name, command, options) => runHolding(options, { kind: 'semaphore', name }, command));
  defineHeld(group, 'semaphore', 'imports');
};
