import { HostClock, withDeadline } from '@corral/client/internal';
import type { Address } from '../../address.js';
import { NOWHERE } from './info.js';
import { isDenied, isRefused, type RedisCli } from './redis-cli.js';

const ATTEMPT_MS_MAX = 3000;
const PAUSE_MS = 2000;
/** These last at least an hour, after which a primary without replicas has by default taken a new replication id. */
const ATTEMPTS_MAX = 1800;

/**
 * Demotes the primary from which a promoted server has replicated, because that one goes on answering writes if its agent and its watchdog
 * have both died. Only a primary that still has `replicationId` is touched, and every later promotion changes that id.
 * Resolves with whether it has demoted the server. @throws if the signal aborts
 */
export async function demotePredecessor(
  cli: RedisCli,
  address: Address,
  replicationId: string,
  signal: AbortSignal,
): Promise<boolean> {
  const attempt = (limit: AbortSignal): Promise<boolean> =>
    cli.visit(address, async (old) => {
      const info = await old.info(limit);
      if (!info.isPrimary || info.replicationId !== replicationId) return false;
      await old.run(['REPLICAOF', ...NOWHERE.split(' ')], limit);
      await old.call(['CLIENT', 'KILL', 'TYPE', 'normal'], limit);
      return true;
    });
  for (let count = 0; count < ATTEMPTS_MAX; count += 1) {
    try {
      return await withDeadline({ timeoutMs: ATTEMPT_MS_MAX, signal }, attempt);
    } catch (error) {
      if (isRefused(error) || isDenied(error)) break;
      await HostClock.system.sleep(PAUSE_MS, signal);
    }
  }
  return false;
}
