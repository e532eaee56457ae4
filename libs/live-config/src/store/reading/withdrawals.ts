import type { CurrentRelease } from '../../layout/current-release.js';
import type { ReleaseRecord } from '../../layout/record.js';

/** Why releases were taken back, by their numbers. `records` are the newest releases, newest first. */
export function withdrawalsOf(records: readonly ReleaseRecord[], current: CurrentRelease): Map<number, string> {
  const { stable, removal, rollout, lastRollout } = current;
  const reasons = new Map<number, string>();
  /** The rollbacks that took effect, newest first. */
  const rollbacks: ReleaseRecord[] = [];
  records.forEach((record, i) => {
    const { release, parent, isGradual, rollbackOf } = record;
    if (release === rollout?.candidate.release) return;
    // A release is made from the one in force, so the next one shows whether a rollout was completed.
    const inForceAfter = records[i - 1]?.parent ?? stable?.release ?? removal?.release ?? 0;
    if (lastRollout?.release === release ? lastRollout.outcome !== 'completed' : isGradual && inForceAfter === parent) {
      const isLast = lastRollout?.release === release;
      reasons.set(
        release,
        isLast ? `${lastRollout.outcome.replace('-', ' ')}: ${lastRollout.reason}` : 'its rollout was not completed',
      );
      return;
    }
    const undoing = rollbacks.findLast((later) => later.rollbackOf! < release);
    if (undoing !== undefined) reasons.set(release, `rolled back by release ${undoing.release}`);
    if (rollbackOf !== undefined) rollbacks.push(record);
  });
  return reasons;
}
