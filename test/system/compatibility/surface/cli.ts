/** The commands and flags of `corral`, hidden ones included. */
import type { Command } from 'commander';
import { importBuilt } from './import-built.js';
import { Surface } from './surface.js';

interface ProgramModule {
  programOf(line: object): Command;
  load(line: object, command: Command): Promise<void>;
}

export async function readCli(root: string): Promise<Surface> {
  const cli = await importBuilt<ProgramModule>(root, 'apps/cli/dist/command-line/program.js');
  const line = await importBuilt<{ commands: unknown }>(root, 'apps/cli/dist/commands.js');
  const program = cli.programOf(line);
  for (const command of program.commands) await cli.load(line, command);
  const surface = new Surface();
  const visit = (name: string, { options, commands, registeredArguments }: Command): void => {
    surface.add(name, [
      ...options.flatMap(({ long, short }) => [long, short].filter((flag) => flag !== undefined)),
      ...commands.flatMap((command) => [command.name(), ...command.aliases()]),
      ...registeredArguments.map((_argument, index) => `(${index + 1})`),
    ]);
    for (const { long, argChoices = [] } of options) surface.add(`${name} ${long}`, argChoices);
    for (const command of commands) {
      for (const each of [command.name(), ...command.aliases()]) visit(`${name} ${each}`, command);
    }
  };
  visit('corral', program);
  // `corral token NAME` is defined only for a command line of that form.
  const former = Object.assign(cli.programOf(line), { args: ['token', 'ann', '--namespace', 'shop'] });
  const token = former.commands.find((command) => command.name() === 'token')!;
  await cli.load(line, token);
  visit('corral token', token);
  return surface;
}
