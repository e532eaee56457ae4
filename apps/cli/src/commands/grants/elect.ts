import type { DefineCommand } from '../../command-line/command-table.js';
import { defineHeld } from './held-group.js';
import { runHolding, runOf } from './run-command.js';

/** `corral elect run|status|list` */
export const elect: DefineCommand = (group) => {
  runOf(group, {
    what: 'Run a command while being the leader. When it ends or dies, the next candidate leads.',
    example: 'corral elect run billing -- echo "I lead"',
  }).action((name, command, options) => runHolding(options, { kind: 'election', name }, command));
  defineHeld(group, 'election', 'billing');
};
