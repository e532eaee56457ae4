/** Redis under Corral and under Sentinel, for the same faults. Both managers have a timeout of 5 s. */
import { Cluster, FASTEST_SESSION_TIMEOUT_MS } from './cluster.js';
import type { Database } from './databases.js';
import type { RedisGroup } from './redis-faults.js';
import { startSentinel } from './sentinel.js';

/** The persistence that most servers have. Neither kind keeps every write through a crash. */
export const PERSISTENCE = {
  log: ['appendfsync everysec'],
  snapshots: ['appendonly no', 'save 3600 1'],
};

export async function startUnderCorral(database: Database): Promise<RedisGroup> {
  const cluster = await Cluster.start({
    database,
    hasPaths: true,
    sessionTimeoutMs: FASTEST_SESSION_TIMEOUT_MS,
    // The agents have the default of failsafe mode, without a secret.
    settings: { failsafe: undefined },
  });
  const { ensemble } = cluster;
  return {
    deployment: cluster,
    pathTo: (host) => cluster.paths.get(host)![0]!,
    stopCoordination: async () => {
      await Promise.all(ensemble.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')));
      return () => Promise.all(ensemble.ids.map((id) => ensemble.startMember(id)));
    },
    force: () => cluster.command('switch', '--force', '--accept-data-loss'),
  };
}

export async function startUnderSentinel(database: Database): Promise<RedisGroup> {
  const deployment = await startSentinel(FASTEST_SESSION_TIMEOUT_MS, { database, hasPaths: true });
  const { hosts, paths } = deployment;
  return {
    deployment,
    pathTo: (host) => paths[hosts.indexOf(host)]!,
    stopCoordination: async () => {
      await Promise.all(hosts.map(({ agent }) => agent.stop('SIGKILL')));
      return async () => hosts.forEach((host) => host.start());
    },
    force: () => deployment.switchover(hosts[0]!, hosts[1]!),
  };
}
