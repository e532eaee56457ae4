import type { Logger } from '@corral/primitives';
import { endsWithin, type HostClock } from '@corral/timing';
import { type CorralUses, RESTARTS_MS_DEFAULT, SHUTDOWN_TIMEOUT_MS_DEFAULT } from '../corral-options.js';
import type { ExclusiveJobs } from '../jobs/exclusive-jobs.js';
import type { ProcessState } from './process-state.js';
import type { ServerActivity } from './server-activity.js';

/** Only a shutdown hook ends an endless stream, so streams get this share of the limit. By default, the hooks then begin within Docker's 10 s. */
const STREAM_SHARE = 0.25;
const POLL_MS = 100;
/** An Ingress notices a shutdown within this time. A caller that never does must leave the hooks their part of Docker's 10 s. */
const UNSEEN_CALLERS_MS_MAX = 6000;
/** After the time limit, a shutdown waits only this long, for the roles whose handlers have ended. */
const LATE_RELEASE_MS_MAX = 1000;
/** Giving up a role takes a request or two. If Corral does not answer within this time, the role expires by itself. */
const RELEASE_MS_MAX = 5000;

export interface RunningWork {
  readonly activity: ServerActivity;
  readonly jobs: ExclusiveJobs;
  readonly state: Pick<ProcessState, 'handlers'>;
  /** Drains and removes the registration. */
  readonly deregister: (limitMs: number) => Promise<void> | undefined;
  /** Is called when the callers have had their time to leave, for a server that can refuse new calls and finish the others. */
  readonly stopAccepting?: () => void;
  /** Aborts the signals of the roles, and resolves when each was given up after its handler. */
  readonly stopRoles: () => Promise<void>;
}

/**
 * The first half of a graceful shutdown: the process gets no new work, and finishes the requests, jobs and handlers that it has, within
 * one time limit. The roles stop during the drain, because a drain for DNS clients can outlast the orchestrator's patience.
 */
export async function finishWork(
  { activity, deregister, jobs, state: { handlers }, stopAccepting, stopRoles }: RunningWork,
  options: CorralUses,
  { clock, log }: { readonly clock: HostClock; readonly log: Logger },
): Promise<void> {
  const { registerService, shutdownStreamTimeoutMs, shutdownTimeoutMs = SHUTDOWN_TIMEOUT_MS_DEFAULT } = options;
  const requests = activity.beginShutdown();
  const [startedMs, streamsSinceMs] = [clock.nowMs(), performance.now()];
  const elapsedMs = (): number => clock.nowMs() - startedMs;
  const [jobsEnded, released] = [jobs.stop(), stopRoles()];
  await deregister(options.shutdownTimeoutMs ?? RESTARTS_MS_DEFAULT);
  const awaitsUnseen = registerService !== undefined && registerService.drainGraceMs === undefined;
  while (awaitsUnseen && activity.isStillCalled && elapsedMs() < Math.min(shutdownTimeoutMs, UNSEEN_CALLERS_MS_MAX))
    await clock.sleep(POLL_MS);
  stopAccepting?.();
  // The second wait is for requests that arrived, and shards that were acquired, during the first.
  const allEnded = (): Promise<unknown> => Promise.all([jobsEnded, requests.ended(), handlers.ended()]);
  const streamTimer = setInterval(() => {
    if (performance.now() - streamsSinceMs < (shutdownStreamTimeoutMs ?? shutdownTimeoutMs * STREAM_SHARE)) return;
    const streams = requests.releaseStreams();
    if (streams > 0)
      log('warn', 'shutting down with open streams; raise shutdownStreamTimeoutMs to wait longer', { streams });
  }, POLL_MS);
  // A fixed time for the drain is the user's own addition to the limit.
  const leftMs = Math.max(0, Math.ceil(shutdownTimeoutMs + (registerService?.drainGraceMs ?? 0) - elapsedMs()));
  if (!(await endsWithin(clock, leftMs, allEnded().then(allEnded)).finally(() => clearInterval(streamTimer)))) {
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
