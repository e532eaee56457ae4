import type { DataDirectory } from './data-directory.js';
import { RECOVERY_TARGETS } from '../settings/settings.js';

/**
 * Why the agent must not start this server. An operator has restored it to stop at a target, usually just before a mistake, and as a standby it would
 * replay that mistake. A target without `recovery.signal` is only left over from an earlier restore.
 */
export async function whyRecoveryIsPending(data: DataDirectory, signal?: AbortSignal): Promise<string | undefined> {
  if (!data.hasData || !data.has('recovery.signal')) return undefined;
  for (const name of Object.keys(RECOVERY_TARGETS).filter((each) => each !== 'recovery_target_timeline')) {
    const value = await data.configured(name, signal);
    if (value === '') continue;
    return (
      `it was restored with ${name} = '${value}', and the agent would replay beyond that target. ` +
      'Start maintenance mode and run the recovery by hand; to use it as a standby instead, delete recovery.signal'
    );
  }
  return undefined;
}
