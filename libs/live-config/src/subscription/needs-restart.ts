/** A process may be unable to take a good release while it runs. Acknowledgements carry only a text, so its beginning says that. */
const NEEDS_RESTART = 'needs a restart';

/** The rejection of a release that changes values which the process has read at its start. */
export const restartReason = (paths: readonly string[]): string => `${NEEDS_RESTART} to apply ${paths.join(', ')}`;

/** Such a rejection holds nothing against the release, so a new process starts on it, and a rollout waits for that. */
export const needsRestart = (error: string): boolean => error.startsWith(NEEDS_RESTART);
