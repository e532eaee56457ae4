import { InvalidOptionError } from '@corral/client';
import { Exit } from '../../command.js';
import type { DefineCommand } from '../../command-line/command-table.js';
import { notes } from '../../command-line/help-text.js';
import type { Facts } from '../../doctor/facts.js';
import { type Finding, summaryOf } from '../../doctor/finding.js';
import { judge } from '../../doctor/rules/judge.js';
import { fleetProblems } from '../../doctor/survey/fleet-problems.js';
import { surveyDefaults, surveyFile, surveyServers } from '../../doctor/survey/survey.js';
import { connectOptionsOf, namesServer } from '../../ensemble/connect-options.js';
import { connected, type ConnectionOptions } from '../../ensemble/connection-options.js';
import { usageErrorOf } from '../../ensemble/errors-in-words.js';
import { outputOption, show } from '../../output/output-option.js';

const DESCRIPTION = `Check for security and reliability problems. With a file, checks that local
server or platform. Otherwise checks the ensemble of --server, which may be Apache ZooKeeper. Tests
what an unauthenticated client can do on each port, and writes nothing. With credentials, it also
reads protected ACLs, the member list, and the names that services share by accident.
The problems that the console lists, such as a failing service, are warnings here.`;

/** `corral doctor [FILE]` */
export const doctor: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .argument('[file]', 'a zoo.cfg, a corral.yaml or a platform.yaml')
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral doctor zoo.cfg', 'corral doctor --server 127.0.0.1:2181 --output json'],
        exitCodes: { 0: 'no problems; warnings do not count', 1: 'there are problems' },
      }),
    )
    .action(async (file, options) => {
      const facts = await survey(file, options);
      const findings = [
        ...judge(facts, Date.now()),
        ...(file === undefined ? await fleetProblems(options, facts) : []),
      ];
      await show(options, { findings }, () => textOf(findings));
      if (findings.some(({ severity }) => severity === 'problem')) throw new Exit();
    });

async function survey(file: string | undefined, options: ConnectionOptions): Promise<Facts> {
  const { auth, connect, tls } = connectOptionsOf(options);
  const own = { ...(auth?.length !== 0 && { auth }), ...(tls !== undefined && { tls }) };
  try {
    if (file !== undefined) return await surveyFile(file, own);
    return await (namesServer(options) ? surveyServers(connect, own) : surveyDefaults(own));
  } catch (error) {
    if (error instanceof InvalidOptionError) throw usageErrorOf(error);
    throw error;
  }
}

function textOf(findings: readonly Finding[]): string[] {
  const lines = findings.flatMap(({ fix, severity, where, why }) => [
    `${severity.padEnd(7)}  ${where}`,
    `         ${why}`,
    `         to do: ${fix}`,
    '',
  ]);
  return [...lines, summaryOf(findings)];
}
