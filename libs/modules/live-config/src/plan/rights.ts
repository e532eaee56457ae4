import type { Login } from '../records/scheduled-change.js';
import type { Scope } from '../values/names.js';

/** What a platform's caller may do beyond its operation. A store without rights is limited only by the ACLs of its connection. */
export interface Rights {
  /** The name of the caller's token, for refusals. */
  readonly name: string;
  /** Set for a user of an OpenID provider. */
  readonly login?: Login | undefined;
  mayRead(scope: Scope): boolean;
  /** For the defaults of a namespace, this includes the shared values. */
  mayReadSecrets(scope: Scope): boolean;
  /** Returns the only sections that the caller may change, or `undefined` if it may change every key. */
  sectionsIn(scope: Scope): readonly string[] | undefined;
}

/** Whether the caller may change secrets only without seeing them. */
export const isBlindIn = (scope: Scope, rights: Rights | undefined): boolean => rights?.mayReadSecrets(scope) === false;
