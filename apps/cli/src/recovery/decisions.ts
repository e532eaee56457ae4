/** The tree holds some decisions of operators, so restoring an earlier state undoes them. */

export interface Decision {
  /** Matches the znodes that hold the decision. The patterns allow a chroot in front. */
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
    paths: /\/corral\/tokens$/,
    text: 'Stored tokens: later ones are gone, and the others are as they were then, unless --revoked has named them. Check "corral token list".',
  },
  {
    paths: /\/corral\/acl$/,
    text: 'ACL changes: an identity that was removed later has access again. Repeat "corral acl close" or "corral cluster client".',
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

/** Returns the lines that warn of undone decisions, or none if there are no such decisions. */
export function undoneLines(decisions: readonly Decision[]): string[] {
  if (decisions.length === 0) return [];
  return ['Undoes later decisions; repeat those that still apply:', ...decisions.map(({ text }) => `  ${text}`)];
}
