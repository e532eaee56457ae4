import type { Logger } from '@corral/primitives';
import type { CorralUses } from '../corral-options.js';
import type { ExclusiveJobs } from '../jobs/exclusive-jobs.js';
import { endsWithin } from './background-work.js';
import type { ServerActivity } from './server-activity.js';

/** This default leaves time for the application's hooks within the 30 s that Kubernetes grants by default. */
const TIMEOUT_MS_DEFAULT = 20_000;
/** Only a shutdown hook ends an endless stream, so the hooks must not wait long for one. */
const STREAM_TIMEOUT_MS_DEFAULT = 5000;
const STREAM_POLL_MS = 100;

export interface RunningWork {
  readonly activity: ServerActivity;
  readonly jobs: ExclusiveJobs;
  /** Drains the registration, and hands over leaderships and shards. */
  readonly leave: () => Promise<unknown>;
}

/** The first half of a graceful shutdown: the process gets no new work, and finishes the requests and jobs that it has. */
export async function finishWork(
  { activity, jobs, leave }: RunningWork,
  options: CorralUses,
  log: Logger,
): Promise<void> {
  const { shutdownStreamTimeoutMs = STREAM_TIMEOUT_MS_DEFAULT, shutdownTimeoutMs = TIMEOUT_MS_DEFAULT } = options;
  const requests = activity.beginShutdown();
  const streamsEndAtMs = performance.now() + shutdownStreamTimeoutMs;
  const jobsEnded = jobs.stop();
  await leave();
  // The second wait is for requests that arrived during the first.
  const idle = Promise.all([jobsEnded, requests.ended()]).then(() => requests.ended());
  const streamTimer = setInterval(() => {
    const streams = performance.now() < streamsEndAtMs ? 0 : requests.releaseStreams();
    if (streams > 0)
      log('info', 'shutting down with open streams; raise shutdownStreamTimeoutMs to wait longer', { streams });
  }, STREAM_POLL_MS);
  if (!(await endsWithin(shutdownTimeoutMs, idle).finally(() => clearInterval(streamTimer)))) {
    log('warn', 'shutting down with work in progress; raise shutdownTimeoutMs to wait longer', {
      requests: requests.size,
      jobs: jobs.running.join(','),
      waitedMs: shutdownTimeoutMs,
    });
  }
  await jobs.interrupt();
}
