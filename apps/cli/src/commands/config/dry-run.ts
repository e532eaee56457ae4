import { Option } from '@commander-js/extra-typings';
import { type ConfigApi, isProblem, ProblemError, type RequestOf } from '@corral/api';
import type { ReleasePlan, ReleaseResult } from '@corral/live-config';

export const dryRunOption = () => new Option('--dry-run', 'only show the plan: changed values, stages and canaries');

/** Publishes a change, or with `--dry-run` asks for its plan. */
export function publishOrPlan(
  store: ConfigApi,
  { dryRun }: { readonly dryRun?: boolean | undefined },
  request: RequestOf<ConfigApi['publish']>,
): Promise<ReleasePlan | ReleaseResult> {
  const { application, changes, edits, emergency, namespace, rollout, strategy } = request;
  const answer =
    dryRun === true
      ? store.planRelease({ namespace, application, changes, edits, emergency, rollout, strategy })
      : store.publish(request);
  return answer.catch(explainOldPlatform);
}

/** The commands send only valid types and paths, so a platform that refuses one does not know the field. */
function explainOldPlatform(cause: unknown): never {
  const errors = isProblem(cause, 'invalid-input') ? cause.extras.errors : undefined;
  if (errors?.some(({ field }) => /^edits\[\d+\]\.(?:type|path)$/u.test(field)) !== true) throw cause;
  const detail =
    'the platform is too old for --type and for quoted steps in a key; upgrade its hosts, or use "corral config edit"';
  throw new ProblemError('platform-too-old', detail, { cause });
}
