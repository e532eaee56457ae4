import type { Logger } from '@corral/primitives';
import type { Grant } from '@corral/recipes';
import type { JobTurn } from '@corral/recipes/internal';
import type { CorralUses } from '../corral-options.js';
import { InProgress } from '../lifecycle/in-progress.js';
import { fullNameOf, type JobName } from '../names/job-scope.js';
import type { Coordination } from '../ports/coordination.js';

/**
 * Two firings that are closer together than this count as one. Each instance takes the time from the clock by which it fires, so the clocks
 * may differ by more. @nestjs/schedule skips a firing whose timer is more than 250 ms late.
 */
const SAME_FIRING_MS = 500;
/** A last run that lies further than this in the future was recorded by a wrong clock. */
const CLOCK_SKEW_MS_MAX = 60_000;

/** Runs the methods with `@Exclusive`: all instances wait in line, the first one runs the job, the others find that it was done. */
export class ExclusiveJobs {
  readonly #active = new Set<string>();
  readonly #runs = new InProgress();
  readonly #stopping = new AbortController();

  constructor(
    private readonly coordination: Coordination,
    private readonly uses: CorralUses,
    private readonly log: Logger,
  ) {}

  /** Returns the full name of a job, which `run` expects. @throws ConfigUsageError */
  nameOf(job: JobName): string {
    return fullNameOf(job, this.uses);
  }

  /** The names of the jobs in progress. */
  get running(): string[] {
    return [...this.#active];
  }

  /**
   * Runs the job unless an instance has done so for a firing at the same time, or within the interval.
   * @throws what the job throws; GrantLostError
   */
  async run(name: string, firedAtMs: number, job: (grant: Grant) => unknown, intervalMs?: number): Promise<unknown> {
    if (this.#active.has(name)) {
      this.log('warn', 'skipped job: its previous run has not ended', { job: name });
      return undefined;
    }
    const { signal } = this.#stopping;
    const end = this.#runs.begin();
    this.#active.add(name);
    let hasBegun = false;
    try {
      signal.throwIfAborted();
      const runIfDue = async (turn: JobTurn): Promise<unknown> => {
        if (!(await this.#isDue(name, firedAtMs, gapMsOf(intervalMs), turn))) return undefined;
        hasBegun = true;
        try {
          return await job(turn.grant);
        } finally {
          // An instance that lost the lock leaves the job to the next in line.
          await turn.recordRun(firedAtMs);
        }
      };
      return await this.coordination.inTurn(name, runIfDue, { signal });
    } catch (error) {
      if (hasBegun || !signal.aborted) throw error;
      this.log('info', 'left job to other instances: the application shuts down', { job: name });
      return undefined;
    } finally {
      this.#active.delete(name);
      end();
    }
  }

  /** Leaves new and waiting firings to other instances, and resolves when the running jobs have ended and are recorded. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#runs.ended();
  }

  async #isDue(name: string, firedAtMs: number, gapMs: number, turn: JobTurn): Promise<boolean> {
    const lastMs = await turn.lastRunMs();
    if (!(firedAtMs < lastMs + gapMs)) return true;
    if (lastMs <= Date.now() + CLOCK_SKEW_MS_MAX) return false;
    // Either clock may be the wrong one. The clock of the servers decides.
    if (lastMs <= (await turn.serverTimeMs()) + CLOCK_SKEW_MS_MAX) return false;
    this.log('warn', 'ignored a last run in the future; check the clocks of the instances', {
      job: name,
      aheadMs: lastMs - firedAtMs,
    });
    return true;
  }
}

/**
 * Returns the minimum time between two runs. Each instance starts its interval at its own start, so their firings never coincide. The
 * margin allows for timer jitter.
 */
function gapMsOf(intervalMs: number | undefined): number {
  return intervalMs === undefined ? SAME_FIRING_MS : intervalMs - Math.min(SAME_FIRING_MS, intervalMs / 10);
}
