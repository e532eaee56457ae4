/**
 * Platforms of release 263d0b71 and earlier know no election for the jobs of this package. The one that has created an ephemeral znode
 * runs the job. The elected platform therefore takes that znode too, and waits while an earlier platform has it.
 */
import { ErrorCode } from '@corral/model';
import { type ConfigClient, hasCode } from '../ensemble/client-port.js';

/** Returns whether the znode belongs to this session now. */
export async function claimZnode(
  client: ConfigClient,
  path: string,
  id: string,
  signal: AbortSignal,
): Promise<boolean> {
  const there = await client.exists(path, { signal });
  if (there !== undefined) return there.ephemeralOwner === client.sessionId;
  try {
    await client.create(path, id, { mode: 'ephemeral', signal });
    return true;
  } catch (error) {
    if (hasCode(error, ErrorCode.nodeExists)) return false;
    throw error;
  }
}

/** Deletes the znode if it belongs to this session. It never rejects, because the znode also ends with the session. */
export async function releaseZnode(client: ConfigClient, path: string): Promise<void> {
  try {
    if ((await client.exists(path))?.ephemeralOwner === client.sessionId) await client.delete(path);
  } catch {
    // The session has ended, or another client has deleted the znode.
  }
}
