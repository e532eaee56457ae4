import type { CheckResult } from '@corral/api';
import { Registry } from '@corral/registry';
import { healthRecordIn } from '@corral/registry/internal';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RegistryFeeds } from '../registry-feeds.js';

const RESULTS_MAX = 1_000;

/** What the checks of instances found, with the reasons that lists of instances leave out. */
@Injectable()
export class HealthRecords {
  constructor(
    private readonly ensemble: Ensemble,
    private readonly registry: Registry,
    private readonly feeds: RegistryFeeds,
  ) {}

  /** The results of a service, those of failing instances first. */
  async of(service: string): Promise<readonly CheckResult[]> {
    const signal = this.ensemble.deadline();
    const checked = await this.feeds.during(service, signal, async ({ state }) =>
      [...(state?.instances.values() ?? [])].filter(({ health }) => health !== 'unknown'),
    );
    const failingFirst = checked.sort((a, b) => a.health.localeCompare(b.health)).slice(0, RESULTS_MAX);
    const results = failingFirst.map(async ({ id }): Promise<CheckResult[]> => {
      const path = this.registry.layout.record(service, 'health', id);
      const znode = await this.ensemble.client.getOrUndefined(path, { signal });
      return znode === undefined ? [] : [{ id, ...healthRecordIn(znode.data), atMs: znode.stat.mtimeMs }];
    });
    return (await Promise.all(results)).flat();
  }
}
