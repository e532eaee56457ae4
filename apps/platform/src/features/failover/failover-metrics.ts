import { Failover, type GroupStatus } from '@corral/failover';
import { Inject, Injectable } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { GroupCounts } from '../../core/metrics/group-counts.js';
import { PlatformMetrics } from '../../core/metrics/platform-metrics.js';

/** Counts the failover groups of services that have no active. The agents of a database report their group themselves. */
@Injectable()
export class FailoverMetrics {
  constructor(ensemble: Ensemble, failover: Failover, @Inject(LOG) log: Logger, metrics: PlatformMetrics) {
    const counts = new GroupCounts(ensemble, log, {
      root: '/failover',
      finding: 'found failover groups without an active',
      count: async (group) => Number(lacksActive(await failover.status(group, { signal: ensemble.deadline() }))),
    });
    metrics.gauge('failover_groups_without_active', 'Failover groups without a database that have no active.', () =>
      counts.total(),
    );
  }
}

/** An operator retires a group by pausing it after its last candidate has left. */
function lacksActive({ active, candidates, paused, replication }: GroupStatus): boolean {
  const hasDatabases = replication !== undefined || candidates.some((each) => each.replication !== undefined);
  const isRetired = paused !== undefined && candidates.length === 0;
  return active === undefined && !hasDatabases && !isRetired;
}
