/**
 * A bad release and an unrelated incident look alike, so the watch tests its suspicion: one replica runs without the changes. This file has
 * what the two kinds of experiment share. `route-experiment.ts` and `crash-experiment.ts` have their rules.
 */
import type { ReleaseNumbers } from '../../records/acknowledgement.js';
import type { Ending } from '../../records/ending.js';
import type { GoingBack } from '../../records/release-watch.js';
import type { Reading } from '../requests/readings.js';
import { shareOf } from '../routes/chance.js';
import type { RouteHistograms } from '../routes/histogram.js';
import { MARGIN } from '../routes/lines.js';
import type { RouteHistory } from '../routes/route-history.js';
import { type Finding, findWorseRoutes } from '../routes/route-rule.js';
import type { Outcome } from './search.js';

/** A recovery of all replicas must last this long, because many incidents come in waves. */
export const RECOVERED_MS = 50_000;
/** Each phase of an experiment ends after this time, even if there have been too few requests. */
export const PHASE_MS_MAX = 300_000;
const HARM = { symptoms: ['failed', 'refused', 'hung'], failureMs: 0, slowMs: 0, isLast: false } as const;

export interface Result {
  readonly outcome: Outcome;
  /** Completes a sentence such as "going back to release 1 …". */
  readonly text: string;
}

export const HELPED: Result = { outcome: 'helped', text: 'helped' };
export const NO_HELP: Result = { outcome: 'no help', text: 'did not help' };
export const ENDED: Result = { outcome: 'ended', text: 'did not help, because the fault ended by itself' };
export const STARTED_ONCE: Result = {
  outcome: 'ended',
  text: 'let a process start, but an outage may have ended just then, so the new secret stays unless starts fail again',
};
export const UNTRIED: Result = { outcome: 'unclear', text: 'could not be tried' };
export const harmed = ({ text }: Finding): Result => ({ outcome: 'harmed', text: `made it worse (${text})` });
export const unclear = ({ whole }: RouteHistory): Result =>
  whole.ms === 0 ? UNTRIED : { outcome: 'unclear', text: 'has shown no clear difference' };

/** An abrupt ending that the watch has learnt of in this round. */
export interface Crash extends Ending {
  /** The releases that the process had last reported, or zeros if it has ended before that. */
  readonly reported: ReleaseNumbers;
}

/** What the replicas of the suspected group have shown in one round. */
export interface Sides {
  readonly ms: number;
  /** The replicas that run without the changes. */
  readonly back: readonly Reading[];
  /** The replicas that run the release in force. */
  readonly rest: readonly Reading[];
  readonly crashedBack: readonly Crash[];
  readonly crashedRest: readonly Crash[];
}

/** The processes that are to run without the changes. */
export type Testers = Pick<GoingBack, 'programs' | 'replicas' | 'staying'>;

export interface Experiment {
  /** The value is `undefined` while all replicas are to run the release in force. */
  readonly testers: Testers | undefined;
  /** Takes one round, and returns the result once there is one. */
  step(sides: Sides): Result | undefined;
  /** Notes that a later release has given the tested keys other values, which may have repaired the fault. */
  noteNewValues(): void;
}

/** Returns what has got worse on the replicas that have gone back, as with a key that was revoked. `seen` are their counts from before. */
export function findHarms(history: RouteHistory, seen: RouteHistograms): Finding[] {
  const worse = findWorseRoutes(history.windows([]), { own: seen, others: new Map() }, HARM);
  return worse.filter(({ sampleOf }) => shareOf(sampleOf(seen)) < MARGIN);
}
