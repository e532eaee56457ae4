/**
 * A process may be unable to apply a good release while it runs. Acknowledgements carry only an error text, so this prefix marks that case.
 */
const NEEDS_RESTART = 'needs a restart';

/** The rejection of a release that changes values which the process has read at its start. */
export const restartReason = (paths: readonly string[]): string => `${NEEDS_RESTART} to apply ${paths.join(', ')}`;

/** Such a rejection does not count against the release. A new process still starts on the release, and a rollout waits for that. */
export const needsRestart = (error: string): boolean => error.startsWith(NEEDS_RESTART);
