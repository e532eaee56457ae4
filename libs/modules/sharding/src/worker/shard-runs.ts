import type { GrantEnd } from '@corral/recipes';
import type { Holding, Holdings } from '../protocol/group-state.js';
import { type RunContext, ShardRun } from './shard-run.js';

/** Handlers whose signal has aborted and that have not ended, by shard. */
export type Leftovers = Map<string, Promise<void>>;

/** The shards of a worker in one session. */
export class ShardRuns {
  readonly #context: RunContext;
  readonly #runs = new Map<string, ShardRun>();
  readonly #leftovers: Leftovers;
  readonly #onChange: () => void;
  #ordered: Holdings = new Map();

  /** `leftovers`: those of earlier sessions. Their shards do not start before they have ended. */
  constructor(context: RunContext, leftovers: Leftovers, onChange: () => void) {
    this.#context = context;
    this.#leftovers = leftovers;
    this.#onChange = onChange;
  }

  /** What the worker has acquired, handlers that have to end included. */
  get holdings(): Holdings {
    return new Map([...this.#runs].filter(([, { isAcquired }]) => isAcquired));
  }

  /** Ends and starts handlers, so that the worker becomes what the order says. */
  obey(ordered: Holdings): void {
    // A controller orders a released shard again before the handler has ended only after an operator has revoked that holding.
    for (const [shard, run] of this.#runs)
      if (!this.#ordered.has(shard) && (ordered.get(shard)?.epoch ?? 0) > run.epoch) run.revoke();
    this.#ordered = ordered;
    this.#step('released');
  }

  #step(reason: GrantEnd): void {
    const { end, start } = workerStep(this.#ordered, this.#runs);
    for (const shard of end) this.#runs.get(shard)!.end(reason);
    for (const [shard, holding] of start) {
      const leftover = this.#leftovers.get(shard);
      if (leftover !== undefined) void leftover.then(this.#next);
      else this.#started(shard, new ShardRun(shard, holding, this.#context));
    }
    if (start.length > 0) this.#onChange();
  }

  #started(shard: string, run: ShardRun): void {
    this.#runs.set(shard, run);
    void run.ended.then(() => {
      this.#runs.delete(shard);
      this.#next();
      this.#onChange();
    });
  }

  readonly #next = (): void => {
    this.#step('released');
  };

  /** Resolves when no handler runs. */
  async emptied(): Promise<void> {
    while (this.#runs.size > 0) await Promise.all([...this.#runs.values()].map(({ ended }) => ended));
  }

  /** All signals abort. What has not ended then is among the leftovers. */
  end(reason: GrantEnd): void {
    this.#ordered = new Map();
    this.#step(reason);
    for (const [shard, { ended }] of this.#runs) {
      this.#leftovers.set(
        shard,
        ended.then(() => void this.#leftovers.delete(shard)),
      );
    }
  }
}

/** What a worker has to do to obey its order. */
interface WorkerStep {
  /** Shards whose signal has to abort. They are released when their handlers have ended. */
  readonly end: readonly string[];
  /** Shards whose handler has to start. */
  readonly start: readonly (readonly [shard: string, holding: Holding])[];
}

/** A shard that has another holding now ends first. It starts when this is asked again after its end. */
export function workerStep(ordered: Holdings, held: Holdings): WorkerStep {
  return {
    end: [...held].filter(([shard, { epoch }]) => ordered.get(shard)?.epoch !== epoch).map(([shard]) => shard),
    start: [...ordered].filter(([shard]) => !held.has(shard)),
  };
}
