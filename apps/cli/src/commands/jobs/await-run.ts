/** Waits for the end of a job's run, so that the exit code tells its outcome. */
import { type Api, isProblem } from '@corral/api';
import type { ListedRun } from '@corral/recipes/internal';
import type { HostClock } from '@corral/timing';
import { CommandFailedError } from '../../command.js';
import { printable } from './job-lines.js';

const POLL_MS_MIN = 100;
const POLL_MS_MAX = 1000;
/** A run that has had no replica for this long will not get one soon. A takeover after a crash takes about 15 s. */
const UNTAKEN_MS_MAX = 60_000;

/** The run that a command waits for. */
interface AwaitedRun {
  readonly api: Api;
  readonly clock: HostClock;
  readonly name: string;
  readonly dueAtMs: number;
}

interface SeenRun {
  readonly run: ListedRun;
  /** Whether a replica still works on the run. */
  readonly isHeld: boolean;
}

const hasEnded = ({ state }: ListedRun): boolean => ['abandoned', 'failed', 'finished', 'stopped'].includes(state);

/** Yields the run again and again, through a short outage of Corral. */
async function* poll({ api, clock, dueAtMs, name }: AwaitedRun): AsyncGenerator<SeenRun> {
  let seenAtMs = clock.nowMs();
  for (let pauseMs = POLL_MS_MIN; ; pauseMs = Math.min(1.2 * pauseMs, POLL_MS_MAX)) {
    const job = await api.coordination.job({ name }).catch((error: unknown) => {
      const isOutage = isProblem(error, 'unreachable') || isProblem(error, 'ensemble-away');
      if (!isOutage || clock.nowMs() - seenAtMs > UNTAKEN_MS_MAX) throw error;
    });
    if (job !== undefined) {
      seenAtMs = clock.nowMs();
      const run = job.runs.find((each) => each.dueAtMs === dueAtMs);
      if (run === undefined) throw new CommandFailedError(`the run is no longer among the last runs of ${name}`);
      yield { run, isHeld: job.isLocked === true && run === job.runs[0] };
    }
    await clock.sleep(pauseMs);
  }
}

/** Resolves when the run has finished. @throws CommandFailedError if it has ended otherwise, or if no replica takes it */
export async function awaitRun(awaited: AwaitedRun): Promise<ListedRun> {
  const { clock, name } = awaited;
  let heldAtMs = clock.nowMs();
  for await (const { isHeld, run } of poll(awaited)) {
    if (run.state === 'finished') return run;
    if (hasEnded(run))
      throw new CommandFailedError(
        printable(`the run has ended as ${run.state}: ${run.error ?? `by ${run.stoppedBy}`}`),
      );
    if (isHeld) heldAtMs = clock.nowMs();
    else if (clock.nowMs() - heldAtMs > UNTAKEN_MS_MAX) break;
  }
  throw new CommandFailedError(
    `no replica has taken the run for a minute. It begins when one starts, unless you withdraw it with "corral jobs stop ${name}"`,
  );
}

/** Resolves when the run has ended, and its replica has given the lock up. @throws CommandFailedError */
export async function awaitStop(awaited: AwaitedRun, timeoutMs: number): Promise<ListedRun> {
  const { clock, name } = awaited;
  const startedAtMs = clock.nowMs();
  let isForced = false;
  for await (const { isHeld, run } of poll(awaited)) {
    if (hasEnded(run) && !isHeld) return run;
    isForced = hasEnded(run);
    if (clock.nowMs() - startedAtMs > timeoutMs) break;
  }
  throw new CommandFailedError(
    isForced
      ? `the replica has not given the lock up; "corral jobs ${name}" names its process, which you have to end`
      : 'the job has not returned, although it was told to stop. With --force, later firings run beside it',
  );
}
