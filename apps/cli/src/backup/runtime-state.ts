import { parentPath } from '@corral/model';
import { isLeasedPath } from '@corral/recipes/internal';
import { isLeasedInstance } from '@corral/registry/internal';
import type { BackupTree, BackupZnode } from '@corral/storage';

/**
 * What an online restore does with a znode. `skip`: it stands for a process that ran at the time of the backup, like an ephemeral.
 * `if-missing`: running processes maintain it, so the ensemble's version is the true one.
 */
export type Treatment = 'restore' | 'skip' | 'if-missing';

/** Lease records, probe results, the timeline and stop reservations. The patterns allow a chroot in front. */
const RUNTIME_PATHS = /\/corral\/(?:(?:journal|leases|registry\/(?:leases|records|departures|availability))\/|stops$)/;

/** Recognizes the runtime state of Corral's modules. Most roots are configurable, so it goes by names, data and neighbours. */
export function treatmentOf({ data, path }: BackupZnode, tree: Pick<BackupTree, 'has'>): Treatment {
  if (RUNTIME_PATHS.test(path) || isLeasedPath(path) || isLeasedInstance(path, data)) return 'skip';
  // Old records would revive revoked tokens and a replaced CA, and forget which keys are secrets.
  if (/\/corral\/(?:tokens|cluster|backup)$|\/_secrets\/[^/]+$/.test(path)) return 'if-missing';
  const [, group, part, child] = /^(.+)\/(orders|roster|assignment)(\/[^/]+)?$/.exec(path) ?? [];
  if (group !== undefined && tree.has(`${group}/definition`) && tree.has(`${group}/orders`)) {
    // Old orders would give a running worker shards that another one owns by now.
    return part === 'orders' && child !== undefined ? 'skip' : 'if-missing';
  }
  // An old failover record would name the wrong process as the one to fence.
  const isFailoverRecord =
    path.endsWith('/record') && (/\/failover\/[^/]+\/record$/.test(path) || tree.has(`${parentPath(path)}/candidates`));
  return isFailoverRecord ? 'if-missing' : 'restore';
}
