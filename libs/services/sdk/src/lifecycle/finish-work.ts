import { endsWithin, type HostClock } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import { type CorralUses, SHUTDOWN_TIMEOUT_MS_DEFAULT } from '../corral-options.js';
import type { ExclusiveJobs } from '../jobs/exclusive-jobs.js';
import type { ProcessState } from './process-state.js';
import type { ServerActivity } from './server-activity.js';

/** Only a shutdown hook ends an endless stream, so the hooks must not wait long for one. */
const STREAM_TIMEOUT_MS_DEFAULT = 5000;
const STREAM_POLL_MS = 100;
/** After the time limit, a shutdown waits only this long, for the roles whose handlers have ended. */
const LATE_RELEASE_MS_MAX = 1000;
/** Giving up a role takes a request or two. If Corral does not answer within this time, the role expires by itself. */
const RELEASE_MS_MAX = 5000;

export interface RunningWork {
  readonly activity: ServerActivity;
  readonly jobs: ExclusiveJobs;
  readonly state: Pick<ProcessState, 'handlers'>;
  /** Drains and removes the registration. */
  readonly deregister: () => Promise<void> | undefined;
  /** Aborts the signals of the roles, and resolves when each was given up after its handler. */
  readonly stopRoles: () => Promise<void>;
}

/**
 * The first half of a graceful shutdown: the process gets no new work, and finishes the requests, jobs and handlers that it has, within
 * one time limit. The roles stop during the drain, because a drain for DNS clients can outlast the orchestrator's patience.
 */
export async function finishWork(
  { activity, deregister, jobs, state: { handlers }, stopRoles }: RunningWork,
  options: CorralUses,
  { clock, log }: { readonly clock: HostClock; readonly log: Logger },
): Promise<void> {
  const { shutdownStreamTimeoutMs = STREAM_TIMEOUT_MS_DEFAULT, shutdownTimeoutMs = SHUTDOWN_TIMEOUT_MS_DEFAULT } =
    options;
  const requests = activity.beginShutdown();
  const streamsEndAtMs = performance.now() + shutdownStreamTimeoutMs;
  const [jobsEnded, released] = [jobs.stop(), stopRoles()];
  await deregister();
  // The second wait is for requests that arrived, and shards that were acquired, during the first.
  const allEnded = (): Promise<unknown> => Promise.all([jobsEnded, requests.ended(), handlers.ended()]);
  const streamTimer = setInterval(() => {
    const streams = performance.now() < streamsEndAtMs ? 0 : requests.releaseStreams();
    if (streams > 0)
      log('warn', 'shutting down with open streams; raise shutdownStreamTimeoutMs to wait longer', { streams });
  }, STREAM_POLL_MS);
  if (
    !(await endsWithin(clock, shutdownTimeoutMs, allEnded().then(allEnded)).finally(() => clearInterval(streamTimer)))
  ) {
    log('warn', 'shutting down with work in progress; raise shutdownTimeoutMs to wait longer', {
      requests: requests.size,
      jobs: jobs.running.join(','),
      handlers: handlers.size,
      waitedMs: shutdownTimeoutMs,
    });
  }
  await jobs.interrupt();
  if (!(await endsWithin(clock, handlers.size > 0 ? LATE_RELEASE_MS_MAX : RELEASE_MS_MAX, released)))
    log('warn', 'failed to give up every role; the rest expire by themselves');
}
