import type { ScopeStatus } from '../../../common/api/types.js';

type Watch = Pick<NonNullable<ScopeStatus['watch']>, 'base' | 'earlierBases' | 'restores'>;

/** Returns the release that a suspect's notice offers. After several unproven releases, the previous one may be the suspect itself. */
export const rollbackTargetOf = ({ base, earlierBases, restores }: Watch): number =>
  restores ?? earlierBases?.at(-1) ?? base;
