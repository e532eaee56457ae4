/** What a change is about. */
export type ChangedKind = 'application' | 'service' | 'failover-group' | 'shard-group' | 'znode' | 'session';

/** Something that happened. */
export interface ChangeView {
  readonly atMs: number;
  readonly kind: ChangedKind;
  /** `namespace/application` for an application, the path for a znode. */
  readonly name: string;
  readonly text: string;
  readonly by?: string;
}

/** What changed last. */
export interface ChangeList {
  readonly changes: readonly ChangeView[];
}
