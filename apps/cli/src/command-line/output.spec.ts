import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { expect, it } from '@jest/globals';
import { commands } from '../commands.js';
import { load, programOf } from './program.js';

/** The commands without `--output`, grouped by the reason. A new command needs the option, or an entry here. */
const WITHOUT_OUTPUT = {
  'prints nothing on success': [
    ...['set', 'delete', 'acl set', 'queue put', 'session close', 'jobs resume', 'jobs forget'],
    ...['failover confirm', 'failover pause', 'failover resume', 'failover maintenance start', 'failover reseed'],
    ...['failover restart', 'config promote', 'config abort', 'config remove-subscriber'],
    ...['create', 'apply', 'enable', 'move', 'pin', 'unpin', 'pause', 'resume', 'split', 'merge'].map(
      (name) => `shard ${name}`,
    ),
  ],
  'runs a server or another program': [
    'serve',
    'platform',
    'shell',
    'lock run',
    'run',
    'elect run',
    'semaphore run',
    'failover run',
    'failover proxy',
    'lane proxy',
    'bridge consul',
  ],
  'prints a file in the format of another program': [
    'completion',
    'complete',
    'config encrypt',
    'mesh bootstrap',
    'mesh ca bundle',
    'mesh certificate',
  ],
};

function leavesOf(command: CommandUnknownOpts, path: string): [string, CommandUnknownOpts][] {
  if (command.commands.length === 0) return [[path, command]];
  return command.commands.flatMap((child) => leavesOf(child, `${path} ${child.name()}`.trim()));
}

it('every command that prints a result has -o json', async () => {
  const line = { commands, run: async () => 0 };
  const program = programOf(line);
  for (const command of program.commands) await load(line, command);
  const leaves = leavesOf(program, '');
  const without = leaves.filter(
    ([, { options }]) => !options.some(({ argChoices, short }) => short === '-o' && argChoices?.includes('json')),
  );
  expect(leaves.length).toBeGreaterThan(90);
  expect(without.map(([path]) => path).sort()).toEqual(Object.values(WITHOUT_OUTPUT).flat().sort());
}, 120_000);
