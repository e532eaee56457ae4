import type { UsedName } from '@corral/recipes/internal';
import {
  Coordination,
  type CorralOptions,
  fullNameOf,
  type JobName,
  type OwnName,
  warnOfCollisions,
} from '@corral/sdk/internal';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { activeMethods } from '../failover/run-while-active.decorator.js';
import { exclusiveMethods } from '../jobs/exclusive.decorator.js';
import { leaderMethods } from '../jobs/leader.decorator.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { log } from '../nest-logging.js';
import { shardMethods } from '../sharding/serve-shards.decorator.js';

/** Publishes the names that this application uses, and logs a warning when another service or environment uses one of them too. */
@Injectable()
export class NameCollisions implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #stop = new AbortController();

  constructor(
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(Coordination) private readonly coordination: Coordination,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
    @Inject(StartGuard) private readonly guard: StartGuard,
  ) {}

  /** @throws ConfigUsageError if a job belongs to a service that has no name */
  onApplicationBootstrap(): void {
    const context = { coordination: this.coordination, uses: this.options, log };
    const signal = AbortSignal.any([this.#stop.signal, this.guard.signal]);
    let names: OwnName[];
    try {
      names = this.#usedNames();
    } catch (error) {
      this.guard.fail();
      throw error;
    }
    const distinct = new Map(names.map((used) => [`${used.kind}:${used.name}`, used]));
    for (const used of distinct.values()) void warnOfCollisions(context, used, signal);
  }

  onModuleDestroy(): void {
    this.#stop.abort();
  }

  #usedNames(): OwnName[] {
    const { discovery, options } = this;
    const jobs = (kind: UsedName['kind'], marks: readonly JobName[]): OwnName[] =>
      marks.map((job) => ({
        kind,
        name: fullNameOf(job, options),
        isShared: (job.scope ?? options.jobScope) === 'cluster',
      }));
    // A group always counts as shared, because groups are made for processes of several kinds, and their status lists the members.
    const groups = (kind: UsedName['kind'], marks: readonly { readonly group: string }[]): OwnName[] =>
      marks.map(({ group }) => ({ kind, name: group, isShared: true }));
    const service = options.config && options.registerService?.name;
    return [
      ...(service === undefined ? [] : [{ kind: 'service', name: service, isShared: false } as const]),
      ...jobs('job', exclusiveMethods.marksIn(discovery)),
      ...jobs('election', leaderMethods.marksIn(discovery)),
      ...groups('failover', activeMethods.marksIn(discovery)),
      ...groups('shards', shardMethods.marksIn(discovery)),
    ];
  }
}
