import type { Command } from '@commander-js/extra-typings';
import { checkScope, loadTrafficCheck, TRAFFIC_APPLICATION } from '@corral/live-config/internal';
import { securityOf } from '@corral/mesh';
import { CommandFailedError, Exit, UsageError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import { explainAccess, explanationLines, unprotectedOf } from '../../mesh/explain-access.js';
import { outputOption, show } from '../../output/output-option.js';
import { type PlatformOptions, viaPlatform } from '../../platform/platform-options.js';
import { withStore } from '../config/with-store.js';
import { withRegistry } from '../service/with-registry.js';

const DESCRIPTION = `Say whether the authorization rules let one service call another, and which rule decides.
The exit code is 1 if the call is denied. Only instances with a sidecar or an
xDS-enabled gRPC server enforce the rules.`;

/** `corral mesh check CALLER SERVICE` */
export function defineCheck(parent: Command): void {
  viaPlatform(parent.command('check'))
    .summary('explain whether one service may call another')
    .description(DESCRIPTION)
    .argument('<caller>', 'the calling service')
    .argument('<service>', 'the called service')
    .option('--method <method>', 'HTTP method, GET by default; gRPC uses POST')
    .option('--path <path>', 'HTTP path, / by default; /package.Service/Method for gRPC')
    .option('--tcp', 'the called service is a TCP service')
    .option('--plaintext', 'the caller presents no identity')
    .option('--namespace <name>', 'namespace of the traffic policies', 'default')
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral mesh check shop pricing --method POST --path /quotes'] }))
    .action(async (caller, service, options) => {
      for (const name of [caller, service]) checkServiceName(name);
      const request = { caller: options.plaintext ? undefined : caller, service, http: httpOf(options) };
      const scope = `${options.namespace}/${TRAFFIC_APPLICATION}`;
      const [{ release, values }, { rollout }] = await withStore(options, (store) =>
        Promise.all([store.effective(checkScope(scope)), store.status(checkScope(scope))]),
      );
      const { error, security } = securityOf(values, await loadTrafficCheck());
      const explanation = {
        ...explainAccess(security, request),
        scope,
        release,
        rolloutRelease: rollout?.release,
        error,
        unprotectedInstances: await unprotectedInstances(options, service),
      };
      await show(options, explanation, () => explanationLines(explanation));
      if (explanation.verdict === 'denied') throw new Exit();
    });
}

/** A token may read the rules without a grant on the service. */
async function unprotectedInstances(options: PlatformOptions, service: string): Promise<string[] | undefined> {
  try {
    return unprotectedOf(
      await withRegistry(options, (registry) => registry.instances({ service: service }, { isObserver: true })),
    );
  } catch (error) {
    if (error instanceof CommandFailedError) return undefined;
    throw error;
  }
}

function checkServiceName(name: string): void {
  if (/^[A-Za-z0-9._-]{1,255}$/.test(name)) return;
  throw new UsageError(`${JSON.stringify(name)} has no identity: use letters, digits, ".", "_" and "-" in the name`);
}

function httpOf(options: { method?: string; path?: string; tcp?: true }): { method: string; path: string } | undefined {
  const { method = 'GET', path = '/', tcp } = options;
  if (tcp && (options.method ?? options.path) !== undefined) throw new UsageError('--tcp excludes --method and --path');
  if (!/^[A-Za-z_-]+$/.test(method))
    throw new UsageError(`--method takes a name such as GET, not ${JSON.stringify(method)}`);
  if (!/^\/[^\s\p{Cc}#]*$/u.test(path)) {
    throw new UsageError(`--path must start with "/" and have no spaces or "#", unlike ${JSON.stringify(path)}`);
  }
  return tcp ? undefined : { method: method.toUpperCase(), path };
}
