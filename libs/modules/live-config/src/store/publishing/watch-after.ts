/** Says what a new release does to the watch of its scope. */
import { CONTROLLER } from '../../plan/supplies.js';
import type { CurrentRelease } from '../../records/current-release.js';
import type { ReleaseRecord } from '../../records/record.js';
import {
  baselineOf,
  continueWatch,
  isOpen,
  type JudgingOptions,
  type ReleaseWatch,
  startWatch,
  suspendWatch,
  watchAfterEmergency,
} from '../../records/release-watch.js';

/** An emergency or a rollback is not watched unless it asks for that, because undoing it would bring the incident back. */
export const isUnwatched = ({ emergency, rollbackOf }: ReleaseRecord, { watchMs }: JudgingOptions): boolean =>
  (emergency ?? rollbackOf) !== undefined && watchMs === undefined;

export function watchAfter(
  { watch }: CurrentRelease,
  record: ReleaseRecord,
  isStaged: boolean,
  judging: JudgingOptions = {},
): ReleaseWatch | undefined {
  const { author, changes, emergency, narrowsFlags, parent, release, rollbackOf } = record;
  if (record.isTest === true) return watch;
  if (isStaged) return suspendWatch(watch);
  const isAutomaticUndo = author === CONTROLLER && emergency === true;
  const isKillSwitch = narrowsFlags === true && judging.watchMs === undefined;
  const isExempt = isKillSwitch || isUnwatched(record, judging);
  // An emergency, such as the rotation of a leaked key, proves nothing about the changes before it.
  const isEmergencyChange = rollbackOf === undefined && isExempt;
  const leavesUnproven = watch !== undefined && isOpen(watch) && (rollbackOf ?? Infinity) > baselineOf(watch);
  if ((isAutomaticUndo || isEmergencyChange) && leavesUnproven) return watchAfterEmergency(watch, release, parent);
  if (isExempt) return undefined;
  if (changes.length === 0) return continueWatch(watch, release);
  return startWatch(release, parent, judging, (emergency ?? rollbackOf) === undefined ? watch : undefined);
}
