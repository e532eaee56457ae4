/** What a member tells `corral status` and `corral doctor` about itself. */
import type { MemberStatus } from '@corral/member';
import type { MemberProblem } from '@corral/net';
import { isDiskFullError } from '@corral/storage';
import type { CertificateFigures } from '../../metrics/member-metrics.js';
import { type DiskSpace, FREE_BYTES_MIN } from '../files/disk-space.js';

const MIB = 1_048_576;
/** Twice the longest pause between two attempts at a snapshot. */
const SNAPSHOT_RETRY_MS_MAX = 120_000;

export interface MemberCondition {
  /** Undefined until the member has opened its files. */
  readonly status: Pick<MemberStatus, 'ensemble' | 'failure' | 'mode'> | undefined;
  readonly disks: readonly DiskSpace[];
  readonly certificates: readonly CertificateFigures[];
  /** When a snapshot from the leader last could not be stored; 0 if never. */
  readonly snapshotFailedAtMs: number;
  /** Since 1970. */
  readonly nowMs: number;
}

/** Causes come before their effects. */
export function memberProblems(condition: MemberCondition): MemberProblem[] {
  return [...diskProblems(condition.disks), ...certificateProblems(condition), ...reasonsNotToServe(condition)];
}

export function diskProblems(disks: readonly DiskSpace[]): MemberProblem[] {
  return disks
    .filter(({ freeBytes }) => freeBytes < FREE_BYTES_MIN)
    .map(({ directory, freeBytes, sizeBytes }) => ({
      cause: `The disk of its ${directory} directory is full: ${Math.floor(freeBytes / MIB)} of ${Math.round(sizeBytes / MIB)} MiB are free`,
      remedy: "free space or enlarge the disk; do not delete the member's own files",
    }));
}

function certificateProblems({ certificates, nowMs }: MemberCondition): MemberProblem[] {
  return certificates
    .filter(({ expiresAtMs }) => expiresAtMs <= nowMs)
    .map(({ expiresAtMs, name }) => ({
      cause: `The certificate of its ${name} expired at ${new Date(expiresAtMs).toISOString()}`,
      remedy: 'put a renewed certificate in the same file; no restart is needed',
    }));
}

function reasonsNotToServe({ nowMs, snapshotFailedAtMs, status }: MemberCondition): MemberProblem[] {
  if (status?.failure !== undefined) {
    const [reason, remedy] = isDiskFullError(status.failure)
      ? ['its disk was full', 'free some space; it then continues by itself']
      : ['of an error', 'repair what its log names, and restart it'];
    return [{ cause: `It has stopped writing because ${reason}`, remedy }];
  }
  if (status?.ensemble === undefined || (status.mode !== 'looking' && status.mode !== 'read-only')) return [];
  if (nowMs - snapshotFailedAtMs < SNAPSHOT_RETRY_MS_MAX) {
    const remedy = 'free enough space for a copy of the tree, or repair what its log names; it retries by itself';
    return [{ cause: "It cannot store the leader's snapshot", remedy }];
  }
  const { isWaitingForData, state } = status.ensemble;
  if (isWaitingForData !== true) return [];
  if (state.serverState !== 'looking') {
    return [{ cause: 'It has no data, and waits for that of the leader', remedy: 'wait until it has synchronized' }];
  }
  return [
    {
      cause: 'It has no data, and does not count towards a quorum until the others have elected a leader',
      remedy:
        'mount its data, or start the members that are down; if their data is lost, see docs/reference/ensembles.md#replace-a-members-disk',
    },
  ];
}
