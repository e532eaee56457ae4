/** The release that last changed a value. */
export interface KeyChange {
  readonly release: number;
  readonly author: string;
  readonly atMs: number;
  /** Set if the history was not followed further back. The value may then be older, and have another author. */
  readonly mayBeOlder?: boolean | undefined;
}
