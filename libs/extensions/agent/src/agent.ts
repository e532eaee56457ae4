import type { Client, Timers } from '@corral/client';
import {
  type CandidateOptions,
  Failover,
  FailoverGroup,
  type GroupStatus,
  type Lifecycle,
  type ReplicationOptions,
} from '@corral/failover';
import type { Logger } from '@corral/primitives';
import { ownHostName } from '@corral/recipes/internal';
import { type Address, listen } from '@corral/run';
import { onAbort } from '@corral/timing';
import type { Server } from 'node:http';
import { checkCapabilities } from './capabilities.js';
import type { Driver } from './driver.js';
import { createEndpoints } from './endpoints.js';
import { FailsafeLink } from './failsafe-link.js';
import { followGroupSettings } from './group-settings.js';
import type { Tool } from './tools/run-tool.js';
import { ProcessWatchdog, type Watchdog } from './watchdog.js';

export interface AgentOptions {
  readonly group: string;
  readonly driver: Driver;
  readonly candidate: Omit<CandidateOptions, 'lifecycle' | 'replication' | 'logger'>;
  readonly replication?: Omit<ReplicationOptions, 'failsafe' | 'acknowledges'>;
  /** Where `/primary`, `/replica` and `/metrics` are served. */
  readonly listen?: Address;
  /** Enables failsafe mode. `address` is where the other agents reach this one. It requires the agent's `listen`, or one of its own. */
  readonly failsafe?: {
    readonly address: string;
    /** A secret of all agents. Without one, each agent has a key that it publishes in the group. */
    readonly secret?: string | undefined;
    /** Where only the requests of other agents are served. */
    readonly listen?: Address;
  };
  /** Starts the watchdog of the driver's emergency stop. Default: a separate process. */
  readonly startWatchdog?: ((emergencyStop: Tool) => Watchdog) | undefined;
  readonly logger: Logger;
  /** When this signal aborts, the agent hands a primary over to a standby, and ends. */
  readonly signal: AbortSignal;
  /**
   * When this signal aborts, the agent ends and leaves its database running for the next agent. If that is not possible, the agent logs why
   * and stops as it does for `signal`.
   */
  readonly restartSignal?: AbortSignal | undefined;
}

/** Runs a database as a candidate of a failover group until the signal aborts, on the client's timers. @throws AgentSetupError, InvalidOptionError */
export async function runFailoverAgent(client: Client, options: AgentOptions): Promise<void> {
  const { candidate, driver, group: name, logger, signal } = options;
  const { id, root } = candidate;
  checkCapabilities(driver);
  const watchdog = options.startWatchdog?.(driver.emergencyStop) ?? new ProcessWatchdog(driver, logger);
  const watching = new AbortController();
  let endpoints: Server | undefined;
  let failsafePort: Server | undefined;
  try {
    const keyOf = (member: string): string | undefined => group.failsafeKeyOf(member);
    const failsafe =
      options.failsafe && new FailsafeLink(options.failsafe.address, { ...options.failsafe, group: name, id, keyOf });
    const replication = { ...options.replication, failsafe, acknowledges: driver.countsEveryStandby || undefined };
    const group: FailoverGroup = new FailoverGroup(client, name, {
      host: ownHostName(),
      ...candidate,
      replication,
      logger,
      lifecycle: withWatchdog(driver, watchdog, client.lifetime.timers),
    });
    let status: GroupStatus | undefined;
    if (options.listen !== undefined) {
      const state = () => ({
        id,
        status,
        isPrimary: group.isPrimary,
        isReplicating: group.isReplicating,
        divergedCopies: () => driver.divergedCopies?.(),
      });
      endpoints = createEndpoints({
        group: name,
        state,
        failsafe,
        confirm: (request) => group.confirmPrimary(request),
      });
      await listen(endpoints, options.listen);
      // An error is ignored here, because `serve` fails for the same reason if the group cannot be read.
      void (async () => {
        for await (status of new Failover(client, { root }).watch(name, { signal: watching.signal }));
      })().catch(() => undefined);
    }
    if (options.failsafe?.listen !== undefined) {
      failsafePort = createEndpoints({ group: name, failsafe, confirm: (request) => group.confirmPrimary(request) });
      // Nobody has asked for this port, so it must not keep a database from starting. The group's status warns of its absence.
      await listen(failsafePort, options.failsafe.listen).catch((error: Error) =>
        logger('warn', 'failsafe mode has no port; set failsafe.address', { error: error.message }),
      );
    }
    await driver.check();
    if (driver.groupSettings !== undefined)
      await followGroupSettings(client, driver.groupSettings, { id, logger, signal: watching.signal });
    logger('info', 'joining the group', { group: name, id });
    try {
      await group.serve({ signal: AbortSignal.any([signal, whenReadyToRestart(group, watchdog, options)]) });
    } finally {
      await driver.close?.();
    }
  } finally {
    watching.abort();
    watchdog.close();
    for (const server of [endpoints, failsafePort]) server?.close().closeAllConnections();
  }
}

