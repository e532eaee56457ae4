import { ConfigUsageError, Connection, type CorralOptions } from '@corral/sdk/internal';
import { endsWithin } from '@corral/timing';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { DiscoveryService } from '@nestjs/core';
import { OPTIONS_IN_FORCE } from '../corral-options.js';
import { activeMethods } from '../failover/run-while-active.decorator.js';
import { exclusiveMethods } from '../jobs/exclusive.decorator.js';
import { leaderMethods } from '../jobs/leader.decorator.js';
import { log } from '../nest-logging.js';
import { shardMethods } from '../sharding/serve-shards.decorator.js';
import { StartGuard } from './start-guard.js';
import { wrapHookOnce } from './wrap-hook.js';

const HOOK = 'onApplicationBootstrap';
const WARN_AFTER_MS = 10_000;
/** A hook that loads a large cache looks the same as one that hangs, so the default is long. */
export const START_WAIT_MS_DEFAULT = 300_000;
const REMEDY = 'a hook must not await a role or a scheduled job; if it is only slow, raise startWaitMsMax';

export function hasRolesOrJobs(discovery: DiscoveryService): boolean {
  return [activeMethods, exclusiveMethods, leaderMethods, shardMethods].some(
    (each) => each.marksIn(discovery).length > 0,
  );
}

/**
 * Roles wait for the bootstrap hooks, but a hook may itself wait for a role, or never return. So a slow hook is named in the log, and fails
 * the start after `startWaitMsMax`.
 */
@Injectable()
export class SlowStart implements OnModuleInit, OnModuleDestroy {
  readonly #closed = new AbortController();

  constructor(
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(OPTIONS_IN_FORCE) private readonly options: CorralOptions,
    @Inject(Connection) private readonly connection: Connection,
    @Inject(StartGuard) private readonly guard: StartGuard,
  ) {}

  onModuleInit(): void {
    const { discovery } = this;
    if (!hasRolesOrJobs(discovery)) return;
    const wrappers = [...discovery.getProviders(), ...discovery.getControllers()];
    for (const instance of new Set(wrappers.map((wrapper) => Object(wrapper.instance) as object)))
      this.#observe(instance);
  }

  onModuleDestroy(): void {
    this.#closed.abort();
  }

  #observe(instance: object): void {
    wrapHookOnce(instance, HOOK, async (call) => {
      const name = `${(Object(instance.constructor) as { name?: string }).name}.${HOOK}`;
      await this.#limit(name, Promise.resolve(call()));
    });
  }

  /** @throws ConfigUsageError if the hook outlasts the limit */
  async #limit(hook: string, ended: Promise<unknown>): Promise<void> {
    const { clock } = this.connection;
    const { startWaitMsMax = START_WAIT_MS_DEFAULT } = this.options;
    const { signal } = this.#closed;
    const cancelWarning = clock.background.after(WARN_AFTER_MS, () =>
      log('warn', 'roles and jobs wait for a hook', { hook, remedy: REMEDY }),
    );
    try {
      // The timer of the limit keeps the process alive, because a hook that awaits a role may leave nothing else pending.
      const isLate = startWaitMsMax !== Infinity && !(await endsWithin(clock, startWaitMsMax, ended, signal));
      if (!isLate || signal.aborted) return void (await ended);
    } finally {
      cancelWarning();
    }
    this.guard.fail();
    throw new ConfigUsageError(`${hook} has not ended after ${startWaitMsMax} ms, and roles wait for it: ${REMEDY}`);
  }
}
