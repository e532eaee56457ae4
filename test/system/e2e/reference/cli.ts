/** Generates docs/reference/cli.md from the help of the built command. */
import { tmpdir } from 'node:os';
import { type CommandHelp, Commands } from '../command-examples/commands.js';

const INTRODUCTION = `\`corral COMMAND --help\` shows the same information, with examples.

- Most commands that print a result accept \`--output table|json|yaml\` (\`-o\`).
- The exit status is 0 for success, 1 for failure or a negative answer, and 2 for an invalid command line. Exceptions are listed with their command.
- A duration is \`500ms\`, \`30s\`, \`5m\`, \`2h\` or \`7d\`. A bare number is milliseconds, except for \`--expires-in\`, which requires a unit.
- Pass credentials in a file or in the environment, never as an argument.`;

const COMMON_OPTION = /--help|--output/;
const COMMON_EXIT_CODE = /^(?:0 success|1 failure|2 invalid command line)$/;

export async function cliReference(): Promise<string> {
  const commands = new Commands(tmpdir(), {});
  try {
    const helps = await commands.helps();
    const connection = entriesOf(helps[0]!.text, 'Connection');
    const groups = [...new Set(helps.map(({ name }) => groupOf(name)))];
    const sections = groups.flatMap((group) => [
      `## corral ${group}`,
      ...helps.filter(({ name }) => groupOf(name) === group).map(describeCommand),
    ]);
    return [INTRODUCTION, '## Connection options', listOf(connection), ...sections].join('\n\n');
  } finally {
    commands.end();
  }
}

const groupOf = (name: string): string => name.replace(/ .*/, '');

function describeCommand({ text }: CommandHelp): string {
  const [usage = '', description = ''] = text.split('\n\n');
  // A command with many options has them under several headings.
  const options = Array.from(text.matchAll(/^([A-Z][\w ]*):\n {2}-/gm), ([, heading = '']) => heading)
    .flatMap((heading) => (heading === 'Connection' ? [] : entriesOf(text, heading)))
    .filter(([flags]) => !COMMON_OPTION.test(flags));
  const exitCodes = entriesOf(text, 'Exit codes')
    .map((entry) => entry.join(' '))
    .filter((entry) => !COMMON_EXIT_CODE.test(entry));
  return [
    `**\`${usage.replace('Usage: ', '').replace(' [options]', '')}\`** ${prose(description)}`,
    listOf(options),
    exitCodes.length === 0 ? '' : `Exit status: ${prose(exitCodes.join('; '))}.`,
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

/** The terms below a heading of the help, each with its description. */
function entriesOf(help: string, heading: string): [term: string, description: string][] {
  const [, section = ''] = new RegExp(`^${heading}.*:\\n((?: {2}.*\\n)*)`, 'm').exec(help) ?? [];
  return [...section.replace(/\n {3,}/g, ' ').matchAll(/^ {2}(.+?) {2,}(.*)$/gm)].map(([, term = '', text = '']) => [
    term,
    text,
  ]);
}

const listOf = (entries: readonly [string, string][]): string =>
  entries.map(([term, description]) => `- \`${term}\`: ${prose(description)}`).join('\n');

const prose = (text: string): string => text.replace(/\s+/g, ' ').replace(/[*<]/g, '\\$&');