/** Returns a signal that aborts after the restart signal, once the group knows that the database keeps running. */
function whenReadyToRestart(group: FailoverGroup, watchdog: Watchdog, options: AgentOptions): AbortSignal {
  const { driver, logger, restartSignal } = options;
  const ready = new AbortController();
  const canOutlive =
    watchdog instanceof ProcessWatchdog ? driver.watchdogFile !== undefined : watchdog.outlive !== undefined;
  const prepare = async (): Promise<void> => {
    if (group.isPrimary && !canOutlive) throw new Error('its watchdog cannot guard a primary without an agent');
    await group.prepareRestart();
  };
  onAbort(restartSignal, () => {
    void prepare()
      .catch((error: Error) =>
        logger('warn', 'failed to leave the database running; stopping as usual', { error: error.message }),
      )
      .finally(() => ready.abort());
  });
  return ready.signal;
}

/**
 * Wraps a driver so that the watchdog is armed from before a promotion until a demotion has succeeded. A primary whose adoption fails is
 * left running.
 */
function withWatchdog(driver: Driver, watchdog: Watchdog, timers: Timers): Lifecycle {
  let isDemoted = true;
  let isAdopting = false;
  let leaseEndMs = 0;
  const letGo: Lifecycle['letGo'] = async ({ demoteAfterMs }) => {
    if (demoteAfterMs !== undefined) watchdog.outlive?.(demoteAfterMs);
    else watchdog.disarm();
    [isDemoted, isAdopting] = [true, false];
    await driver.letGo?.();
  };
  const observe: Lifecycle['observe'] = (signal) => {
    // The previous agent may have left its primary running before the maintenance began, and its watchdog must not stop that primary.
    watchdog.relieve?.();
    return driver.observe!(signal);
  };
  return {
    letGo: driver.letGo && letGo,
    observe: driver.observe && observe,
    commitsRequireStandbys: driver.commitsRequireStandbys,
    lossMsMax: driver.lossMsMax,
    demotesInPlace: driver.demotesInPlace,
    origin: driver.origin?.bind(driver),
    async adopt(signal) {
      const position = await driver.adopt?.(signal);
      isAdopting = position !== undefined;
      return position;
    },
    maintain: driver.maintain?.bind(driver),
    memory: driver.memory,
    detach: driver.detach?.bind(driver),
    describeReload: driver.describeReload?.bind(driver),
    rejoin: driver.rejoin?.bind(driver),
    reseed: driver.reseed?.bind(driver),
    restart: driver.restart?.bind(driver),
    follow: driver.follow?.bind(driver),
    inspect: driver.inspect?.bind(driver),
    setStandbys: driver.setStandbys?.bind(driver),
    async promote(promotion, signal) {
      const arm = (): void => {
        isDemoted = false;
        watchdog.arm(leaseEndMs - timers.nowMs());
      };
      if (!isAdopting) arm();
      await driver.promote(promotion, signal);
      if (isAdopting) arm();
      watchdog.relieve?.();
    },
    async demote(demotion, signal) {
      await driver.demote(demotion, signal);
      [isDemoted, isAdopting] = [true, false];
      watchdog.disarm();
      watchdog.relieve?.();
    },
    readCrashNote: driver.adopt && watchdog.readCrashNote?.bind(watchdog),
    renewLease(remainingMs, terms) {
      leaseEndMs = timers.nowMs() + remainingMs;
      if (!isDemoted) watchdog.arm(remainingMs, terms);
    },
  };
}
