/**
 * The best evidence that canaries can give. With `requests` they count their requests, and with `health` they confirm that they have stayed
 * healthy. With `presence`, Corral knows only that they are still connected.
 */
export type EvidenceKind = 'health' | 'presence' | 'requests';

/** The subscribers of one application that run the same effective configuration. */
export interface PlannedGroup {
  readonly application: string;
  /** The profiles that set the group apart. Profiles without a document are left out. */
  readonly profiles: readonly string[];
  readonly subscribers: number;
  /** The subscribers that would get the release first, at most 100. The list is empty if no stage gives the group a canary. */
  readonly canaries: readonly string[];
  /** The stage in which the canaries would get the release, counted from 0. */
  readonly stage?: number | undefined;
  /** What the canaries can report: their `requests`, their `health`, or only their `presence`. */
  readonly evidence?: EvidenceKind | undefined;
}
