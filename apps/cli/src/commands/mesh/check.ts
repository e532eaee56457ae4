import type { Command } from '@commander-js/extra-typings';
import { checkScope, loadTrafficCheck, TRAFFIC_APPLICATION } from '@corral/live-config/internal';
import {
  type AccessDecision,
  type AccessRequest,
  type AccessRule,
  decideAccess,
  inboundPolicy,
  matchesCaller,
  type MeshSecurity,
  type MtlsMode,
  securityOf,
} from '@corral/mesh';
import type { ServiceInstance } from '@corral/registry';
import { notes } from '../../command-line/command-table.js';
import { CommandFailedError, Exit, UsageError } from '../../command.js';
import { withoutControls } from '../../output/coloured-diff.js';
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

/** A decision with all rules that are about its caller. */
interface AccessExplanation extends AccessRequest, AccessDecision {
  readonly mtls: MtlsMode;
  readonly callerRules: readonly (AccessRule & { readonly pointer: string })[];
}

/** Which documents a decision is based on. */
interface RuleSource {
  readonly scope: string;
  readonly release: number;
  readonly rolloutRelease: number | undefined;
  /** Why the release is invalid. */
  readonly error: string | undefined;
  /** The ids from `unprotectedOf`; `undefined` if the instances cannot be read. */
  readonly unprotectedInstances: readonly string[] | undefined;
}

const IDS_SHOWN = 3;

/** The ids of the instances that register a port besides that of a sidecar or an xDS-enabled gRPC server. */
export function unprotectedOf(
  instances: readonly Pick<ServiceInstance, 'id' | 'metadata' | 'port' | 'sslPort'>[],
): string[] {
  return instances
    .filter(({ metadata, port, sslPort }) =>
      [port, sslPort].some((each) => each !== undefined && each !== Number(metadata['meshPort'])),
    )
    .map(({ id }) => id);
}

export function explainAccess(security: MeshSecurity, request: AccessRequest): AccessExplanation {
  const policy = inboundPolicy(security, request.service);
  const callerRules = (['deny', 'allow'] as const).flatMap((action) =>
    (policy[action] ?? [])
      .map((rule, index) => ({ ...rule, pointer: `/meshSecurity/services/${request.service}/${action}/${index}` }))
      .filter((rule) => matchesCaller(rule, action, request.caller)),
  );
  return { ...decideAccess(security, request), ...request, mtls: policy.mtls, callerRules };
}

export function explanationLines(explanation: AccessExplanation & RuleSource): string[] {
  const { caller, callerRules, error, http, mtls, reason, release, rolloutRelease, rule, scope, service, verdict } =
    explanation;
  const call = http === undefined ? 'TCP' : `${http.method} ${http.path}`;
  const outcome = verdict === 'audited' ? 'allowed in audit mode, otherwise denied' : verdict;
  const lines = [
    `${outcome}: ${caller ?? 'a plaintext caller'} -> ${service} (${call})`,
    `reason: ${reason}`,
    ...callerRules.map(
      ({ pointer, ...own }) => `${pointer === rule ? 'rule' : 'other rule'}: ${pointer} ${JSON.stringify(own)}`,
    ),
    `mutual TLS: ${mtls}`,
    release === 0 ? `source: ${scope} has no release` : `source: ${scope}, release ${release}`,
  ];
  if (rolloutRelease !== undefined)
    lines.push(`note: some proxies follow release ${rolloutRelease}, which is being rolled out`);
  if (error !== undefined)
    lines.push(`note: the release is invalid (${error}); connected proxies keep the previous one`);
  return [...lines, ...enforcementLines(explanation)].map(withoutControls);
}

function enforcementLines({ service, unprotectedInstances: ids }: AccessExplanation & RuleSource): string[] {
  if (ids === undefined)
    return [`note: cannot read the instances of ${service}; only those with a sidecar enforce rules`];
  if (ids.length === 0) return [];
  const more = ids.length > IDS_SHOWN ? ` and ${ids.length - IDS_SHOWN} more` : '';
  const named = ids.slice(0, IDS_SHOWN).join(', ') + more;
  return [`warning: these instances register a port other than meshPort, which may accept any caller: ${named}`];
}
