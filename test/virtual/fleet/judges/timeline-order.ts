import type { TimelineEvent } from '@corral/api';
import { isDeepStrictEqual } from 'node:util';
import { Violation } from '../world/violation.js';

/** What a run has done to a world in which nothing else happens. */
export interface TimelineScript {
  readonly expected: readonly string[];
  /** Times in which no platform could observe: elections of a leader, and outages of all platforms. */
  readonly blackoutCount: number;
  readonly stopCount: number;
  readonly crashCount: number;
  /** Cuts and freezes, which may or may not end a platform's session. */
  readonly pauseCount: number;
}

/** Side effects, whose place among the incidents the simulation does not control. */
const UNORDERED = /^(?:server\.|timeline\.|operator\.|preservation\.|failover\.candidate)/u;

const lineOf = ({ kind, process, release }: TimelineEvent): string => `${kind} ${process ?? release ?? ''}`;

/** `views`: what each platform answers at the end, and what a stream has delivered during the run. @throws Violation */
export function checkTimelineOrder(views: readonly (readonly TimelineEvent[])[], script: TimelineScript): void {
  const { blackoutCount, crashCount, expected, pauseCount, stopCount } = script;
  const [events = []] = views;
  const require = (holds: boolean, invariant: string, problem: string): void => {
    if (!holds) throw new Violation(invariant, problem);
  };
  const requireCount = (invariant: string, kind: string, min: number, max: number): void => {
    const { length } = events.filter((event) => event.kind === kind);
    require(length >= min && length <= max, invariant, `${length} events are ${kind}, not ${min} to ${max}`);
  };
  require(views.every((view) => isDeepStrictEqual(view, events)), 'Agreement', 'the views differ');
  require(events.every(({ id }, at) => id === at + 1), 'Agreement', 'the ids are not consecutive');

  const lines = events.filter(({ kind }) => !UNORDERED.test(kind)).map(lineOf);
  requireSameLines(expected, lines);

  requireCount('Exactly once', 'server.stopped', stopCount, stopCount);
  requireCount('Exactly once', 'server.lost', crashCount, crashCount + pauseCount);
  requireCount('Gaps', 'timeline.gap', Math.min(1, blackoutCount), blackoutCount);
}

function requireSameLines(expected: readonly string[], lines: readonly string[]): void {
  const at = [...expected, undefined].findIndex((line, index) => line !== lines[index]);
  if (at < 0) return;
  const invariant = isDeepStrictEqual(lines.toSorted(), expected.toSorted()) ? 'Order' : 'Exactly once';
  const what = `incident ${at + 1} is "${expected[at]}", but the timeline has "${lines[at]}"`;
  throw new Violation(invariant, what);
}
