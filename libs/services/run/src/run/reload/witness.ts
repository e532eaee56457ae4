/** What is known of a reload so far. */
export type Evidence =
  | { readonly kind: 'loaded' }
  /** `busy`: the program is working on it, so it must not be repeated. `absent`: it may have been lost. */
  | { readonly kind: 'busy' | 'absent' | 'failed'; readonly reason: string };

/** Looks for evidence that the program has loaded the files with this checksum. An error counts as absent evidence. */
export type Inquiry = (checksum: string, signal: AbortSignal) => Promise<Evidence>;

/**
 * Notes the state of the program before a reload. `busy` if it is starting or reloading, so that later evidence could belong to earlier
 * files. @throws Error if the program cannot be observed
 */
export type Witness = (signal: AbortSignal) => Promise<Inquiry | 'busy'>;

export const LOADED: Evidence = { kind: 'loaded' };
/** The time limit of a command or a request that looks for evidence. */
export const INQUIRY_MS_MAX = 10_000;
