import { COLLISION_REMEDIES } from '@corral/recipes/internal';
import type { Facts } from '../facts.js';
import type { Finding } from '../finding.js';

const UNKNOWN = {
  why: 'Whether the names of services and jobs collide is unknown, because these credentials could not read them.',
  fix: 'run the command with credentials that may read /corral/jobs',
};

/** Warns of jobs that two services share, and of services that run in two environments. */
export function judgeNames({ names }: Facts): Finding[] {
  return names.flatMap(({ collisions, place: where }): Finding[] => {
    if (collisions === undefined) return [{ severity: 'warning', where, ...UNKNOWN }];
    return collisions.map(({ collision, text }) => ({
      severity: 'warning',
      where,
      // Any service can choose these names, so they must not reach a terminal as control characters.
      why: `Names collide: ${text.replaceAll(/\p{Cc}/gu, '?')}.`,
      fix: COLLISION_REMEDIES[collision],
    }));
  });
}
