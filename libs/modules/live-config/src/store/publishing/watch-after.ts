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
  watchAfterUndo,
} from '../../records/release-watch.js';

/** An emergency or a rollback ends a watch, and has none unless it asks for one, because undoing it would bring the incident back. */
export const isUnwatched = ({ emergency, rollbackOf }: ReleaseRecord, { watchMs }: JudgingOptions): boolean =>
  (emergency ?? rollbackOf) !== undefined && watchMs === undefined;

export function watchAfter(
  { watch }: CurrentRelease,
  record: ReleaseRecord,
  isStaged: boolean,
  judging: JudgingOptions = {},
): ReleaseWatch | undefined {
  const { author, changes, emergency, parent, release, rollbackOf } = record;
  if (record.isTest === true) return watch;
  if (isStaged) return suspendWatch(watch);
  const isAutomaticUndo = author === CONTROLLER && emergency === true;
  const leavesUnproven = watch !== undefined && isOpen(watch) && (rollbackOf ?? Infinity) > baselineOf(watch);
  if (isAutomaticUndo && leavesUnproven) return watchAfterUndo(watch, release, parent);
  if (isUnwatched(record, judging)) return undefined;
  if (changes.length === 0) return continueWatch(watch, release);
  return startWatch(release, parent, judging, (emergency ?? rollbackOf) === undefined ? watch : undefined);
}
