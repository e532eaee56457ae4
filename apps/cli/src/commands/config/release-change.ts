import { Option } from '@commander-js/extra-typings';
import type { ConfigApi, RequestOf } from '@corral/api';
import type { ReleasePlan, ReleaseResult } from '@corral/live-config';
import { checkScope } from '@corral/live-config/internal';
import { printRelease, type ReleaseOptions, rolloutOf } from './document-options.js';
import { type StoreOptions, withStore } from './with-store.js';

type Request = RequestOf<ConfigApi['publish']>;

export interface ChangeFlags extends ReleaseOptions, StoreOptions {
  readonly dryRun?: boolean | undefined;
  readonly emergency?: string | undefined;
}

export const dryRunOption = () => new Option('--dry-run', 'only show the plan: changed values, stages and canaries');

/** Publishes a change, or with `--dry-run` asks for its plan. */
export function publishOrPlan(
  store: ConfigApi,
  { dryRun }: Pick<ChangeFlags, 'dryRun'>,
  request: Request,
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

/** Completes a change with what the flags of its command say. */
export function requestOf(scope: string, flags: ChangeFlags, change: Partial<Request>): Request {
  const { comment, emergency } = flags;
  return { ...checkScope(scope), changes: [], comment, emergency, ...rolloutOf(flags), ...change };
}

/** Publishes or plans a change, and prints the outcome. */
export async function releaseChange(scope: string, flags: ChangeFlags, change: Partial<Request>): Promise<void> {
  const result = await withStore(flags, (store) => publishOrPlan(store, flags, requestOf(scope, flags, change)));
  await printRelease(flags, scope, result);
}
