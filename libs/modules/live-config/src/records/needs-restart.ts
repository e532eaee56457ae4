/** A process may be unable to apply a good release while it runs. It then reports a `RejectionReason` with `needsRestart`. */
import { beginningsOf } from '../values/dotted-keys.js';
import type { RejectionReason } from './acknowledgement.js';

/** The rejection of a release that changes values which the process has read at its start. */
export const restartReason = (waitingKeys: readonly string[]): RejectionReason => ({
  error: `needs a restart to apply ${waitingKeys.join(', ')}`,
  needsRestart: true,
  waitingKeys,
});

/** The answer to a repeated command, from a process in which an earlier change still waits. One of 0.7.0 does not name the keys. */
export const pendingReason = (keys: readonly string[] = []): RejectionReason =>
  keys.length > 0 ? restartReason(keys) : { error: 'needs a restart to apply an earlier change', needsRestart: true };

/** The report of a release that changes variables which the process has got from its environment. A restart alone would not apply them. */
export const hiddenReason = (names: readonly string[]): RejectionReason => ({
  error: `needs a restart without ${names.join(', ')} in its environment, which wins over the release`,
  needsRestart: true,
});

/** Returns a test of whether any of these rejections names a key. They may name it by its path, its section or its variable. */
export function restartTestOf(rejections: readonly RejectionReason[]): (key: string) => boolean {
  const plain = (name: string): string => name.toLowerCase().replace(/[^\p{L}\d]/gu, '');
  const waiting = new Set(rejections.flatMap(({ waitingKeys = [] }) => waitingKeys.map(plain)));
  return (key) => waiting.size > 0 && [key, ...beginningsOf(key)].some((name) => waiting.has(plain(name)));
}

/** What a process that has taken a release cannot vouch for. */
export interface Reservations {
  /** The reason, if this release has itself changed a value that waits for a restart. The release is then reported as not applied. */
  readonly restartReason?: RejectionReason | undefined;
  /** Whether any value waits for a restart, also one of an earlier release. Nothing shows yet that the process can start on it. */
  readonly isRestartPending?: boolean | undefined;
  /** The keys of all those values. */
  readonly pendingKeys?: readonly string[] | undefined;
  /** The variables of the release for which the environment has another value. */
  readonly hiddenVariables?: readonly string[] | undefined;
  /** Whether the program may not use some value. */
  readonly isUnconfirmed?: boolean | undefined;
}
