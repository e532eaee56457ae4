import { Option } from '@commander-js/extra-typings';
import type { ConfigApi, RequestOf } from '@corral/api';
import type { ReleasePlan, ReleaseResult } from '@corral/live-config';
import { checkScope } from '@corral/live-config/internal';
import { printRelease, type ReleaseOptions, rolloutOf } from './document-options.js';
import { type StoreOptions, withStore } from './with-store.js';

export const dryRunOption = () => new Option('--dry-run', 'only show the plan: changed values, stages and canaries');

/** Publishes a change, or with `--dry-run` asks for its plan. */
export function publishOrPlan(
  store: ConfigApi,
  { dryRun }: { readonly dryRun?: boolean | undefined },
  request: RequestOf<ConfigApi['publish']>,
): Promise<ReleasePlan | ReleaseResult> {
  if (dryRun !== true) return store.publish(request);
  const {
    allowRefusals: _refusals,
    allowSlower: _slower,
    comment: _comment,
    promotedFrom: _origin,
    watchMs: _watchMs,
    ...change
  } = request;
  return store.planRelease(change);
}

/** Publishes or plans a change as the flags of its command say, and prints the outcome. */
export async function releaseChange(
  scope: string,
  options: ReleaseOptions &
    StoreOptions & { readonly dryRun?: boolean | undefined; readonly emergency?: string | undefined },
  change: Partial<RequestOf<ConfigApi['publish']>>,
): Promise<void> {
  const { comment, emergency } = options;
  const result = await withStore(options, (store) =>
    publishOrPlan(store, options, {
      ...checkScope(scope),
      changes: [],
      comment,
      emergency,
      ...rolloutOf(options),
      ...change,
    }),
  );
  await printRelease(options, scope, result);
}
