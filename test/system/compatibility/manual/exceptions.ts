/** The places in which today's build departs from the manual of the last release. To add a break, add its row to the changelog, and an entry here. */

export interface Exception {
  /** A part of the first cell of the break's row in the changelog's table "Before you upgrade". */
  readonly row: string;
  /** The names that have left the reference, as `reference.spec.ts` prints them. */
  readonly names?: readonly string[];
  /** The upgrade step, applied to the text of a page before its examples run. It replaces every occurrence of `from`, which must occur. */
  readonly edits?: readonly { readonly page: string; readonly from: string; readonly to: string }[];
}

export const EXCEPTIONS: readonly Exception[] = [
  {
    row: 'waits up to five minutes for a route or a job',
    names: [
      'http: Rollout > requests.groups[].evidence.expected',
      'http: Rollout > requests.groups[].evidence.logRatios',
      'http: Rollout > requests.groups[].evidence.succeeded',
      'http: Rollout > requests.groups[].evidence.variance',
      'http: Rollout > requests.groups[].failedInRow',
      'http: Rollout > requests.groups[].hadRequests',
      'http: Rollout > requests.groups[].refusing',
    ],
  },
  {
    row: 'release only what has changed in their file',
    names: [
      'http: ClaimDto',
      'http: ClaimDto > prune',
      'http: ClaimDto > scopes',
      'http: ClaimedScopeDto',
      'http: ClaimedScopeDto > application',
      'http: ClaimedScopeDto > documents',
      'http: ClaimedScopeDto > matched',
      'http: KeptKeyDto',
      'http: KeptKeyDto > cause',
      'http: KeptKeyDto > document',
      'http: KeptKeyDto > name',
      'http: KeptKeyDto > outdated',
      'http: KeptKeyDto > release',
      'http: KeyTable > owner',
      'http: KeyTable > owner.appliedAtMs',
      'http: KeyTable > owner.documents',
      'http: KeyTable > owner.matched',
      'http: KeyTable > owner.prune',
      'http: NamespacePlan > matched',
      'http: NamespacePlan > matched[].application',
      'http: NamespacePlan > matched[].release',
      'http: Release > source.kept',
      'http: Release > source.kept[].cause',
      'http: Release > source.kept[].document',
      'http: Release > source.kept[].name',
      'http: Release > source.kept[].outdated',
      'http: Release > source.kept[].release',
      'http: ReleasePlan > undoneEmergencies[].isOtherToken',
      'http: ScopePlan > adopted',
      'http: ScopePlan > isBlockedByKept',
      'http: ScopePlan > kept',
      'http: ScopePlan > kept[].cause',
      'http: ScopePlan > kept[].document',
      'http: ScopePlan > kept[].name',
      'http: ScopePlan > kept[].outdated',
      'http: ScopePlan > kept[].release',
      'http: ScopePlan > outsideEdits[].isOtherToken',
      'http: SourceDto > kept',
      'http: claimScopes',
      'http: claimScopes > POST /v1/config/namespaces/{namespace}/claim',
      'live-config: ConfigStore > claim',
      'live-config: FolderClaim',
      'live-config: FolderClaim > application',
      'live-config: FolderClaim > documents',
      'live-config: FolderClaim > matched',
      'live-config: FolderClaim > scopes',
      'live-config: KeptKey',
      'live-config: KeptKey > cause',
      'live-config: KeptKey > outdated',
      'live-config: KeptKey > release',
      'live-config: KeyTable > owner',
      'live-config: NamespacePlan > application',
      'live-config: NamespacePlan > matched',
      'live-config: NamespacePlan > release',
      'live-config: ScopePlan > adopted',
      'live-config: ScopePlan > isBlockedByKept',
      'live-config: ScopePlan > kept',
    ],
  },
  {
    row: 'An edit is read as the type of its key',
    edits: [
      { page: 'docs/guide/run.md', from: 'pool.workers=many', to: 'pool.workers=many --type string' },
      { page: 'docs/guide/tutorial.md', from: 'price=free', to: 'price=free --type string' },
    ],
  },
  {
    row: 'A job must say when it is called',
    edits: [
      { page: 'docs/guide/jobs.md', from: "{ scope: 'cluster' });", to: "{ scope: 'cluster', hasSchedule: true });" },
    ],
  },
  {
    row: 'The field `guarded`',
    names: [
      'grpc: ListResponse > guarded = 5',
      'grpc: WatchResponse > guarded = 5',
      'http: Instance > guarded',
      'http: InstanceChanges > guarded',
      'http: InstanceList > guarded',
      'api: SoakQuestion > takesAbilities',
      'http: SoakQuestion > takesAbilities',
    ],
  },
];

/** Returns a page of the last release's manual, as its reader has it after the upgrade steps. */
export function withUpgradeSteps(page: string, text: string): string {
  return EXCEPTIONS.flatMap(({ edits = [] }) => edits)
    .filter((edit) => edit.page === page)
    .reduce((before, { from, to }) => {
      if (!before.includes(from)) throw new Error(`${page} of the last release does not have the text ${from}`);
      return before.replaceAll(from, () => to);
    }, text);
}
