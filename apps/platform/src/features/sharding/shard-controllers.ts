import { ShardController } from '@corral/sharding';
import { decodeDefinition, Layout } from '@corral/sharding/internal';
import { Inject, Injectable, type OnApplicationShutdown } from '@nestjs/common';
import type { Logger } from 'pino';
import { LOG } from '../../core/core.tokens.js';
import { Ensemble } from '../../core/ensemble/ensemble.js';
import { libraryLogger } from '../../core/logging/log.js';
import { GroupThreads, isLarge } from './group-threads.js';

/** After so long without a report, other platforms are asked, or the group has no workers with a lease. */
const IDLE_MS = 300_000;
const SWEEP_MS = 30_000;

interface Candidacy {
  readonly stopping: AbortController;
  readonly ended: Promise<unknown>;
  usedAtMs: number;
}

/** Stands for election as the controller of each group whose workers report here: such workers cannot be elected. */
@Injectable()
export class ShardControllers implements OnApplicationShutdown {
  readonly #candidacies = new Map<string, Candidacy>();
  readonly #stopSweeping: () => void;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly threads: GroupThreads,
    @Inject(LOG) private readonly log: Logger,
  ) {
    this.#stopSweeping = ensemble.clock.background.every(SWEEP_MS, () => this.#sweep());
  }

  /** A worker of the group has reported. */
  keep(group: string): void {
    const candidacy = this.#candidacies.get(group) ?? this.#begin(group);
    candidacy.usedAtMs = this.ensemble.clock.nowMs();
  }

  async onApplicationShutdown(): Promise<void> {
    this.#stopSweeping();
    const candidacies = [...this.#candidacies.values()];
    for (const { stopping } of candidacies) stopping.abort();
    // Without the ensemble nothing can be handed over.
    await this.ensemble.within(Promise.all(candidacies.map(({ ended }) => ended)), STOP_MS_MAX).catch(() => undefined);
    this.threads.close();
  }

  #begin(group: string): Candidacy {
    const stopping = new AbortController();
    const { signal } = stopping;
    const candidacy = { stopping, ended: this.#control(group, stopping), usedAtMs: 0 };
    this.#candidacies.set(group, candidacy);
    signal.addEventListener('abort', () => this.#candidacies.delete(group));
    void this.#untilDeleted(group, signal).finally(() => stopping.abort());
    return candidacy;
  }

  /** Runs the controller here or in a thread, and moves it when the size of the group changes. */
  async #control(group: string, stopping: AbortController): Promise<void> {
    const { client } = this.ensemble;
    let current:
      { readonly isInThread: boolean; readonly stop: AbortController; readonly ended: Promise<void> } | undefined;
    try {
      for await (const znode of client.watchData(new Layout(group).definition, { signal: stopping.signal })) {
        const definition = znode && decodeDefinition(znode.data);
        // A controller restores a definition that was deleted or damaged.
        const isInThread = definition === undefined ? (current?.isInThread ?? false) : isLarge(definition);
        if (isInThread === current?.isInThread) continue;
        current?.stop.abort();
        const stop = new AbortController();
        const ended = isInThread
          ? this.threads.call<void>('control', group, undefined, stop.signal)
          : new ShardController(client, group, { logger: libraryLogger(this.log, 'sharding') }).run({
              signal: stop.signal,
            });
        // After a failure of the thread, the next report begins a new candidacy.
        current = { isInThread, stop, ended: ended.catch(() => stopping.abort()) };
      }
    } catch {
      // The candidacy has ended, or the platform stops.
    }
    stopping.abort();
    current?.stop.abort();
    await current?.ended;
  }

  /** A controller would create the znodes of its election again. */
  async #untilDeleted(group: string, signal: AbortSignal): Promise<void> {
    const watch = this.ensemble.client.watchData(new Layout(group).root, { signal });
    try {
      for await (const znode of watch) if (znode === undefined) return;
    } catch {
      // The platform stops.
    }
  }

  #sweep(): void {
    this.threads.refresh();
    for (const { stopping, usedAtMs } of this.#candidacies.values()) {
      if (this.ensemble.clock.nowMs() - usedAtMs > IDLE_MS) stopping.abort();
    }
  }
}

/** How long it may take to give up all grants. */
const STOP_MS_MAX = 2_000;
