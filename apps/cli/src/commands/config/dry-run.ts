import { Option } from '@commander-js/extra-typings';
import type { ConfigApi, RequestOf } from '@corral/api';
import type { ReleasePlan, ReleaseResult } from '@corral/live-config';

export const dryRunOption = () => new Option('--dry-run', 'only show the plan: changed values, stages and canaries');

/** Publishes a change, or with `--dry-run` asks for its plan. */
export function publishOrPlan(
  store: ConfigApi,
  { dryRun }: { readonly dryRun?: boolean | undefined },
  request: RequestOf<ConfigApi['publish']>,
): Promise<ReleasePlan | ReleaseResult> {
  const { application, changes, edits, emergency, namespace, rollout, strategy } = request;
  return dryRun === true
    ? store.planRelease({ namespace, application, changes, edits, emergency, rollout, strategy })
    : store.publish(request);
}
