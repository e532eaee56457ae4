import type { Logger } from '@corral/primitives';

/** Takes what each source says of its data, and logs only the changes. */
export function stalenessLog(logger: Logger): (isStale: boolean) => void {
  let wasStale = false;
  return (isStale) => {
    if (isStale === wasStale) return;
    wasStale = isStale;
    if (isStale) logger('warn', 'configuration and instances may be stale: the ensemble is unreachable');
    else logger('info', 'configuration and instances are current again');
  };
}
