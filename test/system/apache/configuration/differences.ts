import type { Understood } from './understood-by-corral.js';

/** What two readers understand differently, a line for each name. */
export function differences(corral: Understood, apache: Understood): string[] {
  if (apache['refused'] !== undefined || corral['refused'] !== undefined) {
    if (apache['refused'] !== undefined && corral['refused'] !== undefined) return [];
    return [`Corral: ${corral['refused'] ?? 'taken'}`, `Apache: ${apache['refused'] ?? 'taken'}`];
  }
  return Object.keys({ ...corral, ...apache })
    .filter((name) => corral[name] !== apache[name])
    .map((name) => `${name}: Corral ${corral[name] ?? '-'}, Apache ${apache[name] ?? '-'}`);
}
