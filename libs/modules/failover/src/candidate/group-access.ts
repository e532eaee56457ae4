import type { Client, Timers } from '@corral/client';
import { NO_SESSION } from '@corral/primitives';
import { Election, type Grant } from '@corral/recipes';
import { deleteOwn } from '../group/delete-own.js';
import { type GroupTree, type GroupZnode, SessionTree } from '../group/group-tree.js';
import type { Layout } from '../group/layout.js';
import type { CandidateSettings } from '../options.js';

/** Stores the znode that lists a candidate for as long as its process lives. */
export interface CandidateSeat {
  /** Whether a lease keeps the znode. If so, renewals rewrite the znode, and the end of a session does not remove it. */
  readonly isLeased: boolean;
  owns(znode: GroupZnode): boolean;
  /** Creates or updates the znode, unless another process has it. `data` is called when the write is sent. */
  write(data: () => string): Promise<void>;
  /** Deletes the znode if it is this candidate's. It never rejects. */
  remove(): Promise<void>;
}

/** What one run of a candidate needs from Corral. The rules of a failover are the same whether a session or platforms provide it. */
export interface GroupAccess {
  readonly timers: Timers;
  readonly tree: GroupTree;
  readonly seat: CandidateSeat;
  /** How long a grant outlasts its last renewal. A session has no lease. */
  readonly leaseMs?: number;
  /** An active that steps down waits this long for its last write. */
  readonly handoverTimeoutMs: number | undefined;
  /** Runs the action whenever this candidate holds the grant of the group, as `Election.run` does. */
  lead(action: (grant: Grant) => Promise<void>, signal: AbortSignal): Promise<void>;
}

export function sessionAccess(client: Client, layout: Layout, settings: CandidateSettings): GroupAccess {
  return {
    timers: client.lifetime.timers,
    tree: new SessionTree(client, layout),
    seat: sessionSeat(client, layout.candidate(settings.id), settings),
    get handoverTimeoutMs() {
      return client.sessionTimeoutMs || undefined;
    },
    lead: (action, signal) => new Election(client, layout.election, { id: settings.id }).run(action, { signal }),
  };
}

function sessionSeat(client: Client, path: string, { clock }: CandidateSettings): CandidateSeat {
  const owns = ({ stat }: GroupZnode): boolean =>
    stat.ephemeralOwner !== NO_SESSION && stat.ephemeralOwner === client.sessionId;
  return {
    isLeased: false,
    owns,
    // The view may lag behind this candidate's own writes, so the znode is read first.
    write: async (currentData) => {
      const znode = await client.getOrUndefined(path);
      const data = currentData();
      const sentAtMs = clock.hostMs();
      if (znode === undefined) {
        const { stat } = await client.createWithStat(path, data, { mode: 'ephemeral', createParents: true });
        clock.noteWrite(sentAtMs, stat.mtimeMs);
      } else if (owns(znode) && znode.data.toString('utf8') !== data) {
        clock.noteWrite(sentAtMs, (await client.set(path, data)).mtimeMs);
      }
    },
    remove: () => deleteOwn(client, path),
  };
}
