import { theNamespace } from '@corral/api/internal';
import { ForbiddenError, type Scope } from '@corral/live-config';
import { describeScope, type Rights, type StoredCaller } from '@corral/live-config/internal';
import { ANONYMOUS, mayDo, rightsOf } from '@corral/serving';
import type { TokenStore } from '../../core/security/token-store.js';

/** Returns what the author of a scheduled change may do now. @throws ForbiddenError if it may no longer change the scope */
export async function presentRightsOf(
  tokens: TokenStore,
  author: StoredCaller | undefined,
  scope: Scope,
): Promise<Rights> {
  if (tokens.isOpen) return rightsOf(ANONYMOUS);
  if (author === undefined)
    throw new ForbiddenError('it was scheduled without a token, which the platform requires; schedule it with one');
  const caller = await tokens.findAgain?.(author);
  if (caller === undefined)
    throw new ForbiddenError(`the token "${author.name}" of its author was revoked, or has expired`);
  if (!mayDo(caller, 'editor', theNamespace(scope)))
    throw new ForbiddenError(`the token "${author.name}" of its author may no longer change ${describeScope(scope)}`);
  return rightsOf(caller);
}
