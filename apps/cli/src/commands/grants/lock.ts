import type { DefineCommand } from '../../command-line/command-table.js';
import { defineHeld } from './held-group.js';
import { runHolding, runOf } from './run-command.js';

/** `corral lock run|status|list` */
export const lock: DefineCommand = (group) => {
  runOf(group, {
    what: 'Run a command while holding a lock: one process at a time, on all machines.',
    example: 'corral lock run nightly-report -- echo "my turn"',
  }).action((name, command, options) => runHolding(options, { kind: 'lock', name }, command));
  defineHeld(group, 'lock', 'nightly-report');
};
