import type { TrafficConfig } from '@corral/mesh';
import { isDeepStrictEqual } from 'node:util';
import { limits } from '../../values/limits.js';
import type { ValidatorIssue } from '../../values/validation/validate.js';

const NAMES_MAX = 10;

interface KnownCaller {
  readonly kind: string;
  readonly name: string;
  readonly service?: string | undefined;
}

/** The part of a registry that tells who calls a service. */
export interface CallerSource {
  callers?(service: string): Promise<{ readonly callers: readonly KnownCaller[] }>;
}

/** Warns of the callers that choose instances themselves, for each service whose policy has changed. */
export async function bypassingCallers(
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
