import { beginningsOf } from '../values/dotted-keys.js';

/**
 * A process may be unable to apply a good release while it runs. Acknowledgements carry only an error text, so this prefix marks that case.
 */
const NEEDS_RESTART = 'needs a restart';

/** The rejection of a release that changes values which the process has read at its start. */
export const restartReason = (paths: readonly string[]): string => `${NEEDS_RESTART} to apply ${paths.join(', ')}`;

/** The report of a release that changes variables which the process has got from its environment. */
export const hiddenReason = (names: readonly string[]): string =>
  `${NEEDS_RESTART} without ${names.join(', ')} in its environment, which wins over the release`;

/** Such a rejection does not count against the release. A new process still starts on the release, and a rollout waits for that. */
export const needsRestart = (error: string): boolean => error.startsWith(NEEDS_RESTART);

/** Returns a test of whether any of these rejections names a key. They may name it by its path, its section or its variable. */
export function restartTestOf(errors: readonly string[]): (key: string) => boolean {
  const plain = (name: string): string => name.toLowerCase().replace(/[^\p{L}\d]/gu, '');
  const names = errors.filter(needsRestart).flatMap((error) => error.slice(restartReason([]).length).split(', '));
  const waiting = new Set(names.map(plain));
  return (key) => waiting.size > 0 && [key, ...beginningsOf(key)].some((name) => waiting.has(plain(name)));
}

/** What a process that has taken a release cannot vouch for. */
export interface Reservations {
  /** The reason, if this release has itself changed a value that waits for a restart. The release is then reported as not applied. */
  readonly restartReason?: string | undefined;
  /** Whether any value waits for a restart, also one of an earlier release. Nothing shows yet that the process can start on it. */
  readonly isRestartPending?: boolean | undefined;
  /** Whether the program may not use some value. */
  readonly isUnconfirmed?: boolean | undefined;
}
