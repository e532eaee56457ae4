import type { OnApplicationBootstrap, OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import type { Ensemble } from '../../core/ensemble/ensemble.js';

/** How long a hand-over may take. */
const STOP_MS_MAX = 2_000;

/** Something that a platform does without being asked. */
export interface BackgroundTask {
  start(): Promise<void> | void;
  /** Hands its work over to other platforms. */
  stop(): Promise<void> | void;
}

/** Starts all tasks with the application. When it stops, they hand over while the ensemble is still connected. */
export class BackgroundTasks implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #tasks: readonly BackgroundTask[];
  readonly #ensemble: Ensemble;
  readonly #log: Logger;
  #isStopping = false;

  constructor(tasks: readonly BackgroundTask[], ensemble: Ensemble, log: Logger) {
    this.#tasks = tasks;
    this.#ensemble = ensemble;
    this.#log = log;
  }

  onApplicationBootstrap(): void {
    for (const task of this.#tasks) {
      // A start waits for the ensemble. It fails when the platform stops before that is reached, and nothing is lost.
      Promise.resolve(task.start()).catch((err: unknown) => {
        if (!this.#isStopping) this.#log.warn({ err }, 'failed to start worker');
      });
    }
  }

  async onApplicationShutdown(): Promise<void> {
    this.#isStopping = true;
    // Without the ensemble nothing can be handed over; what a task holds there goes with the session.
    const stops = this.#tasks.map(async (task) => this.#ensemble.within(Promise.resolve(task.stop()), STOP_MS_MAX));
    for (const stopped of await Promise.allSettled(stops)) {
      if (stopped.status === 'fulfilled') continue;
      const reason = (stopped.reason as Error).message;
      this.#log.warn({ reason }, 'failed to hand work over; it moves when the session ends');
    }
  }
}
