import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { durationMs, wholeNumber } from '../../command-line/parsers.js';
import { UsageError } from '../../command.js';
import { connected } from '../../ensemble/connection-options.js';
import { hostOf } from '../../host/system-host.js';
import { outputOption, show } from '../../output/output-option.js';
import { tableOf } from '../../print-lines.js';
import { nameOf, type PathUsage, type Usage } from '../../usage/usage.js';

const DESCRIPTION = `Show which paths clients read and write most, at all members, and which znodes
have the most children. Requests are estimates for the last 5 to 10 seconds. "/a/*" are the znodes
below /a with few requests each.

On a terminal, the tables are live until q or Ctrl-C.`;

/** Headings, sums and empty lines. */
const LINES_AROUND = 8;

/** `corral top` */
export const top: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .option('--once', 'print the tables once, as without a terminal')
    .option('--interval <duration>', 'refresh interval', durationMs, 2000)
    .option('--rows <n>', 'rows of each table; 10 by default, or what fits the terminal', wholeNumber)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral top', 'corral top --once --output json'] }))
    .action(async ({ interval, once, output, rows, ...options }) => {
      if (interval < 100) throw new UsageError('--interval must be at least 100 ms');
      const [{ withMemberClients }, { UsageSurvey }] = await Promise.all([
        import('../../ensemble/member-clients.js'),
        import('../../usage/usage-survey.js'),
      ]);
      await withMemberClients(options, async (members) => {
        const survey = new UsageSurvey(members, hostOf(options).clock);
        if (once === true || output !== 'table' || !process.stdout.isTTY) {
          const usage = await survey.ask({ waits: true });
          return show({ output }, usage, () => linesOf(usage, rows ?? 10));
        }
        const { liveScreen } = await import('../../output/live-screen.js');
        return liveScreen(hostOf(options), interval, async () => {
          const fitting = Math.max(1, Math.floor((process.stdout.rows - LINES_AROUND) / 2));
          const usage = await survey.ask({ waits: false });
          return linesOf(usage, rows ?? fitting, survey.countedZnodes);
        });
      });
    });

function linesOf({ families, members, paths }: Usage, rows: number, countedZnodes?: number): string[] {
  const silent = members.flatMap(({ address, problem }) => (problem === undefined ? [] : `${address}: ${problem}`));
  const [reads, writes] = [sumOf(paths, 'readsPerSecond'), sumOf(paths, 'writesPerSecond')];
  return [
    `members: ${members.length - silent.length} of ${members.length}, reads/s: ${reads}, writes/s: ${writes}`,
    ...silent,
    '',
    ...tableOf([
      ['reads/s', 'writes/s', 'path'],
      ...paths.slice(0, rows).map((path) => [String(path.readsPerSecond), String(path.writesPerSecond), nameOf(path)]),
    ]),
    '',
    ...(countedZnodes === undefined
      ? tableOf([
          ['children', 'bytes', 'znode'],
          ...families.slice(0, rows).map(({ bytes, children, path }) => [String(children), String(bytes), path]),
        ])
      : [`counting znodes: ${countedZnodes}`]),
  ];
}

const sumOf = (paths: readonly PathUsage[], field: 'readsPerSecond' | 'writesPerSecond'): number =>
  Math.round(paths.reduce((sum, path) => sum + path[field], 0));
