import type { ConfigApi } from '@corral/api';
import type { HostClock } from '@corral/client/internal';
import type { AcknowledgementReport } from '@corral/live-config';
import { checkScope, clockOn, followRollout, type RolloutProgress } from '@corral/live-config/internal';
import type { ConnectionOptions } from '../../ensemble/connection-options.js';
import { hostOf } from '../../host/system-host.js';
import type { OutputOptions } from '../../output/output-option.js';
import { printLines } from '../../print-lines.js';
import { printable } from './as-code/plan-lines.js';

const SHARE = 0.95;
const APPLY_MS = 30_000;
const POLL_MS = 250;

/** Prints a line of progress. */
export type Say = (line: string) => Promise<void>;

/** How a command waits for a release. */
export interface Waiting {
  readonly wait: number | true | undefined;
  readonly say: Say;
  readonly clock: HostClock;
}

/** Progress goes to standard error while standard output is for a program. */
const sayWith =
  ({ output }: OutputOptions): Say =>
  async (line) =>
    output === 'table' ? printLines([printable(line)]) : console.error(printable(line));

export const waitingOf = (options: ConnectionOptions & OutputOptions, wait: Waiting['wait']): Waiting => ({
  wait,
  say: sayWith(options),
  clock: hostOf(options).clock,
});

/** The report of a withdrawn release counts no subscriber, and is not reached. */
export const isApplied = ({ acknowledged, reached, subscribers }: AcknowledgementReport): boolean =>
  subscribers === 0 ? reached : acknowledged >= SHARE * subscribers;

/**
 * Follows the rollout of a release, if it has one, and then waits until the subscribers have applied it. A number in `wait` limits
 * both; otherwise the rollout takes as long as it takes. Resolves with the reason if the release is not in force.
 */
export async function awaitRelease(
  store: ConfigApi,
  scope: string,
  release: number,
  { clock, say, wait }: Waiting,
): Promise<string | undefined> {
  const signal = typeof wait === 'number' ? clock.timeout(wait) : undefined;
  const failure = async (reason: string): Promise<string> => say(reason).then(() => reason);
  try {
    for await (const progress of followRollout(sourceOf(store), scope, release, {
      clock: clockOn(clock),
      signal,
    })) {
      const line = `${scope} ${release}: ${progressInWords(scope, progress)}`;
      if (progress.stages > 0) await say(line);
      else if (progress.status !== 'completed') return await failure(line);
    }
  } catch (error) {
    if (signal?.aborted !== true) throw error;
    return failure(`${scope} ${release}: not finished after ${wait} ms; the rollout continues`);
  }
  for (const ends = signal ?? clock.timeout(APPLY_MS); ; await clock.sleep(POLL_MS)) {
    const report = await store.acknowledgement({ ...checkScope(scope), release });
    const { laggingCount, summary } = report;
    if (isApplied(report)) return say(summary).then(() => undefined);
    if (laggingCount === 0 || ends.aborted) return failure(summary);
  }
}

const sourceOf = (store: ConfigApi): Parameters<typeof followRollout>[0] => ({
  status: (scope, call) => store.status(checkScope(scope), call),
  acknowledgement: (scope, release, call) => store.acknowledgement({ ...checkScope(scope), release }, call),
  history: async (scope, { signal, ...range } = {}) => [
    ...(await store.history({ ...checkScope(scope), ...range }, { signal })).releases,
  ],
});

function progressInWords(scope: string, { applied, reason, selected, stage, stages, status }: RolloutProgress): string {
  if (stages === 0) return `${status.replace('-', ' ')}: ${reason}`;
  const next = status === 'awaiting-promotion' ? `waiting for: corral config promote ${scope}` : reason;
  return `stage ${stage} of ${stages}, applied by ${applied} of ${selected} selected${next && `; ${next}`}`;
}
