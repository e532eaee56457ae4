import type { Facts } from '../facts.js';
import type { Finding } from '../finding.js';

/** Warns of versions that have a share of the traffic and no serving instance. The fault is a team's, so it is no problem of the cluster. */
export function judgeMesh({ unservedVersions }: Facts): Finding[] {
  return unservedVersions.map(({ isReplaced, namespace, service, version }) => {
    // Any writer of a policy can choose these names, so they must not reach a terminal as control characters.
    const name = `${version} of ${service}`.replaceAll(/\p{Cc}/gu, '?');
    const effect = isReplaced
      ? 'its share goes to the other versions'
      : 'the calls of a route without another serving version fail';
    return {
      severity: 'warning',
      where: `${namespace}/mesh`,
      why: `Version ${name} has no serving instance, so ${effect}.`,
      fix: 'start an instance of that version, or take the version out of the traffic policy',
    };
  });
}
