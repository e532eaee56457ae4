import { IsDefined, readSection } from '@corral/server-kit';
import type { SectionReader } from '../agent-settings.js';
import { IsCommand } from '../settings-file.js';
import { commandDriver, type CommandOptions, STEPS } from './command-driver.js';

class CommandSettings {
  @IsDefined() @IsCommand promote!: string[];
  @IsDefined() @IsCommand demote!: string[];
  @IsCommand detach?: string[];
  @IsCommand rejoin?: string[];
  @IsCommand follow?: string[];
  @IsCommand inspect?: string[];
  @IsCommand setStandbys?: string[];
}

export const readCommand: SectionReader = (given, file, { synchronousCount }) => {
  const settings = readSection(new CommandSettings(), given, 'command', file.problems);
  for (const step of synchronousCount > 0 ? (['detach', 'follow', 'inspect', 'setStandbys'] as const) : []) {
    if (settings[step] === undefined) file.fail(`command.${step}`, 'is required if synchronousCount is above 0');
  }
  const commands = Object.fromEntries(STEPS.map((step) => [step, file.command(settings[step])]));
  return (context) => commandDriver({ ...commands, directory: file.directory } as CommandOptions, context);
};
