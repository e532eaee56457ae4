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
  if (dryRun !== true) return store.publish(request);
  const { application, changes, edits, emergency, file, force, namespace, reapply, rollout, strategy } = request;
  return store.planRelease({
    namespace,
    application,
    changes,
    edits,
    emergency,
    file,
    force,
    reapply,
    rollout,
    strategy,
  });
}
