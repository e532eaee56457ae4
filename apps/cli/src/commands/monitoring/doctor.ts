import { InvalidOptionError } from '@corral/client';
import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { Exit } from '../../command.js';
import { type Facts, type Finding, joinFacts, summaryOf } from '../../doctor/facts.js';
import { judge } from '../../doctor/rules/judge.js';
import { surveyDefaults, surveyFile, surveyServers } from '../../doctor/survey/survey.js';
import { showUpgradeSteps } from '../../doctor/upgrade/show-steps.js';
import { connectOptionsOf, namesServer } from '../../ensemble/connect-options.js';
import { connected, type ConnectionOptions } from '../../ensemble/connection-options.js';
import { usageErrorOf } from '../../ensemble/errors-in-words.js';
import { outputOption, show } from '../../output/output-option.js';
import { isDefaultPlatform, localPlatformUrl } from '../../platform/local-platform.js';
import { platformUrlsOf } from '../../platform/platform-options.js';
import { withPlatform } from '../../platform/with-platform.js';

const DESCRIPTION = `Check for security and reliability problems. With a file, checks that local
server or platform. Otherwise checks the ensemble of --server, which may be Apache ZooKeeper. Tests
what an unauthenticated client can do on each port, and writes nothing. With credentials, it also
reads protected ACLs, the member list, and the names that services share by accident.
The problems that the console lists, such as a failing service, are warnings here,
except for a release whose suspicion stands.`;

/** `corral doctor [FILE]` */
export const doctor: DefineCommand = (command) =>
  connected(command)
    .description(DESCRIPTION)
    .argument('[file]', 'a zoo.cfg, a corral.yaml or a platform.yaml')
    .option('--upgrade', "only list which of the changelog's upgrade steps apply to the cluster of --server")
    .addOption(outputOption())
    .addHelpText(
      'after',
      notes({
        examples: ['corral doctor zoo.cfg', 'corral doctor --server 127.0.0.1:2181 --output json'],
        exitCodes: { 0: 'no problems; warnings do not count', 1: 'there are problems' },
      }),
    )
    .action(async (file, options) => {
      if (options.upgrade === true) return showUpgradeSteps(file, options);
      const unreached = file === undefined ? unreachedMembers(options) : undefined;
      const facts = unreached === undefined ? await survey(file, options) : joinFacts(undefined, []);
      const findings = [
        ...(unreached === undefined ? judge(facts, Date.now()) : [unreached]),
        ...(file === undefined ? await fleetProblems(options, facts) : []),
      ];
      await show(options, { findings }, () => textOf(findings));
      if (findings.some(({ severity }) => severity === 'problem')) throw new Exit();
    });

/**
 * A platform's URL does not lead to its members. Unless it is the default platform of this machine, the default ports here belong to another
 * installation or to none, so their state must not decide the result.
 */
function unreachedMembers(options: ConnectionOptions): Finding | undefined {
  const urls = platformUrlsOf(options);
  if (namesServer(options) || urls === undefined || urls.some(isDefaultPlatform)) return undefined;
  return {
    severity: 'warning',
    where: urls.join(','),
    why: 'Only the services were checked, because the URL of a platform does not lead to its members.',
    fix: 'name the members with --server or CORRAL_SERVER',
  };
}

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

/** Returns the problems of the console's overview. Most are warnings, because a service in trouble is no fault of the installation while its callers are served. */
async function fleetProblems(options: ConnectionOptions, { names, ports, suspects }: Facts): Promise<Finding[]> {
  const urls = platformUrlsOf(options) ?? [(await localPlatformUrl(options)) ?? []].flat();
  if (urls.length === 0) return [];
  const fix = `see ${urls[0]}`;
  const judged = names.flatMap(({ collisions = [] }) => collisions);
  try {
    const { problems } = await withPlatform(urls, options, (platform) =>
      platform.request('get', '/v1/overview/problems', {}),
    );
    return problems
      .filter(({ text }) => !judged.some((collision) => text.startsWith(collision.text)))
      .filter(({ isSuspicion, name }) => isSuspicion !== true || !suspects.some(({ scope }) => scope === name))
      .map(({ failsCalls, isSuspicion, kind, name, text }) => ({
        severity: (isSuspicion ?? failsCalls) === true ? 'problem' : 'warning',
        // Services choose these texts, so they must not reach a terminal as control characters.
        where: `${kind} ${name}`.replaceAll(/\p{Cc}/gu, '?'),
        why: text.replaceAll(/\p{Cc}/gu, '?'),
        fix,
      }));
  } catch (error) {
    const why = `The state of the services is unknown: ${(error as Error).message}.`;
    // If no member was checked either, nothing at all is known to work.
    const severity = ports.length === 0 ? 'problem' : 'warning';
    return [{ severity, where: urls.join(','), why, fix: 'check the platform and the token' }];
  }
}
