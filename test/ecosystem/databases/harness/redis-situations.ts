/** Redis under Corral's agents in failsafe mode, and under Sentinel, with the default timeouts of each. */
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster, DEFAULT_SESSION_TIMEOUT_MS } from './cluster.js';
import { redis } from './databases.js';
import type { Deployment } from './group.js';
import { crashManager, type Disturbance, measureOutage, UNDISTURBED_GAP_MS_MAX } from './needless-outages.js';
import { startSentinel } from './sentinel.js';
import { compare, type Comparison, type Progress } from './situation.js';

export const DEFAULT_DOWN_AFTER_MS = 30_000;

/** The Sentinels are their own ensemble. */
const stopEnsemble: Disturbance<Deployment> = async (group) => {
  const ensemble = group instanceof Cluster ? group.ensemble : undefined;
  await Promise.all(
    ensemble?.ids.map((id) => ensemble.stopMember(id, 'SIGKILL')) ??
      group.hosts.map(({ agent }) => agent.stop('SIGKILL')),
  );
  await delay(20_000);
  await Promise.all(ensemble?.ids.map((id) => ensemble.startMember(id)) ?? []);
  for (const host of group.hosts) host.start();
  await delay(3 * DEFAULT_SESSION_TIMEOUT_MS);
};

const SITUATIONS = {
  'Redis, default timeouts, a crash of the agent': crashManager,
  'Redis, default timeouts, 20 s without Corral': stopEnsemble,
};

export async function compareWithSentinel(pattern: RegExp, progress: Progress): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  for (const [title, disturb] of Object.entries(SITUATIONS).filter(([each]) => pattern.test(each))) {
    progress(title);
    const groups: Deployment[] = [];
    try {
      groups.push(
        await Cluster.start({ database: redis, hasPaths: false, sessionTimeoutMs: DEFAULT_SESSION_TIMEOUT_MS }),
      );
      groups.push(await startSentinel(DEFAULT_DOWN_AFTER_MS));
      const [ours, theirs] = await Promise.all(
        groups.map((group) => measureOutage(group, disturb, UNDISTURBED_GAP_MS_MAX)),
      );
      comparisons.push(...compare(title, ours!, theirs));
    } finally {
      for (const group of groups) await group.stop();
    }
  }
  return comparisons;
}
