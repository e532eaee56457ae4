/** Decisions of operators that the tree holds, and that going back in time therefore undoes. */

export interface Decision {
  /** The znodes that hold it. The patterns allow a chroot in front. */
  readonly paths: RegExp;
  /** What is undone, and what to do about it. */
  readonly text: string;
}

export const DECISIONS: readonly Decision[] = [
  {
    paths: /\/corral\/identity$/,
    text: 'CA rotations: a CA that was distrusted later is trusted again, and signs. Repeat "corral mesh ca rotate --force".',
  },
  {
    paths: /\/corral\/acl$/,
    text: 'ACL changes: an identity that was removed later has access again. Repeat "corral acl close".',
  },
  {
    paths: /\/corral\/config\/[^_/][^/]*\/[^/]+\/current$/,
    text: 'Releases, rollbacks and removals of configuration, including mesh authorization rules and replaced secrets.',
  },
  {
    paths: /\/corral\/config\/_(?:policies|approvals)\//,
    text: 'Release policies and approvals: a proposal that was rejected later is open again.',
  },
  {
    paths: /\/failover\/[^/]+\/(?:pause|maintenance)$/,
    text: 'Pausing and resuming automatic failover, and maintenance mode. Check "corral failover status".',
  },
  { paths: /\/sharding\/[^/]+\/(?:definition|settings)$/, text: 'Changes, pins, drains and pauses of shard groups.' },
  { paths: /\/services\/[^/]+\/[^/]+$/, text: 'Drains and deregistrations of instances that outlast a session.' },
];

/** No lines without decisions. */
export function undoneLines(decisions: readonly Decision[]): string[] {
  if (decisions.length === 0) return [];
  return ['Undoes later decisions; repeat those that still apply:', ...decisions.map(({ text }) => `  ${text}`)];
}
