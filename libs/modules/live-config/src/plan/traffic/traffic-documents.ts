import type { TrafficConfig, TrafficIssue } from '@corral/mesh';
import { isDeepStrictEqual } from 'node:util';
import { limits } from '../../values/limits.js';
import type { ConfigTree } from '../../values/tree.js';
import { compileSchema } from '../../values/validation/json-schema.js';
import type { ConfigValidator, ValidatorIssue } from '../../values/validation/validate.js';
import { loadPatternCheck } from './pattern-check.js';
import { replacedDenyRules, unknownServices } from './rule-checks.js';

/** The application whose documents say how traffic goes, in every namespace. */
export const TRAFFIC_APPLICATION = 'mesh';

/** Finds what no proxy would accept: what the schema rejects, and invalid regular expressions. */
export type TrafficCheck = (values: ConfigTree) => readonly TrafficIssue[];

/** The part of a registry that tells where routes can lead. */
export interface TrafficTargets extends CallerSource {
  services(): Promise<readonly string[]>;
  instances(service: string): Promise<readonly { readonly version?: string | undefined }[]>;
}

let loaded: Promise<TrafficCheck> | undefined;

/** Loads the schema and RE2 at the first call, since most programs never release traffic documents. */
export function loadTrafficCheck(): Promise<TrafficCheck> {
  loaded ??= Promise.all([import('@corral/mesh'), loadPatternCheck()]).then(([mesh, checkPatterns]) => {
    const schema = compileSchema(mesh.trafficSchema, 'schema of traffic');
    return (values) => {
      const issues = schema(values);
      return issues.length > 0 ? issues : checkPatterns(mesh.patternsIn(values));
    };
  });
  return loaded;
}

/** The validators of a store with the check of traffic documents, which runs before the caller's own for that application. */
export function withTrafficCheck(
  validators: ReadonlyMap<string, ConfigValidator>,
): ReadonlyMap<string, ConfigValidator> {
  const validator: ConfigValidator = async (config, profiles, unmerged = [], previous) => {
    const [check, { misplacedSecurity }] = await Promise.all([loadTrafficCheck(), import('@corral/mesh')]);
    // Only at a release: proxies must go on following documents that are already stored.
    const issues = [...check(config.values), ...misplacedSecurity(config.values)];
    if (issues.length > 0) return issues;
    const { meshSecurity = {} } = config.values as TrafficConfig;
    const own = await validators.get(TRAFFIC_APPLICATION)?.(config, profiles, unmerged, previous);
    return [...replacedDenyRules(meshSecurity, unmerged), ...(own ?? [])];
  };
  return new Map([...validators, [TRAFFIC_APPLICATION, validator]]);
}

/** `applicationValidators` for a store beside a registry: every changed route must lead to instances that exist now, and rules should. */
export function trafficTargetValidators(registry: TrafficTargets): ReadonlyMap<string, ConfigValidator> {
  const validator: ConfigValidator = async ({ values }, _profiles, _unmerged, previous) => {
    const { checkTargets, routeTargets } = await import('@corral/mesh');
    const config = values as TrafficConfig;
    const stored = (await previous?.()) ?? {};
    // Documents that an earlier library has released may be invalid.
    const before: TrafficConfig = (await loadTrafficCheck())(stored).length === 0 ? stored : {};
    const services = new Set(await registry.services());
    const versions = new Map<string, ReadonlySet<string>>();
    for (const service of new Set(routeTargets(config, before).map((target) => target.service))) {
      if (!services.has(service)) continue;
      const instances = await registry.instances(service);
      versions.set(service, new Set(instances.flatMap(({ version = [] }) => version)));
    }
    const issues = checkTargets(config, (service) => versions.get(service), before);
    if (issues.length > 0) return issues;
    return [
      ...(await bypassingCallers(config, before, registry)),
      ...unknownServices(config.meshSecurity ?? {}, [...services]),
    ];
  };
  return new Map([[TRAFFIC_APPLICATION, validator]]);
}

const NAMES_MAX = 10;

interface KnownCaller {
  readonly kind: string;
  readonly name: string;
  readonly service?: string | undefined;
}

/** The part of a registry that tells who calls a service. */
interface CallerSource {
  callers?(service: string): Promise<{ readonly callers: readonly KnownCaller[] }>;
}

/** Warns of the callers that choose instances themselves, for each service whose policy has changed. */
async function bypassingCallers(
  { services = {} }: TrafficConfig,
  before: TrafficConfig,
  registry: CallerSource,
): Promise<ValidatorIssue[]> {
  const warningsOf = async (called: string): Promise<ValidatorIssue[]> => {
    // A warning is not worth a failed release.
    const { callers = [] } = (await registry.callers?.(called).catch(() => undefined)) ?? {};
    const bypassing = callers.filter(({ kind }) => kind !== 'proxy' && kind !== 'platform');
    const names = [
      ...new Set(bypassing.map(({ kind, name, service }) => `${JSON.stringify(service ?? name)} (${kind})`)),
    ].sort();
    if (names.length === 0) return [];
    const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
    const message = `will not be followed by ${names.slice(0, NAMES_MAX).join(', ')}${more}, because only Envoy and proxyless gRPC read policies; to keep all calls from an instance, drain it`;
    return [{ path: `/services/${called}`, message, isWarning: true }];
  };
  const changed = Object.keys(services).filter((name) => !isDeepStrictEqual(services[name], before.services?.[name]));
  return (await Promise.all(changed.slice(0, limits.issuesMax).map(warningsOf))).flat();
}
