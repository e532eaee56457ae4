import type { StoredCaller } from '@corral/live-config/internal';
import { ANONYMOUS, type Caller } from '@corral/serving';
import type { Revocations } from './revocations.js';

/** Finds the caller of a token. */
export interface TokenStore {
  /** Whether authentication is off. */
  readonly isOpen: boolean;
  /** Absent while authentication is off. */
  readonly revocations?: Revocations;
  /** Looks at a token that `find` does not know yet, where that takes a while. */
  verify?(token: string): Promise<void> | undefined;
  /** The caller with this token; `undefined`: the token is unknown. */
  find(token: string): Caller | undefined;
  /** The caller whom a certificate of this subject stands for, in the form of RFC 2253. */
  findByCertificate?(subject: string): Caller | undefined;
  /** Returns the author of a scheduled change with its present grants, or `undefined` if it has no valid token any more. */
  findAgain?(caller: StoredCaller): Promise<Caller | undefined>;
  /** Whether the caller's token is still valid, with the same grants. */
  isCurrent(caller: Caller): boolean;
  /** Calls the listener when callers may have changed. */
  onChange(listener: () => void): void;
  close(): void;
}

/** Authentication is off. */
export const OPEN_STORE: TokenStore = {
  isOpen: true,
  find: () => ANONYMOUS,
  isCurrent: () => true,
  onChange: () => undefined,
  close: () => undefined,
};

/** The token file cannot be used. The message names file, line and what is allowed. */
export class TokenFileError extends Error {
  override readonly name = 'TokenFileError';

  constructor(file: string, line: number | undefined, sentence: string, options?: ErrorOptions) {
    super(`${file}${line === undefined ? '' : `:${line}`}: ${sentence}`, options);
  }
}
