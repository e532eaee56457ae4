import type { Scope } from '@corral/live-config';
import {
  type Ack,
  type ConfigClient,
  type EndingData,
  endingNameOf,
  numbersOf,
  PROGRAM,
  releasesFor,
  type ScopeReader,
  trialKey,
  trialsOf,
  writeEnding,
} from '@corral/live-config/internal';
import type { HostClock } from '@corral/timing';

/** Platforms name this holder in their records. The lease of a record with another holder is unknown to their roll calls. */
export const HOLDER = 'platforms';

export interface HostingParts {
  readonly client: ConfigClient;
  readonly reader: ScopeReader;
  readonly clock: HostClock;
}

export interface HowEnded extends Pick<EndingData, 'ending'> {
  /** The rollouts whose release the subscriber was given. If they are not known, it counts for every rollout that selects it. */
  readonly trials?: readonly string[] | undefined;
  /** The releases that the subscriber was sent last, or `current` if it is ending right now. Default: those that it has answered. */
  readonly given?: EndingData['given'] | 'current';
}

/**
 * Writes the ending of a subscriber. Call it before the record is deleted or overwritten. If the deletion then fails, the ending does not
 * count, because the record is still there.
 */
export async function recordEnding(
  { client, clock, reader }: HostingParts,
  scope: Scope,
  known: Ack,
  how: HowEnded,
): Promise<void> {
  const name = endingNameOf(known);
  if (name === undefined) return;
  let { given, trials } = how;
  if (trials === undefined || given === 'current') {
    const [defaults, own] = await Promise.all([reader.current({ namespace: scope.namespace }), reader.current(scope)]);
    const current = { defaults: defaults.current, own: own.current };
    trials ??= trialsOf(current, known).map(trialKey);
    if (given === 'current') given = numbersOf(releasesFor(current, known));
  }
  const { defaultsRelease, release } = known.failed ?? known;
  given ??= { release, defaultsRelease };
  const ending = {
    ending: how.ending,
    host: known.host,
    program: known.labels[PROGRAM],
    endedAtMs: clock.wallClockMs(),
    trials,
    given,
  };
  await writeEnding(client, reader.paths(scope), name, ending);
}
