import { HostClock, pauseUnlessAborted } from '@corral/timing';
import type { RejectingSubscriber, ScopeStatus } from '../records/types.js';
import { comparisonInWords } from '../rollout/requests/requests-gate.js';
import { surveyOf } from '../rollout/requests/survey.js';
import type { ConfigStore } from '../store/config-store.js';
import type { Scope } from '../values/names.js';

const POLL_MS = 500;

/** Where the rollout of a release stands. */
export interface RolloutProgress {
  readonly release: number;
  /** `withdrawn` means that the rollout was aborted or rolled back, and that a later rollout has overwritten the record of which it was. */
  readonly status: 'aborted' | 'awaiting-promotion' | 'completed' | 'rolled-back' | 'soaking' | 'withdrawn';
  /** The current stage, counted from 1. Both `stage` and `stages` are 0 once the rollout has ended. */
  readonly stage: number;
  readonly stages: number;
  /** The number of subscribers that the stages so far select. `applied` counts those of them that run the release. */
  readonly selected: number;
  readonly applied: number;
  /** How many of `applied` have given no evidence that their program has loaded the release. The field is absent if there are none. */
  readonly delivered?: number | undefined;
  /** What the gate `requests` has counted in this stage, in one sentence for each group. */
  readonly requests?: readonly string[] | undefined;
  /** What the canaries of a completed rollout have shown. */
  readonly evidence?: readonly string[] | undefined;
  /** Why the rollout ended, or which subscriber rejects the release. */
  readonly reason: string;
}

type Source = Pick<ConfigStore, 'acknowledgement' | 'history' | 'status'>;

/** Yields the progress now and after each change, and ends with the rollout. A release that was not staged is `completed`. */
export async function* followRollout(
  store: Source,
  scope: Scope | string,
  release: number,
  { clock = HostClock.system, signal }: { readonly clock?: HostClock; readonly signal?: AbortSignal | undefined } = {},
): AsyncGenerator<RolloutProgress> {
  let last = '';
  for (; ; await pauseUnlessAborted(clock, POLL_MS, signal)) {
    signal?.throwIfAborted();
    const status = await store.status(scope, { signal });
    // A member that lags does not know the release yet.
    if (status.lastRelease < release) continue;
    if (status.rollout?.release !== release) {
      yield await outcomeOf(store, status, release, signal);
      return;
    }
    const { acknowledged, delivered, failed, subscribers } = await store.acknowledgement(scope, release, { signal });
    const survey = surveyOf(status.rollout);
    const progress: RolloutProgress = {
      release,
      status: status.rollout.status,
      stage: status.rollout.stage + 1,
      stages: status.rollout.stages.length,
      selected: subscribers,
      applied: acknowledged,
      ...(delivered !== undefined && { delivered }),
      ...(survey !== undefined && { requests: survey.groups.map(comparisonInWords) }),
      reason: failed[0] === undefined ? '' : rejectionInWords(failed[0]),
    };
    if (JSON.stringify(progress) !== last) yield progress;
    last = JSON.stringify(progress);
  }
}

const rejectionInWords = ({ error, instanceId, needsRestart }: RejectingSubscriber): string =>
  needsRestart === true ? `${instanceId} ${error}` : `${instanceId} rejected it (${error})`;

async function outcomeOf(
  store: Source,
  { lastRollout, scope }: ScopeStatus,
  release: number,
  signal: AbortSignal | undefined,
): Promise<RolloutProgress> {
  const ended = { release, stage: 0, stages: 0, selected: 0, applied: 0 };
  if (lastRollout?.release === release)
    return { ...ended, status: lastRollout.outcome, reason: lastRollout.reason, evidence: lastRollout.evidence };
  const [info] = await store.history(scope, { before: release + 1, limit: 1, signal });
  const reason = info?.release === release ? info.withdrawn : 'the release is no longer retained';
  return { ...ended, status: reason === undefined ? 'completed' : 'withdrawn', reason: reason ?? '' };
}
