import type { AuditOpener } from '@corral/platform';
import { HostClock } from '@corral/timing';

const FILE_BYTES_MAX = 104_857_600;
const FILES_MAX = 30;

/** Platforms keep their audit log in the same form as coordinators. */
export const openAudit: AuditOpener = async (directory, logger) => {
  const { AuditLog } = await import('@corral/coordinator');
  const files = { directory, name: 'platform', fileBytesMax: FILE_BYTES_MAX, filesMax: FILES_MAX };
  return new AuditLog({ ...files, logger, wallClockMs: HostClock.system.wallClockMs });
};
