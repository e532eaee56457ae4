import { ProblemError } from '@corral/api';
import type { Requester } from '@corral/serving';
import type { Ensemble } from '../../core/ensemble/ensemble.js';
import type { Call } from '../../core/operations/call.js';
import type { FollowKinds } from './follow-kinds.js';

/** What the parts of a link know of it. */
export interface LinkContext extends Requester {
  readonly ensemble: Ensemble;
  readonly kinds: FollowKinds;
  /** Whether a message is waiting for its answer. Otherwise the process may have told another platform something newer. */
  readonly isHeld: boolean;
  readonly absence: { readonly absentMs: () => number };
  /** A part calls this when it may have news, or has finished its work. */
  readonly changed: () => void;
}

/** Returns the call for an operation that outlasts its message. The operation writes nothing once `isWanted` is false. */
export function callFor({ address, caller }: Requester, isWanted: () => boolean, callerHeader?: string): Call {
  return {
    address,
    caller,
    callerHeader,
    subject: undefined,
    checkConnected: () => {
      if (!isWanted()) throw new ProblemError('stopping', 'a later message has replaced this one');
    },
    whileConnected: () => Promise.reject(new Error('an operation that waits for a grant cannot run on a link')),
  };
}
