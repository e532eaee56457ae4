import {
  type Collision,
  COLLISION_REMEDIES,
  collisionOf,
  encodeUser,
  type NameUser,
  type UsedName,
} from '@corral/recipes/internal';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { type CorralOptions, OPTIONS_IN_FORCE } from '../corral-options.js';
import { activeMethods } from '../failover/run-while-active.decorator.js';
import { exclusiveMethods } from '../jobs/exclusive.decorator.js';
import { leaderMethods } from '../jobs/leader.decorator.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { log, messageOf } from '../nest-logging.js';
import { Coordination } from '../ports/coordination.js';
import { shardMethods } from '../sharding/serve-shards.decorator.js';
import { fullNameOf, type JobName, serviceOf } from './job-scope.js';

interface OwnName extends UsedName {
  readonly isShared: boolean;
}

const WARNINGS: Readonly<Record<Collision, string>> = {
  services: 'another service uses the same name, so only one of the two runs its method',
  environments: 'this service also runs with the configuration of another namespace, and the two share their work',
};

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
    let names: OwnName[];
    try {
      names = this.#usedNames();
    } catch (error) {
      this.guard.fail();
      throw error;
    }
    const service = serviceOf(this.options);
    if (service === undefined) return;
    const namespace = this.options.config?.namespace;
    const distinct = new Map(names.map((used) => [`${used.kind}:${used.name}`, used]));
    for (const used of distinct.values()) void this.#watch(used, { service, namespace, isShared: used.isShared });
  }

  onModuleDestroy(): void {
    this.#stop.abort();
  }

  #usedNames(): OwnName[] {
    const { discovery, options } = this;
    const jobs = (kind: UsedName['kind'], marks: readonly JobName[]): OwnName[] =>
      marks.map((job) => ({ kind, name: fullNameOf(job, options), isShared: job.scope === 'cluster' }));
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

  async #watch({ kind, name }: UsedName, own: NameUser): Promise<void> {
    const signal = AbortSignal.any([this.#stop.signal, this.guard.signal]);
    let known: readonly string[] = [];
    try {
      for await (const users of this.coordination.useName({ kind, name }, own, { signal })) {
        for (const other of users.filter((user) => !known.includes(encodeUser(user)))) {
          const collision = collisionOf(own, other);
          if (collision === undefined) continue;
          const [message, remedy] = [WARNINGS[collision], COLLISION_REMEDIES[collision]];
          log('warn', message, { [kind]: name, otherService: other.service, otherNamespace: other.namespace, remedy });
        }
        known = users.map(encodeUser);
      }
    } catch (error) {
      if (signal.aborted) return;
      log('warn', 'failed to check whether other services use the same name', {
        [kind]: name,
        error: messageOf(error),
      });
    }
  }
}
