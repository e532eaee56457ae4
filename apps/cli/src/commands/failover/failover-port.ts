import { CallTimeoutError, type Client } from '@corral/client';
import type { HostClock } from '@corral/client/internal';
import { Failover, type GroupStatus, SwitchoverRejectedError, type Transition } from '@corral/failover';
import { type PlatformClient, PlatformUnreachableError } from '@corral/platform-client';
import { CommandFailedError } from '../../command.js';
import { namesBelow } from '../../ensemble/names-below.js';
import { recordAct } from '../../ensemble/with-journal.js';
import { hostOf } from '../../host/system-host.js';
import type { PlatformOptions } from '../../platform/platform-options.js';
import { isProblem } from '../../platform/problems.js';
import { localAuthor, withEither } from '../../platform/with-either.js';

const WATCH_RETRY_MS = 500;

export interface SwitchRequest {
  readonly to: string | undefined;
  readonly force: boolean;
  readonly acceptDataLoss: boolean | undefined;
  readonly timeoutMs: number;
}

/** What the failover commands need. */
export interface FailoverPort {
  groups(): Promise<readonly string[]>;
  /** `undefined`: there is no such group. */
  status(group: string): Promise<GroupStatus | undefined>;
  switchTo(group: string, request: SwitchRequest): Promise<Transition>;
  confirmFenced(group: string): Promise<void>;
  pause(group: string): Promise<void>;
  resume(group: string): Promise<void>;
  /** The status now and after each change. It outlasts an outage of the servers. */
  watch(group: string, signal: AbortSignal): AsyncIterable<GroupStatus>;
}

/** Runs with the failover groups of the ensemble or of a platform. */
export async function withGroups<T>(options: PlatformOptions, run: (groups: FailoverPort) => Promise<T>): Promise<T> {
  try {
    return await withEither(options, {
      ensemble: (client) => run(onEnsemble(client)),
      platform: (platform) => run(onPlatform(platform, hostOf(options).clock)),
    });
  } catch (error) {
    const isRejected = error instanceof Error && isProblem(error.cause, 'conflict');
    if (!isRejected && !(error instanceof SwitchoverRejectedError)) throw error;
    // As the option is called here.
    const message = error.message
      .replace('set acceptDataLoss', 'add --accept-data-loss')
      .replace('a failover does not need one', '--force makes one active')
      .replace('a failover to one of them by name ignores that', '--force with --to ID ignores that');
    throw new CommandFailedError(message, { cause: error });
  }
}

function onEnsemble(client: Client): FailoverPort {
  const groups = new Failover(client);
  return {
    groups: () => namesBelow(client, '/failover'),
    status: async (group) => {
      const status = await groups.status(group);
      return status.candidates.length + status.transitions.length === 0 ? undefined : status;
    },
    switchTo: async (group, { acceptDataLoss, force, timeoutMs, to }) => {
      const request = { to, askedBy: localAuthor(), timeoutMs };
      try {
        return await (force
          ? groups.failover(group, { ...request, acceptDataLoss })
          : groups.switchover(group, request));
      } catch (error) {
        if (!(error instanceof CallTimeoutError)) throw error;
        const message = `no other candidate of ${group} is active after ${timeoutMs} ms; the request is withdrawn`;
        throw new CommandFailedError(message, { cause: error });
      }
    },
    confirmFenced: async (name) => {
      await groups.confirmFenced(name);
      await recordAct(client, { kind: 'failover-group', name, text: 'confirmed that the old active is fenced' });
    },
    pause: async (name) => {
      await groups.pause(name, { askedBy: localAuthor() });
      await recordAct(client, { kind: 'failover-group', name, text: 'paused automatic failover' });
    },
    resume: async (name) => {
      await groups.resume(name);
      await recordAct(client, { kind: 'failover-group', name, text: 'resumed automatic failover' });
    },
    watch: (group, signal) => groups.watch(group, { signal }),
  };
}

function onPlatform(platform: PlatformClient, clock: HostClock): FailoverPort {
  return {
    groups: async () => (await platform.request('get', '/v1/failover', {})).groups,
    status: async (group) => {
      try {
        const { revision: _, ...status } = await platform.request('get', '/v1/failover/{group}', { path: { group } });
        return { ...status, stale: false };
      } catch (error) {
        if (isProblem(error, 'not-found')) return undefined;
        throw error;
      }
    },
    switchTo: (group, { acceptDataLoss, force, timeoutMs, to }) =>
      platform.request('post', force ? '/v1/failover/{group}/failover' : '/v1/failover/{group}/switchover', {
        path: { group },
        body: { to, acceptDataLoss, askedBy: localAuthor(), timeoutMs },
        waitMs: timeoutMs,
      }),
    confirmFenced: (group) => platform.request('post', '/v1/failover/{group}/confirm-fenced', { path: { group } }),
    pause: (group) => platform.request('post', '/v1/failover/{group}/pause', { path: { group } }),
    resume: (group) => platform.request('post', '/v1/failover/{group}/resume', { path: { group } }),
    async *watch(group, signal) {
      while (!signal.aborted) {
        try {
          for await (const event of platform.events('/v1/failover/{group}/watch', { path: { group }, signal })) {
            if (event.event === 'full') yield { ...event.data, stale: false };
          }
        } catch (error) {
          if (!(error instanceof PlatformUnreachableError || isProblem(error, 'ensemble-away'))) throw error;
        }
        await clock.sleep(WATCH_RETRY_MS, signal).catch(() => undefined);
      }
    },
  };
}
