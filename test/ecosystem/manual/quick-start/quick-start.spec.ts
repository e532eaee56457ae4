import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { describeWith, type Requirement } from '../../../harness/requirements.js';
import { type CommandOutcome, hasOwnNetwork, runCommands } from './quick-start-script.js';
import { commandsOf, type ReadmeBlock, readmeBlocks } from './readme-commands.js';

const runs = (program: string, ...options: string[]): boolean => {
  try {
    execFileSync(program, options, { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
};

const needsOwnNetwork: Requirement = () =>
  hasOwnNetwork() ? undefined : 'a test gets no network of its own here (Linux: unshare, ip), and 2181 may be taken';
const needsCurl: Requirement = () => (runs('curl', '--version') ? undefined : 'curl is missing');

/** The commands that go on running. */
const RUNNING = [
  { command: /^npm start$/, upWhen: 'platform at http' },
  { command: /^npm run demo$/, upWhen: 'registered service', count: 9 },
];

/** What a reader is told to see. A command that is not here has to succeed and to print something. */
const EXPECTED: readonly { readonly pattern: RegExp; readonly output: RegExp; readonly exitCode?: number }[] = [
  { pattern: /discount 20/, output: /in force at 2 of 2 instances/ },
  { pattern: /demo -- kill/, output: /acknowledged, 0 are lost/ },
  { pattern: /discount 95/, output: /discount\.percent: percent must not be greater than 90/, exitCode: 1 },
];

describeWith('the quick start of the demo', [needsOwnNetwork, needsCurl], () => {
  it('works as it is written', async () => {
    const commands = readmeBlocks('apps/demo/README.md').flatMap(commandsIn);
    const outcomes = await runCommands(commands, RUNNING);

    expect(outcomes.map(({ command }) => command)).toEqual(commands);
    for (const { command, output, exitCode } of outcomes) {
      const expected = EXPECTED.find(({ pattern }) => pattern.test(command));
      expect({ command, output, exitCode }).toEqual({
        command,
        output: expect.stringMatching(expected?.output ?? /\S/),
        exitCode: expected?.exitCode ?? 0,
      });
    }
    const discounts = outcomes.filter(({ command }) => command.includes('/products')).map(discountOf);
    expect(discounts).toEqual([0, 20]);
  }, 240_000);
});

function commandsIn(block: ReadmeBlock): string[] {
  if (block.language !== 'sh') return [];
  return commandsOf(block).map((line) => line.replace(/\s+#.*$/, ''));
}

function discountOf({ output }: CommandOutcome): number {
  return Number(/"discountPercent":(\d+)/.exec(output)?.[1]);
}
