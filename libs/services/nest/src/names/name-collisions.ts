import { messageOf } from '@corral/primitives';
import type { UsedName } from '@corral/recipes/internal';
import {
  checkDefaultScope,
  Connection,
  Coordination,
  type CorralOptions,
  fullNameOf,
  type JobName,
  type OwnName,
  warnOfCollisions,
} from '@corral/sdk/internal';
import { endsWithin } from '@corral/timing';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { activeMethods } from '../failover/run-while-active.decorator.js';
import { exclusiveMethods } from '../jobs/exclusive.decorator.js';
import { leaderMethods } from '../jobs/leader.decorator.js';
import { ProcessHealth } from '../lifecycle/process-health.js';
import { StartGuard } from '../lifecycle/start-guard.js';
import { log } from '../nest-logging.js';
import { shardMethods } from '../sharding/serve-shards.decorator.js';

/** A start waits this long for the check of the scopes. During an outage it then goes on, and only the roles keep waiting. */
const CHECK_MS_MAX = 3000;

/** Publishes the names that this application uses, and logs a warning when another service or environment uses one of them too. */
@Injectable()
export class NameCollisions implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #stop = new AbortController();
  @Inject(Connection) private readonly connection!: Connection;
  @Inject(ProcessHealth) private readonly state!: ProcessHealth;

  constructor(
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(Coordination) private readonly coordination: Coordination,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
    @Inject(StartGuard) private readonly guard: StartGuard,
  ) {}

  /** @throws ConfigUsageError if a job belongs to a service that has no name, or could run twice */
  async onApplicationBootstrap(): Promise<void> {
    const context = { coordination: this.coordination, uses: this.options, log };
    const signal = AbortSignal.any([this.#stop.signal, this.guard.signal]);
    let names: OwnName[];
    try {
      names = this.#usedNames();
      await this.#checkDefaultScopes(signal);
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

  async #checkDefaultScopes(signal: AbortSignal): Promise<void> {
    const { coordination, discovery, options: uses } = this;
    const { clock } = this.connection;
    const checksOf = (kind: UsedName['kind'], marks: readonly JobName[]): Promise<void>[] =>
      marks
        .filter(({ scope }) => (scope ?? uses.jobScope) !== 'cluster')
        .map(({ name }) => checkDefaultScope({ clock, coordination, uses }, { kind, name }, signal));
    const checks = [
      ...checksOf('job', exclusiveMethods.marksIn(discovery)),
      ...checksOf('election', leaderMethods.marksIn(discovery)),
    ];
    const passed = this.state.holdRoles(Promise.all(checks));
    if (await endsWithin(clock, CHECK_MS_MAX, passed)) return;
    passed.catch((error: unknown) => {
      if (signal.aborted) return;
      // A replica that served on would let its deployment stop the old ones, and nobody would run the jobs any more.
      log('error', 'shutting down', { error: messageOf(error) });
      process.kill(process.pid, 'SIGTERM');
    });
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
